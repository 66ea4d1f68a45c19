/**
 * HTTP/1.1 connections to one server, kept for the next request: one request at a time on each, the last one
 * used first. A few new ones are opened side by side where all are busy; who waits takes the first that is
 * free. A server that can't be reached is spared: the next attempt is made for all who wait for it.
 *
 * It stands here instead of node:https because a webhook is asked with every write: a call costs a third of
 * the CPU.
 */

import { connect as connectPlain, isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectSecure, type SecureContext } from "node:tls";
import { clientConnections } from "@quorate/base/connection-budget";
import Bottleneck from "bottleneck";
import { checkSubjectAltNames } from "../server-identity.ts";
import { contextOf, systemContext } from "../system-authorities.ts";
import type { HttpAnswer } from "./answer-reader.ts";
import { Connection, type ConnectionWatch } from "./connection.ts";
import { type Connect, hostPort } from "./http-proxy.ts";
import { TransportError, transportError } from "./transport-error.ts";

/** Who is at the other end. PEM texts; the system's authorities where `ca` is absent. */
export interface PoolTarget {
  readonly host: string;
  readonly port: number;
  /** For TLS to go through; absent: it is reached directly. */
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

/** How long an exchange may take, connecting included, and how much may come of it. */
export interface ExchangeLimits {
  readonly timeoutMs: number;
  readonly bodyBytesMax: number;
}

/** Bound: connections that wait for a request, and for how long. */
const IDLE_MAX = 256;
const IDLE_MS = 60_000;
/** A server that says when it will close a connection is spared requests just then. */
const SERVER_SLACK_MS = 1_000;
/** Bound: connections that are being opened; one that takes long does not count. */
const DIALS_MAX = 8;
const SLOW_DIAL_MS = 200;
/** Attempts that fail in a row before the server is spared, and the least time between two from then on. */
const FAILURES_MAX = 5;
const SPARING_MS = 20;

/** What waits for an answer. */
interface Exchange {
  readonly request: string;
  readonly bodyBytesMax: number;
  readonly begunAt: number;
  readonly resolve: (answer: HttpAnswer) => void;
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
  /** Of the last handshake: the next one is cheaper for it. */
  #session: Buffer | undefined;
  /** Certificates take long to read. */
  #context: SecureContext | undefined;
  isClosed = false;

  constructor(target: PoolTarget) {
    this.#target = target;
    this.#address = hostPort(target);
  }

  /** Connections that are open now, busy or not. */
  get size(): number {
    return this.#open.size;
  }

  /** Whether the server can't be reached, and attempts are shared. */
  get isSparing(): boolean {
    return this.#failures >= FAILURES_MAX;
  }

  /**
   * Sends a whole request and gives the whole answer, whatever its status. Rejects with a TransportError. A
   * kept connection that its server closes just then is replaced, and the request sent once more.
   */
  exchange(request: string, { timeoutMs, bodyBytesMax }: ExchangeLimits): Promise<HttpAnswer> {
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
      if (this.isClosed) this.#fail(exchange, new TransportError("connect", "the client is closed"));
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

  /** Ends all connections; whatever waits fails. */
  close(): void {
    this.isClosed = true;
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
      answered: (answer) => {
        clearTimeout(exchange.timer);
        if (answer.isKept) this.#release(connection, idleMsOf(answer));
        else connection.destroy();
        exchange.resolve(answer);
      },
      failed: (error, isStale) => {
        if (isStale && !exchange.isRepeated && !this.isClosed) {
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

  /** For who waits, or for who comes. */
  #release(connection: Connection, idleMs: number): void {
    if (this.#outdated.has(connection)) {
      connection.destroy();
      this.#dialMore();
      return;
    }
    if (idleMs > 0 && !this.isClosed) {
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
    const most = this.isSparing ? 1 : DIALS_MAX;
    while (!this.isClosed && this.#dials < Math.min(most, this.#waiting.size)) {
      this.#dials++;
      if (!this.isSparing) this.#dial();
      else {
        this.#pace ??= new Bottleneck({ maxConcurrent: 1, minTime: SPARING_MS });
        void this.#pace.schedule(async () => this.#dial());
      }
    }
  }

  #dial(): void {
    if (this.isClosed || this.#waiting.size === 0) {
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
        this.#refuse(transportError("connect", error, this.#address), begunAt);
        this.#dialMore();
      },
      closed: (connection) => {
        this.#open.delete(connection);
        const at = this.#idle.indexOf(connection);
        if (at >= 0) this.#idle.splice(at, 1);
      },
    });
  }

  /** Whatever goes wrong is told to `watch`, certificates that can't be read too. */
  async #connect(watch: ConnectionWatch): Promise<void> {
    const { host, port, tls, connect } = this.#target;
    let ground: Duplex | undefined;
    try {
      ground = await connect?.(host, port);
      // The TLS socket on it is told; an error without a listener would end the process.
      ground?.on("error", () => {});
      const open = () => (tls === undefined ? connectPlain({ host, port }) : this.#secure(tls, ground));
      const socket = ground ? open() : clientConnections.connect(open);
      this.#open.add(new Connection(socket, tls === undefined ? "connect" : "secureConnect", watch));
    } catch (error) {
      ground?.destroy();
      watch.unreachable(error);
    }
  }

  /**
   * An attempt fails for the one who has waited longest. Where the server is spared, for all who waited when
   * it began: they would have been told the same.
   */
  #refuse(error: TransportError, begunAt: number): void {
    const isShared = this.isSparing;
    this.#failures++;
    for (const exchange of this.#waiting) {
      if (!isShared || exchange.begunAt <= begunAt) this.#fail(exchange, error);
      if (!isShared) return;
    }
  }

  #secure(tls: NonNullable<PoolTarget["tls"]>, ground: Duplex | undefined): Socket {
    const { host, port } = this.#target;
    const { ca, cert, key, serverName = host, skipsVerification } = tls;
    this.#context ??= ca || cert ? contextOf({ ca, cert, key }) : systemContext();
    const socket = connectSecure({
      host,
      port,
      socket: ground,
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

/** How long the server will keep the connection that it has answered on. */
function idleMsOf({ headers }: HttpAnswer): number {
  const [, seconds] = /timeout=(\d+)/.exec(headers.get("keep-alive") ?? "") ?? [];
  return seconds === undefined ? IDLE_MS : Math.min(IDLE_MS, Number(seconds) * 1000 - SERVER_SLACK_MS);
}
