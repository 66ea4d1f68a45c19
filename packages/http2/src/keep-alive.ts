/**
 * Keep-alive and idle timeout of a connection: a silent client is pinged and disconnected if it does not
 * respond, and a connection without requests gets a GOAWAY.
 */
import type { Socket } from "node:net";

/** The intervals and timeouts; 0: disabled. */
export interface KeepAliveOptions {
  /** Time between two pings of a quiet client. */
  readonly keepAliveIntervalMs: number;
  /** The ping timeout. */
  readonly keepAliveTimeoutMs: number;
  /** How long a connection may be without a request. */
  readonly idleTimeoutMs: number;
}

/** The operations on the monitored connection. */
export interface WatchedConnection {
  readonly socket: Socket;
  readonly streamCount: number;
  sendPing(): void;
  goAway(): void;
}

const TIMER_MS_MAX = 2 ** 31 - 1;
const TIMER_MS_MIN = 10;

/** The keep-alive state of one connection. */
export class KeepAlive {
  readonly #connection: WatchedConnection;
  readonly #options: KeepAliveOptions;
  #heardAt = performance.now();
  /** When the pending ping was sent. */
  #askedAt = 0;
  /** Since when there is no request. */
  #idleSince = performance.now();
  #keepAlive: NodeJS.Timeout | undefined;
  #idle: NodeJS.Timeout | undefined;

  constructor(connection: WatchedConnection, options: KeepAliveOptions) {
    this.#connection = connection;
    this.#options = options;
    if (options.keepAliveIntervalMs > 0)
      this.#keepAlive = later(this.#checkKeepAlive, options.keepAliveIntervalMs);
    if (options.idleTimeoutMs > 0) this.#idle = later(this.#checkIdle, options.idleTimeoutMs);
  }

  /** The client has sent something. */
  heard(): void {
    if (this.#keepAlive !== undefined) this.#heardAt = performance.now();
  }

  /** The last request is over. */
  becameIdle(): void {
    this.#idleSince = performance.now();
  }

  stop(): void {
    clearTimeout(this.#keepAlive);
    clearTimeout(this.#idle);
  }

  readonly #checkIdle = (): void => {
    const { idleTimeoutMs } = this.#options;
    const isIdle = this.#connection.streamCount === 0;
    const leftMs = isIdle ? idleTimeoutMs - (performance.now() - this.#idleSince) : idleTimeoutMs;
    if (leftMs <= 0) this.#connection.goAway();
    else this.#idle = later(this.#checkIdle, leftMs);
  };

  readonly #checkKeepAlive = (): void => {
    const { keepAliveIntervalMs, keepAliveTimeoutMs } = this.#options;
    const now = performance.now();
    const isAsked = this.#askedAt > this.#heardAt;
    let nextMs = keepAliveIntervalMs - (now - this.#heardAt);
    if (isAsked && now - this.#askedAt >= keepAliveTimeoutMs) {
      // An acknowledgement that arrived while this thread was busy is still to be read.
      setImmediate(() => {
        if (this.#askedAt > this.#heardAt) this.#connection.socket.destroy();
        else this.#checkKeepAlive();
      });
      return;
    }
    if (isAsked) nextMs = keepAliveTimeoutMs - (now - this.#askedAt);
    else if (nextMs <= 0) {
      this.#askedAt = now;
      this.#connection.sendPing();
      nextMs = keepAliveTimeoutMs;
    }
    this.#keepAlive = later(this.#checkKeepAlive, nextMs);
  };
}

function later(check: () => void, ms: number): NodeJS.Timeout {
  return setTimeout(check, Math.max(TIMER_MS_MIN, Math.min(ms, TIMER_MS_MAX))).unref();
}
