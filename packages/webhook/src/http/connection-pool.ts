/**
 * A keep-alive pool of HTTP/1.1 connections to one server: one request at a time on each, the most recently
 * used first. If all are busy a request gets one dial, and takes the first connection that is free. Dials to
 * an unreachable server are rate-limited and shared by all waiting requests. It replaces node:https because
 * webhooks are called on every write: a call costs a third of the CPU.
 */

import { connect as connectPlain, isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectSecure, type SecureContext } from "node:tls";
import { clientConnections } from "@quorate/base/connection-budget";
import type Bottleneck from "bottleneck";
import { loadBottleneck } from "../load-bottleneck.cjs";
import { checkSubjectAltNames } from "../server-identity.ts";
import { contextOf, systemContext } from "../tls-context.ts";
import { Connection, type ConnectionEvents, type HttpPayload } from "./connection.ts";
import { type Connect, hostPort } from "./http-proxy.ts";
import type { HttpResponse } from "./response-reader.ts";
import { TransportError, transportError } from "./transport-error.ts";

/** The server. TLS material is PEM; the system's CAs are used if `ca` is absent. */
export interface PoolTarget {
  readonly host: string;
  readonly port: number;
  /** Opens the transport under TLS, through a proxy; absent: directly. */
  readonly connect?: Connect;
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
/** Bound: concurrent dials. A slow one does not count, and a request that has waited as long is exempt. */
const DIALS_MAX = 8;
const SLOW_DIAL_MS = 200;
/** Consecutive failures before dials are rate-limited, and the least time between two from then on. */
const FAILURES_MAX = 5;
const SPARING_MS = 20;

/** A request in flight. */
interface Exchange {
  readonly request: HttpPayload;
  readonly bodyBytesMax: number;
  readonly begunAt: number;
  readonly resolve: (response: HttpResponse) => void;
  readonly reject: (error: TransportError) => void;
  readonly timer: NodeJS.Timeout;
  connection: Connection | undefined;
  /** A dial for it is under way. */
  hasDial: boolean;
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
  #respondedAt = 0;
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
  exchange(request: HttpPayload, { timeoutMs, bodyBytesMax }: ExchangeLimits): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(exchange);
        exchange.connection?.destroy();
        // Safety: if the server has vanished without a reset, each idle connection would fail one more call.
        if (exchange.connection && this.#respondedAt < begunAt) this.#closeIdle();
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
        hasDial: false,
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
    this.#closeIdle();
  }

  /** From now on no connection is kept idle; requests in flight go on. */
  retire(): void {
    this.#isRetired = true;
    this.#closeIdle();
  }

  /** Ends all connections; whatever waits fails. */
  close(): void {
    this.#isClosed = true;
    const error = new Error("the client is closed");
    for (const exchange of this.#waiting) this.#fail(exchange, new TransportError("connect", error.message));
    for (const connection of this.#open) connection.abort(error);
  }

  #closeIdle(): void {
    for (const connection of this.#idle.splice(0)) connection.destroy();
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
        this.#respondedAt = performance.now();
        if (response.isKeepAlive) this.#release(connection, idleMsOf(response));
        else connection.destroy();
        exchange.resolve(response);
      },
      failed: (error, isStale) => {
        if (isStale && !exchange.isRepeated && !this.#isClosed) {
          exchange.isRepeated = true;
          exchange.hasDial = false;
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

  /** Hands the connection to the request that it was dialled for or to the oldest, or makes it idle. */
  #release(connection: Connection, idleMs: number, dialledFor?: Exchange): void {
    if (this.#outdated.has(connection)) {
      connection.destroy();
      this.#dialMore();
      return;
    }
    const [next] = dialledFor && this.#waiting.has(dialledFor) ? [dialledFor] : this.#waiting;
    if (next && idleMs > 0 && !this.#isClosed) {
      this.#waiting.delete(next);
      this.#carry(connection, next);
      return;
    }
    if (this.isClosed || this.#idle.length >= IDLE_MAX) {
      connection.destroy();
      return;
    }
    connection.rest(idleMs);
    if (connection.isOpen) this.#idle.push(connection);
  }

  #dialMore(): void {
    for (const exchange of this.#waiting) {
      if (exchange.hasDial) continue;
      if (!this.#canDial(exchange)) return;
      exchange.hasDial = true;
      this.#dials++;
      if (!this.isUnreachable) this.#dial(exchange);
      else {
        this.#pace ??= new (loadBottleneck())({ maxConcurrent: 1, minTime: SPARING_MS });
        void this.#pace.schedule(async () => this.#dial(exchange));
      }
    }
  }

  /** Safety: a request that times out in the queue may skip a healthy admission webhook. */
  #canDial({ begunAt }: Exchange): boolean {
    if (this.isUnreachable) return this.#dials === 0;
    return this.#dials < DIALS_MAX || performance.now() - begunAt >= SLOW_DIAL_MS;
  }

  #dial(exchange: Exchange): void {
    if (this.#waiting.size === 0) {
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
      ended();
      this.#dialMore();
    }, SLOW_DIAL_MS).unref();
    void this.#connect({
      opened: (connection) => {
        ended();
        this.#failures = 0;
        exchange.hasDial = false;
        this.#release(connection, IDLE_MS, exchange);
        this.#dialMore();
      },
      unreachable: (error) => {
        ended();
        this.#failDial(transportError("connect", error, this.#address), exchange, begunAt);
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
   * A failed dial fails its request; while rate-limited, all that waited when it began.
   * Safety: for later requests the server may have recovered, and a failure may let them skip admission.
   */
  #failDial(error: TransportError, dialledFor: Exchange, begunAt: number): void {
    const failed = this.isUnreachable ? this.#waiting : [dialledFor];
    this.#failures++;
    for (const exchange of failed) {
      if (this.#waiting.has(exchange) && exchange.begunAt <= begunAt) this.#fail(exchange, error);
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
