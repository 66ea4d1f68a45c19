/**
 * The HTTPS port: HTTP/2 and HTTP/1.1 by ALPN. Client certificates (mTLS) are requested but not required,
 * since there are other credentials and a rejected client must get a Status, not a failed handshake. Every
 * connection is tracked and bounded.
 */

import { constants } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { createSecureContext, DEFAULT_CIPHERS, type SecureContext, type TLSSocket } from "node:tls";
import { trustIntermediates } from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import {
  boundTlsWrites,
  H2Connection,
  type H2ConnectionOptions,
  Http1Request,
  Http1Upgrade,
  Http2Request,
  isEnding,
  isUpgrade,
  keepParsing,
  noteHttp1Request,
  readIntoPool,
  rejectClient,
} from "@quorate/http2";
import type { TlsMaterial } from "../api-server-options.ts";
import type { Limits } from "../limits.ts";
import type { ConnectionTimes } from "./connection-times.ts";
import { deferHandshakes } from "./defer-handshakes.ts";
import { dropAlpnOffer } from "./drop-alpn-offer.ts";
import { ExtraAcceptors } from "./extra-acceptors.ts";
import { gatherRequests } from "./gather-requests.ts";
import { keepChains } from "./keep-chains.ts";
import { type NamedCertificate, NamedCertificates } from "./named-certificates.ts";
import { paceClosing } from "./pace-closing.ts";
import { ReconnectBurst, type RequestHandler } from "./reconnect-burst.ts";
import type { ServingRules } from "./serving-rules.ts";
import { StalledClients } from "./stalled-clients.ts";

/** Node's default list, with kube-apiserver's preferred AES-128 first: ten rounds, where AES-256 has 14. */
const CIPHERS = DEFAULT_CIPHERS.split(":")
  .sort((a, b) => Number(b === "TLS_AES_128_GCM_SHA256") - Number(a === "TLS_AES_128_GCM_SHA256"))
  .join(":");
/** How long a connection may be idle before the kernel sends TCP keep-alive probes. */
const KEEP_ALIVE_MS = 30_000;
/** How often connections are checked for the header timeout. */
const CHECK_EVERY_MS = 5_000;
/** Bound: stream windows of unread request bodies that one connection may hold. */
const WINDOWS_MAX = 1_000;
/** Connections that wait to be accepted: the kernel's limit, as in Go. Node's default is 511. */
const BACKLOG = 65_535;
/** From this many connections on, even a server without peers may meet a crowd of new ones. */
const MANY_CONNECTIONS = 64;
const MEGABYTE = 1024 * 1024;
const PLAIN_HTTP_RESPONSE =
  "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

/** Optional settings of a listener. */
export interface ListenerOptions {
  /** Is notified of every connection. */
  readonly times?: ConnectionTimes;
  readonly rules?: ServingRules;
  readonly warn?: (message: string) => void;
}

/** Owns the port and every connection on it. */
export class SecureListener {
  readonly #server: Server;
  readonly #acceptors: ExtraAcceptors;
  readonly #http2: H2ConnectionOptions;
  readonly #connections = new Set<H2Connection>();
  readonly #sockets = new Set<Socket>();
  readonly #rules: ServingRules;
  #named: NamedCertificates | undefined;

