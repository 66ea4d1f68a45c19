/**
 * One client listener for gRPC and HTTP, like etcd's: HTTP/2 goes to gRPC, HTTP/1.1 to the gateway and the
 * HTTP endpoints, which HTTP/2 reaches too. The protocol is detected from the first bytes, or by ALPN with
 * TLS.
 *
 * Bound: a silent connection is closed after HELLO_MS; all count against the process's connection budget.
 */

import type { Server as HttpServer } from "node:http";
import { createServer as createTcpServer, type Socket, type Server as TcpServer } from "node:net";
import {
  checkServerIdentity,
  createServer as createTlsServer,
  type TLSSocket,
  type TlsOptions,
} from "node:tls";
import {
  CodedError,
  guardSentChains,
  onFailedHandshake,
  type RemoteEnd,
  trustIntermediates,
} from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import { boundTlsWrites } from "@quorate/http2";
import type { GrpcServer } from "./grpc/grpc-server.ts";

const HELLO_MS = 10_000;
const PREFACE = Buffer.from("PRI * HTTP/2.0");

/** TLS settings of the client listeners; values are PEM. */
export interface ClientTls {
  readonly cert: string | Buffer;
  readonly key: string | Buffer;
  /** The CA bundle that verifies client certificates. */
  readonly clientCa?: string | Buffer;
  /** mTLS: reject clients without a certificate of that CA (--client-cert-auth). */
  readonly requireClientCertificate?: boolean;
  /** Serial numbers of revoked certificates, in upper-case hex. Compat: etcd uses nothing else of its CRL. */
  readonly revokedSerials?: readonly string[];
  /** A client certificate must have one of these host names. */
  readonly allowedHostnames?: readonly string[];
  readonly minVersion?: "TLSv1.2" | "TLSv1.3";
  readonly maxVersion?: "TLSv1.2" | "TLSv1.3";
  readonly ciphers?: string;
}

/** The handlers of connections; a protocol without one is not served at the address. */
export interface ConnectionTargets {
  readonly grpc?: GrpcServer;
  readonly http?: HttpServer;
  /** Connections wait for it. */
  readonly ready?: Promise<void>;
  /** Called before each handshake: resolves with reloaded certificates if they changed. Never rejects. */
  readonly renewTls?: () => Promise<ClientTls | undefined>;
  /** Called when a TLS handshake fails. */
  readonly rejected?: (remote: string, error: Error) => void;
}

/** One listening address. */
export class ClientListener {
  readonly #server: TcpServer;
  readonly #sockets = new Set<Socket>();
  /** The addresses as URLs, with the port that was actually bound. */
  readonly urls: readonly string[];

  private constructor(server: TcpServer, urls: readonly string[], sockets: Set<Socket>) {
    this.#server = server;
    this.#sockets = sockets;
    this.urls = urls;
  }

  /**
   * Listens; `listenUrls` are one address, with and without TLS if there are two. Rejects with
   * BAD_LISTEN_URL, ADDRESS_IN_USE or ADDRESS_UNAVAILABLE naming the address.
   */
  static async open(
    listenUrls: readonly string[],
    tls: ClientTls | undefined,
    targets: ConnectionTargets,
  ): Promise<ClientListener> {
    const addresses = listenUrls.map((url) => parseListenUrl(url, tls));
    const address = addresses[0]!;
    const isSecure = addresses.some(({ secure }) => secure);
    const isPlain = addresses.some(({ secure }) => !secure);
    const sockets = new Set<Socket>();
    const track = (socket: Socket) => {
      sockets.add(socket);
      socket.on("close", () => sockets.delete(socket));
      socket.on("error", () => socket.destroy());
      clientConnections.admit(socket);
    };
    const secured = tls && isSecure ? tlsServer(tls, targets) : undefined;
    const server = secured && !isPlain ? secured.server : plainServer(targets, secured?.accept);
    server.on("connection", track);
    await listen(server, address, listenUrls.join());
    const bound = server.address();
    const port = bound && typeof bound === "object" ? bound.port : 0;
    const host = address.host.includes(":") ? `[${address.host}]` : address.host;
    const urls = addresses.map(({ path, secure }, at) =>
      path ? listenUrls[at]! : `${secure ? "https" : "http"}://${host}:${port}`,
    );
    return new ClientListener(server, urls, sockets);
  }

  /** Stops accepting connections. */
  stop(): void {
    this.#server.close();
  }

  /** Closes the remaining connections. */
  destroy(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

interface ListenAddress {
  readonly host: string;
  readonly port: number;
  readonly path: string | undefined;
  readonly secure: boolean;
}

function parseListenUrl(text: string, tls: ClientTls | undefined): ListenAddress {
  const url = URL.parse(text);
  const scheme = url?.protocol.replace(":", "") ?? "";
  if (!url || !["http", "https", "unix", "unixs"].includes(scheme)) {
    throw new CodedError(
      "BAD_LISTEN_URL",
      `--listen-client-urls: ${text} is not a URL such as http://127.0.0.1:2379`,
    );
  }
  const secure = scheme === "https" || scheme === "unixs";
  if (secure && !tls) {
    throw new CodedError("BAD_LISTEN_URL", `--listen-client-urls: ${text} needs --cert-file and --key-file`);
  }
  const path = scheme.startsWith("unix") ? `${url.host}${url.pathname}` : undefined;
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port || 2379), path, secure };
}

