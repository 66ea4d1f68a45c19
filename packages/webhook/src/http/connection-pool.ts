/**
 * A keep-alive pool of HTTP/1.1 connections to one server: one request at a time on each, the most recently
 * used first. If all are busy a few more are dialled, and a waiting request takes the first that is free.
 * Dials to an unreachable server are rate-limited and shared by all waiting requests. It replaces node:https
 * because webhooks are called on every write: a call costs a third of the CPU.
 */

import { connect as connectPlain, isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectSecure, type SecureContext } from "node:tls";
import { clientConnections } from "@quorate/base/connection-budget";
import type Bottleneck from "bottleneck";
import { loadBottleneck } from "../load-bottleneck.cjs";
import { checkSubjectAltNames } from "../server-identity.ts";
import { contextOf, systemContext } from "../tls-context.ts";
import { Connection, type ConnectionEvents } from "./connection.ts";
import { type Connect, hostPort } from "./http-proxy.ts";
import type { HttpResponse } from "./response-reader.ts";
import { TransportError, transportError } from "./transport-error.ts";

/** The server. TLS material is PEM; the system's CAs are used if `ca` is absent. */
export interface PoolTarget {
  readonly host: string;
  readonly port: number;
  /** Opens the transport under TLS, through a proxy; absent: directly. */
  readonly connect?: Connect;
  /** A slow dial is awaited, without a second one beside it. */
  readonly awaitsSlowDials?: boolean;
  /** Absent: plain HTTP. */
  readonly tls?: {
    readonly ca?: string | undefined;
    readonly cert?: string | undefined;
    readonly key?: string | undefined;
    /** The name that the certificate is for; the host where absent. */
    readonly serverName?: string | undefined;
    readonly skipsVerification?: boolean | undefined;
  };
}

/** The timeout of a request, including the dial, and the size limit of its response. */
export interface ExchangeLimits {
  readonly timeoutMs: number;
  readonly bodyBytesMax: number;
}

/** Bound: the number of idle connections, and their idle timeout. */
const IDLE_MAX = 256;
const IDLE_MS = 60_000;
/** A connection is not reused this close to the server's keep-alive timeout. */
const SERVER_SLACK_MS = 1_000;
/** Bound: concurrent dials; a slow one does not count. */
const DIALS_MAX = 8;
const SLOW_DIAL_MS = 200;
/** Consecutive failures before dials are rate-limited, and the least time between two from then on. */
const FAILURES_MAX = 5;
const SPARING_MS = 20;

/** A request in flight. */
interface Exchange {
  readonly request: string;
  readonly bodyBytesMax: number;
  readonly begunAt: number;
  readonly resolve: (response: HttpResponse) => void;
  readonly reject: (error: TransportError) => void;
  readonly timer: NodeJS.Timeout;
  connection: Connection | undefined;
  isRepeated: boolean;
}

/** All connections to one server. */
export class ConnectionPool {
  #target: PoolTarget;
  readonly #address: string;
  readonly #idle: Connection[] = [];
  readonly #open = new Set<Connection>();
  readonly #waiting = new Set<Exchange>();
  /** Busy connections that were opened with former certificates. */
  #outdated = new WeakSet<Connection>();
  #dials = 0;
  #failures = 0;
  #pace: Bottleneck | undefined;
  /** For TLS session resumption. */
  #session: Buffer | undefined;
  /** Cached, since parsing certificates is slow. */
  #context: SecureContext | undefined;
  #isRetired = false;
  #isClosed = false;

  constructor(target: PoolTarget) {
    this.#target = target;
    this.#address = hostPort(target);
  }

  /** Closed or retired: new requests belong to another pool. */
  get isClosed(): boolean {
    return this.#isClosed || this.#isRetired;
  }

  /** Connections that are open now, busy or not. */
  get size(): number {
    return this.#open.size;
  }

  /** Whether the server is unreachable, so that dials are rate-limited and shared. */
  get isUnreachable(): boolean {
    return this.#failures >= FAILURES_MAX;
  }

