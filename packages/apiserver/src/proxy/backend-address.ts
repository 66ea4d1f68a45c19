/** The address of a proxy backend, and how to dial it. */

import { connect as connectPlain, isIP, Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectSecure, createSecureContext, type SecureContext } from "node:tls";
import { BoundedCache, startTimer } from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import { checkSubjectAltNames, hostPort } from "@quorate/webhook";

/** PEM strings; the server's certificate is verified unless that is disabled. */
export interface BackendTls {
  /** The CA bundle that verifies the server; absent: the system's CAs. */
  readonly ca?: string;
  /** Our client certificate. */
  readonly cert?: string;
  readonly key?: string;
  /** The name that the server's certificate is verified against; absent: the address. */
  readonly serverName?: string;
  readonly skipsVerification?: boolean;
}

/** One server. */
export interface BackendAddress {
  /** An IP address, without brackets, or a name. */
  readonly host: string;
  readonly port: number;
  /** Absent: plain HTTP. */
  readonly tls?: BackendTls;
  /** A custom dial function instead of direct TCP; TLS runs on top of it. */
  readonly connect?: () => Promise<Duplex>;
}

/** Bound: bytes of all headers of a request or a response, as for the requests that come to this server. */
export const HEADER_BYTES_MAX = 1024 * 1024;
/** Bound: the dial timeout, including the TLS handshake. */
const DIAL_MS = 30_000;
/**
 * Bound: the silence after which TCP probes the server. Nothing else would end a watch, a log or a tunnel
 * whose server has vanished: HTTP/1.1 has no pings, and Node sends none over HTTP/2 after a GOAWAY.
 */
const KEEP_ALIVE_MS = 30_000;

/** Node's client calls this on every connection, even one that is not a socket. */
function withTimeout(transport: Duplex): Duplex {
  const asked = transport as Duplex & { setTimeout?: () => Duplex };
  asked.setTimeout ??= () => transport;
  return transport;
}

/** Bound: a cluster has a few CAs and client certificates for its backends, and thousands of kubelets. */
const secureContexts = new BoundedCache<string, SecureContext>(16);

/** Shared between backends: one takes 0.5 ms to make, and 60 KB. It has no client sessions. */
function secureContextOf({ ca, cert, key }: BackendTls): SecureContext {
  const id = JSON.stringify([ca, cert, key]);
  const context =
    secureContexts.get(id) ?? createSecureContext({ ca, cert, key, allowPartialTrustChain: true });
  secureContexts.set(id, context);
  return context;
}

/** Makes connections to one server. */
export class Dialler {
  readonly #address: BackendAddress;
  readonly #context: SecureContext | undefined;

  /** Throws where certificate, key or CA can't be read. */
  constructor(address: BackendAddress) {
    this.#address = address;
    this.#context = address.tls && secureContextOf(address.tls);
  }

  /** `protocols` are offered by ALPN. Rejects where there is no connection in time. */
  async dial(protocols: readonly string[]): Promise<Duplex> {
    const { host, port, connect } = this.#address;
    const transport = await connect?.();
    // Its user gets errors through its own listener; afterwards, an error without a listener would end the
    // process.
    transport?.on("error", () => {});
    if (transport instanceof Socket) transport.setKeepAlive(true, KEEP_ALIVE_MS);
    if (transport !== undefined && this.#context === undefined) return withTimeout(transport);
    const open = () => (this.#context ? this.#secure(protocols, transport) : connectPlain({ host, port }));
    return this.#opened(transport ? open() : clientConnections.connect(open));
  }

  #secure(protocols: readonly string[], transport: Duplex | undefined): Socket {
    const { host, port, tls = {} } = this.#address;
    const { serverName } = tls;
    const socket = connectSecure({
      checkServerIdentity: checkSubjectAltNames,
      host,
      port,
      socket: transport,
      ...(serverName !== undefined && isIP(serverName) === 0 && { servername: serverName }),
      secureContext: this.#context,
      rejectUnauthorized: !tls.skipsVerification,
      ALPNProtocols: [...protocols],
    });
    // It would inherit this from its transport, and stay in a pool after the server has closed it.
    socket.allowHalfOpen = false;
    return socket;
  }

  #opened(socket: Socket): Promise<Socket> {
    const event = this.#context ? "secureConnect" : "connect";
    return new Promise((resolve, reject) => {
      const timer = startTimer(DIAL_MS, () => {
        socket.destroy(new Error(`no connection to ${hostPort(this.#address)} within ${DIAL_MS / 1000} s`));
      });
      const settle = (): void => {
        timer.cancel();
        socket.off("error", fail);
        socket.off("close", closed);
      };
      const fail = (error: Error): void => {
        settle();
        reject(error);
      };
      const closed = (): void => fail(new Error(`${hostPort(this.#address)} closed the connection`));
      socket.once("error", fail);
      socket.once("close", closed);
      socket.once(event, () => {
        settle();
        // As for a transport: Node's client removes its listener once it is done with a connection.
        socket.on("error", () => {});
        socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
        resolve(socket);
      });
    });
  }
}