function listen(server: TcpServer, address: ListenAddress, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", (error: NodeJS.ErrnoException) => {
      const inUse = error.code === "EADDRINUSE";
      const why = inUse
        ? "the address is in use; stop the process that has it or choose another"
        : error.message;
      const code = inUse ? "ADDRESS_IN_USE" : "ADDRESS_UNAVAILABLE";
      reject(new CodedError(code, `can't listen on ${text}: ${why}`, { cause: error }));
    });
    // Compat: like Go, use the name's IPv4 address.
    const host = address.host === "localhost" ? "127.0.0.1" : address.host;
    const where = address.path ? { path: address.path } : { host, port: address.port };
    server.listen(where, () => {
      server.removeAllListeners("error");
      server.on("error", () => {});
      resolve();
    });
  });
}

/** Passes a connection to its handler; closes it if there is none. */
function deliver(targets: ConnectionTargets, socket: Socket, isHttp2: boolean): void {
  if (isHttp2 && targets.grpc) targets.grpc.accept(socket);
  else if (!isHttp2 && targets.http) targets.http.emit("connection", socket);
  else socket.destroy();
}

/** The first byte of TLS: a handshake record. */
const TLS_HANDSHAKE = 0x16;
const NOTHING = Buffer.alloc(0);

/** The protocol of a connection by its first bytes; undefined while there are too few. */
function kindOf(begun: Buffer): "tls" | "http2" | "http1" | undefined {
  if (begun[0] === TLS_HANDSHAKE) return "tls";
  if (!PREFACE.subarray(0, begun.length).equals(begun.subarray(0, PREFACE.length))) return "http1";
  return begun.length < PREFACE.length ? undefined : "http2";
}

/** With `secured`, TLS connections are passed to it. */
function plainServer(targets: ConnectionTargets, secured?: (socket: Socket) => void): TcpServer {
  const begin = (socket: Socket): void => {
    if (socket.destroyed) return;
    const timer = setTimeout(() => socket.destroy(), HELLO_MS).unref();
    socket.once("close", () => clearTimeout(timer));
    let begun: Buffer = NOTHING;
    const look = () => {
      const more = socket.read() as Buffer | null;
      // Unshift only once the protocol is known: unshifted bytes are emitted again at once.
      if (more !== null) begun = begun.length === 0 ? more : Buffer.concat([begun, more]);
      const kind = more === null ? undefined : kindOf(begun);
      if (kind === undefined) {
        socket.once("readable", look);
        return;
      }
      clearTimeout(timer);
      socket.unshift(begun);
      if (kind === "tls" && secured) secured(socket);
      else deliver(targets, socket, kind === "http2");
    };
    socket.once("readable", look);
  };
  return createTcpServer({ noDelay: true }, (socket) => {
    if (targets.ready) void targets.ready.then(() => begin(socket));
    else begin(socket);
  });
}

/** A TLS server, and the entry point for connections that another server has accepted. */
interface SecuredServer {
  readonly server: TcpServer;
  readonly accept: (socket: Socket) => void;
}

function contextOf(tls: ClientTls): TlsOptions {
  return {
    cert: tls.cert,
    key: tls.key,
    ca: tls.clientCa,
    minVersion: tls.minVersion ?? "TLSv1.2",
    maxVersion: tls.maxVersion,
    ciphers: tls.ciphers,
  };
}

function tlsServer(tls: ClientTls, targets: ConnectionTargets): SecuredServer {
  const options: TlsOptions = {
    ...contextOf(tls),
    requestCert: tls.requireClientCertificate === true || tls.clientCa !== undefined,
    rejectUnauthorized: tls.requireClientCertificate === true,
    handshakeTimeout: HELLO_MS,
    ALPNCallback: ({ protocols }) =>
      protocols.includes("h2") ? "h2" : protocols.includes("http/1.1") ? "http/1.1" : undefined,
  };
  let inUse = tls;
  const rejected = ({ remoteAddress, remotePort }: RemoteEnd, error: Error): void =>
    targets.rejected?.(remoteAddress ? `${remoteAddress}:${remotePort}` : "", error);
  const server = createTlsServer(options, (socket) => {
    const refusal = refusalOf(inUse, socket);
    if (refusal !== undefined) {
      rejected(socket, new Error(refusal));
      socket.destroy();
      return;
    }
    socket.setNoDelay(true);
    const isHttp2 = socket.alpnProtocol === "h2";
    if (!isHttp2) boundTlsWrites(socket);
    if (targets.ready) void targets.ready.then(() => deliver(targets, socket, isHttp2));
    else deliver(targets, socket, isHttp2);
  });
  trustIntermediates(server);
  guardSentChains(server);
  onFailedHandshake(server, rejected);
  const { renewTls } = targets;
  if (!renewTls) return { server, accept: (socket) => server.emit("connection", socket) };
  const accept = (socket: Socket): void => {
    void renewTls().then((renewed) => {
      if (renewed) {
        server.setSecureContext(contextOf(renewed));
        trustIntermediates(server);
        inUse = renewed;
      }
      if (!socket.destroyed) server.emit("connection", socket);
    });
  };
  return { server: createTcpServer({ noDelay: true }, accept), accept };
}

/** Why a verified client may not connect; undefined if it may. */
function refusalOf({ allowedHostnames, revokedSerials }: ClientTls, socket: TLSSocket): string | undefined {
  if (!allowedHostnames?.length && !revokedSerials?.length) return undefined;
  const certificate = socket.getPeerCertificate();
  if (revokedSerials?.includes(certificate.serialNumber)) return "the client certificate is revoked";
  if (!allowedHostnames?.length) return undefined;
  const isAllowed = allowedHostnames.some((host) => checkServerIdentity(host, certificate) === undefined);
  return isAllowed ? undefined : "the client certificate names no allowed host";
}
