/** Connections through an HTTP CONNECT proxy (RFC 9110, section 9.3.6). */
import { connect as connectPlain, isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectSecure } from "node:tls";
import { guardStream } from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import { nodeHttp } from "@quorate/http2";
import { checkSubjectAltNames } from "../server-identity.ts";

/** A custom dialer, in place of a direct TCP connection. */
export type Connect = (host: string, port: number) => Promise<Duplex>;

/** A proxy on a Unix domain socket or at an address; `tls` holds PEM texts. */
export type HttpProxy =
  | { readonly path: string }
  | {
      readonly host: string;
      readonly port: number;
      readonly tls?:
        | {
            readonly ca?: string;
            readonly cert?: string;
            readonly key?: string;
            readonly serverName?: string;
          }
        | undefined;
      /** The value of Proxy-Authorization. */
      readonly authorization?: string | undefined;
    };

/** How long a proxy may take to respond. */
const RESPONSE_MS = 30_000;

/** `host:port`, an IPv6 address in brackets. */
export function hostPort({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

function openProxy(proxy: HttpProxy): Socket {
  if ("path" in proxy) return connectPlain({ path: proxy.path });
  const { host, port, tls } = proxy;
  if (tls === undefined) return connectPlain({ host, port, noDelay: true });
  const { serverName = host, ...texts } = tls;
  const name = isIP(serverName) === 0 && { servername: serverName };
  return connectSecure({ host, port, ...texts, ...name, checkServerIdentity: checkSubjectAltNames });
}

/** Each connection has its own to the proxy. `hostHeader`: sent in place of the target. */
export function connectByHttp(proxy: HttpProxy, hostHeader?: string): Connect {
  const name = "path" in proxy ? proxy.path : hostPort(proxy);
  const authorization = "path" in proxy ? undefined : proxy.authorization;
  return (host, port) =>
    new Promise<Duplex>((resolve, reject) => {
      const target = hostPort({ host, port });
      const sent = nodeHttp.request({
        createConnection: () => clientConnections.connect(() => openProxy(proxy)),
        method: "CONNECT",
        path: target,
        headers: {
          host: hostHeader ?? target,
          ...(authorization && { "proxy-authorization": authorization }),
        },
        timeout: RESPONSE_MS,
      });
      sent.on("timeout", () => sent.destroy(new Error(`proxy ${name} does not respond`)));
      sent.on("error", reject);
      guardStream(sent).on("connect", ({ statusCode }, socket, head) => {
        if (statusCode !== 200) {
          socket.destroy();
          reject(new Error(`proxy error from ${name} while dialing ${target}, code ${statusCode}`));
          return;
        }
        socket.setTimeout(0);
        if (head.length > 0) socket.unshift(head);
        resolve(socket);
      });
      sent.end();
    });
}