  /**
   * Sends a request and resolves with the complete response of any status. Rejects with a TransportError. If
   * the server closes a reused connection just then, the request is retried once on another.
   */
  exchange(request: string, { timeoutMs, bodyBytesMax }: ExchangeLimits): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(exchange);
        exchange.connection?.destroy();
        reject(new TransportError("timeout", "context deadline exceeded"));
      }, timeoutMs);
      const begunAt = performance.now();
      const exchange: Exchange = {
        request,
        bodyBytesMax,
        begunAt,
        resolve,
        reject,
        timer,
        connection: undefined,
        isRepeated: false,
      };
      if (this.#isClosed) this.#fail(exchange, new TransportError("connect", "the client is closed"));
      else {
        const connection = this.#idle.pop();
        if (connection === undefined) this.#wait(exchange);
        else this.#carry(connection, exchange);
      }
    });
  }

  /** Later requests use these certificates. Costs nothing where they are the same. */
  useCertificates({ ca, cert, key }: NonNullable<PoolTarget["tls"]>): void {
    const { tls } = this.#target;
    if (!tls || (ca === tls.ca && cert === tls.cert && key === tls.key)) return;
    this.#target = { ...this.#target, tls: { ...tls, ca, cert, key } };
    this.#context = undefined;
    this.#session = undefined;
    this.#outdated = new WeakSet(this.#open);
    for (const connection of this.#idle.splice(0)) connection.destroy();
  }

  /** From now on no connection is kept idle; requests in flight go on. */
  retire(): void {
    this.#isRetired = true;
    for (const connection of this.#idle.splice(0)) connection.destroy();
  }

  /** Ends all connections; whatever waits fails. */
  close(): void {
    this.#isClosed = true;
    const error = new Error("the client is closed");
    for (const exchange of this.#waiting) this.#fail(exchange, new TransportError("connect", error.message));
    for (const connection of this.#open) connection.abort(error);
  }

  #wait(exchange: Exchange): void {
    this.#waiting.add(exchange);
    this.#dialMore();
  }

  #carry(connection: Connection, exchange: Exchange): void {
    exchange.connection = connection;
    connection.carry(exchange.request, exchange.bodyBytesMax, {
      responded: (response) => {
        clearTimeout(exchange.timer);
        if (response.isKeepAlive) this.#release(connection, idleMsOf(response));
        else connection.destroy();
        exchange.resolve(response);
      },
      failed: (error, isStale) => {
        if (isStale && !exchange.isRepeated && !this.#isClosed) {
          exchange.isRepeated = true;
          this.#wait(exchange);
        } else this.#fail(exchange, transportError("exchange", error, this.#address));
      },
    });
  }

  #fail(exchange: Exchange, error: TransportError): void {
    this.#waiting.delete(exchange);
    clearTimeout(exchange.timer);
    exchange.reject(error);
  }

  /** Hands the connection to a waiting request, or makes it idle. */
  #release(connection: Connection, idleMs: number): void {
    if (this.#outdated.has(connection)) {
      connection.destroy();
      this.#dialMore();
      return;
    }
    if (idleMs > 0 && !this.#isClosed) {
      for (const exchange of this.#waiting) {
        this.#waiting.delete(exchange);
        this.#carry(connection, exchange);
        return;
      }
    }
    if (this.isClosed || this.#idle.length >= IDLE_MAX) {
      connection.destroy();
      return;
    }
    connection.rest(idleMs);
    if (connection.isOpen) this.#idle.push(connection);
  }

  #dialMore(): void {
    const most = this.isUnreachable ? 1 : DIALS_MAX;
    while (!this.#isClosed && this.#dials < Math.min(most, this.#waiting.size)) {
      this.#dials++;
      if (!this.isUnreachable) this.#dial();
      else {
        this.#pace ??= new (loadBottleneck())({ maxConcurrent: 1, minTime: SPARING_MS });
        void this.#pace.schedule(async () => this.#dial());
      }
    }
  }

  #dial(): void {
    if (this.#isClosed || this.#waiting.size === 0) {
      this.#dials--;
      return;
    }
    const begunAt = performance.now();
    let isCounted = true;
    const ended = () => {
      clearTimeout(slow);
      if (isCounted) this.#dials--;
      isCounted = false;
    };
    const slow = setTimeout(() => {
      if (this.#target.awaitsSlowDials) return;
      ended();
      this.#dialMore();
    }, SLOW_DIAL_MS).unref();
    void this.#connect({
      opened: (connection) => {
        ended();
        this.#failures = 0;
        this.#release(connection, IDLE_MS);
        this.#dialMore();
      },
      unreachable: (error) => {
        ended();
        this.#failDial(transportError("connect", error, this.#address), begunAt);
        this.#dialMore();
      },
      closed: (connection) => {
        this.#open.delete(connection);
        const at = this.#idle.indexOf(connection);
        if (at >= 0) this.#idle.splice(at, 1);
      },
    });
  }

  /** All failures are reported to `watch`, including invalid certificates. */
  async #connect(watch: ConnectionEvents): Promise<void> {
    const { host, port, tls, connect } = this.#target;
    let transport: Duplex | undefined;
    try {
      transport = await connect?.(host, port);
      // The TLS socket reports errors; one without a listener here would end the process.
      transport?.on("error", () => {});
      const open = () => (tls === undefined ? connectPlain({ host, port }) : this.#secure(tls, transport));
      const socket = transport ? open() : clientConnections.connect(open);
      this.#open.add(new Connection(socket, tls === undefined ? "connect" : "secureConnect", watch));
    } catch (error) {
      transport?.destroy();
      watch.unreachable(error);
    }
  }

  /**
   * A failed dial fails the oldest request that waited when it began; while rate-limited, all of those.
   * Safety: for later requests the server may have recovered, and a failure may let them skip admission.
   */
  #failDial(error: TransportError, begunAt: number): void {
    const isShared = this.isUnreachable;
    this.#failures++;
    for (const exchange of this.#waiting) {
      if (exchange.begunAt > begunAt) continue;
      this.#fail(exchange, error);
      if (!isShared) return;
    }
  }

  #secure(tls: NonNullable<PoolTarget["tls"]>, transport: Duplex | undefined): Socket {
    const { host, port } = this.#target;
    const { ca, cert, key, serverName = host, skipsVerification } = tls;
    this.#context ??= ca || cert ? contextOf({ ca, cert, key }) : systemContext();
    const socket = connectSecure({
      host,
      port,
      socket: transport,
      secureContext: this.#context,
      ...(isIP(serverName) === 0 && { servername: serverName }),
      checkServerIdentity: checkSubjectAltNames,
      session: this.#session,
      rejectUnauthorized: !skipsVerification,
      ALPNProtocols: ["http/1.1"],
    });
    const context = this.#context;
    socket.on("session", (session) => {
      if (context === this.#context) this.#session = session;
    });
    return socket;
  }
}

/** The keep-alive timeout of the connection that carried this response. */
function idleMsOf({ headers }: HttpResponse): number {
  const [, seconds] = /timeout=(\d+)/.exec(headers.get("keep-alive") ?? "") ?? [];
  return seconds === undefined ? IDLE_MS : Math.min(IDLE_MS, Number(seconds) * 1000 - SERVER_SLACK_MS);
}