  constructor(
    tls: TlsMaterial,
    limits: Limits,
    handler: RequestHandler,
    { times, rules = {}, warn = () => {} }: ListenerOptions = {},
  ) {
    this.#rules = rules;
    this.#named = this.#namedOf(tls);
    const burst = new ReconnectBurst(handler);
    this.#http2 = this.#http2Options(limits, gatherRequests(burst.request));
    const serveHttp1 = (request: IncomingMessage, response: ServerResponse, isWaiting: boolean): void => {
      noteHttp1Request(request.socket);
      keepParsing(request.socket);
      if (!isEnding(request.socket)) handler(new Http1Request(request, response, isWaiting));
    };
    const server = createServer(
      {
        ...secureOptions(tls, rules),
        SNICallback: this.#named && this.#choose,
        ALPNProtocols: rules.isHttp1Only ? ["http/1.1"] : ["h2", "http/1.1"],
        requestCert: true,
        rejectUnauthorized: false,
        handshakeTimeout: limits.handshakeTimeoutMs,
        // HTTP/1.1 only:
        maxHeaderSize: limits.headerBytesMax,
        keepAliveTimeout: limits.idleTimeoutMs,
        headersTimeout: limits.headersTimeoutMs,
        connectionsCheckingInterval: Math.min(limits.headersTimeoutMs / 2, CHECK_EVERY_MS),
        // Node 20 ignores this option, and emits every upgrade.
        ...({ shouldUpgradeCallback: isUpgrade } as object),
      },
      (request, response) => serveHttp1(request, response, false),
    );
    this.#server = server;
    this.#acceptors = new ExtraAcceptors(server, BACKLOG, warn);
    // client-go dials for each request beyond a connection's streams, and closes the connections that it
    // turns out not to need: one busy client fills the kernel's queue while few connections are open.
    burst.onBacklog = () => this.#acceptors.start();
    deferHandshakes(server, {
      timeoutMs: limits.handshakeTimeoutMs,
      isCrowded: () => this.#sockets.size >= limits.largeReadBuffersMax,
      queued: () => burst.accepted(),
    });
    keepChains(server);
    trustIntermediates(server);
    server.on("checkContinue", (request, response) => serveHttp1(request, response, true));
    server.on("connection", (socket: Socket) => {
      times?.accepted(socket);
      burst.accepted();
      this.#track(socket);
      clientConnections.admit(socket);
    });
    server.on("upgrade", (request, _socket, head) => {
      noteHttp1Request(request.socket);
      handler(new Http1Upgrade(request, head));
    });
    const stalled = new StalledClients(limits.clientStallMs);
    const acceptHttp1 = server.listeners("secureConnection") as ((socket: TLSSocket) => void)[];
    server.removeAllListeners("secureConnection");
    server.on("secureConnection", (socket: TLSSocket) => {
      times?.secured(socket);
      burst.secured();
      dropAlpnOffer(socket);
      if (socket.alpnProtocol === "h2") {
        const connection = new H2Connection(socket, this.#http2);
        readIntoPool(socket);
        paceClosing(socket);
        this.#connections.add(connection);
        stalled.add(socket, () => connection.queuedBytes);
        return;
      }
      stalled.add(socket);
      boundTlsWrites(socket);
      for (const accept of acceptHttp1) accept.call(server, socket);
    });
    // An error in a handshake or mid-connection affects only that connection.
    server.on("tlsClientError", (error: Error & { code?: string }, socket) => {
      if (error.code === "ERR_SSL_HTTP_REQUEST") this.#respondToPlainHttp(socket);
      socket.destroy();
    });
    server.on("clientError", rejectClient);
  }

  /** Resolves with the port once it is open. */
  async listen(host: string, port: number): Promise<number> {
    this.#server.listen({ port, host, backlog: BACKLOG, ...(this.#rules.sharesPort && { reusePort: true }) });
    await once(this.#server, "listening");
    if (this.#rules.hasPeers) this.#acceptors.start();
    return (this.#server.address() as AddressInfo).port;
  }

  /** Called with the error of a listener that can't continue. */
  onError(callback: (error: Error) => void): void {
    this.#server.on("error", callback);
  }

  /** For new connections. */
  renew(tls: TlsMaterial): void {
    this.#named = this.#namedOf(tls);
    this.#server.setSecureContext(secureOptions(tls, this.#rules));
    trustIntermediates(this.#server);
  }

  #namedOf(tls: TlsMaterial): NamedCertificates | undefined {
    if (tls.named === undefined) return undefined;
    const contextOf = ({ cert, key }: NamedCertificate) =>
      createSecureContext(secureOptions({ ...tls, cert, key }, this.#rules));
    return new NamedCertificates(tls.named, contextOf);
  }

  readonly #choose = (name: string, done: (error: Error | null, context?: SecureContext) => void): void => {
    done(null, this.#named?.find(name));
  };

  /**
   * Stops accepting connections and sends GOAWAY to HTTP/2 clients. Resolves when the last connection has
   * closed.
   */
  async stopAccepting(): Promise<void> {
    const closed = new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
    for (const connection of this.#connections) connection.goAway();
    await Promise.all([closed, this.#acceptors.close()]);
  }

  /** Ends what is still open. */
  destroyAll(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #http2Options(limits: Limits, handler: RequestHandler): H2ConnectionOptions {
    return {
      request: (stream, fields) => {
        const request = Http2Request.accept(stream, fields);
        if (request !== undefined) handler(request);
      },
      closed: (connection) => this.#connections.delete(connection),
      concurrentStreamsMax: limits.streamsPerConnectionMax,
      streamWindowBytes: limits.streamWindowBytes,
      connectionWindowBytes: limits.streamWindowBytes * Math.min(limits.streamsPerConnectionMax, WINDOWS_MAX),
      headerBytesMax: limits.headerBytesMax,
      queuedBytesMax: limits.connectionQueueMb * MEGABYTE,
      resets: limits.streamResets,
      idleTimeoutMs: limits.idleTimeoutMs,
      keepAliveIntervalMs: 0,
      keepAliveTimeoutMs: 0,
    };
  }

  /** Responds to plain HTTP on this port with the message of Go's server. */
  #respondToPlainHttp({ remoteAddress, remotePort }: TLSSocket): void {
    for (const socket of this.#sockets) {
      if (socket.remotePort !== remotePort || socket.remoteAddress !== remoteAddress) continue;
      socket.write(PLAIN_HTTP_RESPONSE);
      return;
    }
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    if (this.#sockets.size === MANY_CONNECTIONS) this.#acceptors.start();
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    socket.setNoDelay(true);
    socket.once("close", () => this.#sockets.delete(socket));
  }
}

function secureOptions({ cert, key, clientCa, proxyCa }: TlsMaterial, rules: ServingRules) {
  const { minVersion = "TLSv1.2", ciphers = CIPHERS, curves } = rules;
  const common = { cert, key, minVersion, ciphers, ecdhCurve: curves, allowPartialTrustChain: true };
  // Safety: a socket stays `authorized` when a renegotiation brings another certificate. Go allows none.
  // A resumed session no longer has the client's intermediate certificates, which may have expired, and which
  // distinguish a user from a front proxy.
  const flags = constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET;
  return { ...common, ca: proxyCa === undefined ? clientCa : [clientCa, proxyCa], secureOptions: flags };
}
