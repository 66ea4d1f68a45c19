/** Connections through a proxy that is asked by CONNECT (RFC 9110, section 9.3.6). */

import { connect as connectPlain, isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectSecure } from "node:tls";
import { guardStream } from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import { nodeHttp } from "@quorate/http2";
import { hostPort } from "../proxy/backend-address.ts";
import type { Connect } from "../proxy/backend-pool.ts";
import type { EgressAddress, EgressSocket } from "./egress-settings.ts";

/** How long a proxy may take to answer. */
const ANSWER_MS = 30_000;

function openProxy(at: EgressSocket | EgressAddress): Socket {
  if ("path" in at) return connectPlain({ path: at.path });
  const { host, port, tls } = at;
  if (tls === undefined) return connectPlain({ host, port, noDelay: true });
  const { serverName = host, ...texts } = tls;
  return connectSecure({ host, port, ...texts, ...(isIP(serverName) === 0 && { servername: serverName }) });
}

/** Each connection has one of its own to the proxy. */
export function connectByHttp(at: EgressSocket | EgressAddress): Connect {
  return (host, port) =>
    new Promise<Duplex>((resolve, reject) => {
      const target = hostPort({ host, port });
      const proxy = "path" in at ? at.path : hostPort(at);
      const asked = nodeHttp.request({
        createConnection: () => clientConnections.connect(() => openProxy(at)),
        method: "CONNECT",
        path: target,
        headers: { host: "127.0.0.1" },
        timeout: ANSWER_MS,
      });
      asked.on("timeout", () => asked.destroy(new Error(`proxy ${proxy} does not answer`)));
      asked.on("error", reject);
      guardStream(asked).on("connect", ({ statusCode }, socket, head) => {
        if (statusCode !== 200) {
          socket.destroy();
          reject(new Error(`proxy error from ${proxy} while dialing ${target}, code ${statusCode}`));
          return;
        }
        socket.setTimeout(0);
        if (head.length > 0) socket.unshift(head);
        resolve(socket);
      });
      asked.end();
    });
}
