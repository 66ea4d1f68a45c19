/**
 * Bounds connections, so that the store and the peers always find a file descriptor. All listeners and
 * outbound connections of a process count against one budget, across its threads; peers have their own.
 *
 * When a budget is exhausted, a new connection evicts an idle one: the oldest that has sent no request yet,
 * or one with no request in flight. Only if there is neither is it rejected. A thread can close only its own
 * sockets, so it starts evicting while an eighth is still free for the others.
 */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { CodedError } from "./coded-error.ts";
import { type FileDescriptors, processDescriptors } from "./file-descriptors.ts";

/** A connection that has sent no request is closed after this, and at most half as long again. */
const FIRST_REQUEST_MS = 60_000;
/** Bound: log lines about the limit. */
const WARN_EVERY_MS = 10_000;
/** From this share of a budget on, the log says how to raise it; evictions begin at seven eighths. */
const WARNING = { share: 3 / 4, everyMs: 600_000 } as const;
/** Bound: connections that are checked for idleness to admit one new connection. */
const IDLE_PROBES_MAX = 64;

/** One thread's part in one budget. */
export class ConnectionBudget {
  readonly #descriptors: FileDescriptors;
  readonly #kind: "client" | "peer";
  readonly #max: number;
  readonly #counter: number;
  readonly #firstRequestMs: number;
  /** Accepted, and without a request so far: since when. The oldest first. */
  readonly #pending = new Map<Socket, number>();
  /** The other accepted ones, each with its idleness check. */
  readonly #established = new Map<Socket, (() => boolean) | undefined>();
  #outbound = 0;
  #sweep: NodeJS.Timeout | undefined;
  #warn: (message: string) => void = () => {};
  #warnedAt = -Infinity;
  #warnedEarlyAt = -Infinity;
  #dropped = 0;

  constructor(descriptors: FileDescriptors, kind: "client" | "peer", firstRequestMs = FIRST_REQUEST_MS) {
    this.#descriptors = descriptors;
    this.#kind = kind;
    this.#max = kind === "client" ? descriptors.clientsMax : descriptors.peersMax;
    this.#counter = kind === "client" ? 0 : 1;
    this.#firstRequestMs = firstRequestMs;
  }

  /** Sets where this thread logs that the limit was hit. */
  logTo(warn: (message: string) => void): void {
    this.#warn = warn;
  }

  /** Counts a socket that a listener has accepted until it closes, or destroys it. */
  admit(socket: Socket): void {
    if (socket.destroyed) return;
    if (!this.acquire()) {
      socket.destroy();
      return;
    }
    this.#pending.set(socket, performance.now());
    socket.once("close", () => this.#forget(socket));
    this.#sweep ??= setTimeout(this.#closeSilent, this.#firstRequestMs / 2).unref();
  }

  /**
   * Notes that an admitted socket, or the TLS socket on it, has sent a request; cheap to repeat. With
   * `isIdle` it may be closed for a new connection while that returns true.
   */
  established(socket: Socket, isIdle?: () => boolean): void {
    if (this.#pending.size === 0) return;
    const accepted = (socket as { _parent?: Socket | null })._parent ?? socket;
    if (this.#pending.delete(accepted)) this.#established.set(accepted, isIdle);
  }

  /**
   * Opens an outbound connection and counts it until it closes. Throws TOO_MANY_CONNECTIONS.
   * Bound: half of the budget, so that slow backends do not lock clients out.
   */
  connect<Opened extends Duplex>(open: () => Opened): Opened {
    const isOverShare = this.#outbound >= this.#max / 2;
    if (isOverShare) this.#noteDropped();
    if (isOverShare || !this.acquire()) {
      throw new CodedError(
        "TOO_MANY_CONNECTIONS",
        "too many open connections: raise the limit of open files",
      );
    }
    this.#outbound++;
    const closed = (): void => {
      this.#outbound--;
      this.release();
    };
    try {
      return open().once("close", closed);
    } catch (error) {
      closed();
      throw error;
    }
  }

  /** Reserves one descriptor until `release`; false if none is free. */
  acquire(): boolean {
    const open = Atomics.add(this.#descriptors.open, this.#counter, 1) + 1;
    if (open > this.#max * WARNING.share) this.#warnEarly(open);
    const share = this.#max / 8;
    const holdsMany = this.#pending.size + this.#established.size >= share;
    if (open <= (holdsMany ? this.#max - share : this.#max)) return true;
    const [oldest] = this.#pending.keys();
    // A few without a request are clients in their handshake: they are evicted last.
    const unused = this.#pending.size >= share ? oldest : this.#findIdle();
    if (!unused && open <= this.#max) return true;
    this.#noteDropped();
    const evicted = unused ?? oldest;
    if (evicted) this.#close(evicted);
    else this.release();
    return evicted !== undefined;
  }

  release(): void {
    Atomics.sub(this.#descriptors.open, this.#counter, 1);
  }

  #findIdle(): Socket | undefined {
    let probes = Math.min(IDLE_PROBES_MAX, this.#established.size);
    for (const [socket, isIdle] of this.#established) {
      if (probes-- === 0) break;
      if (isIdle?.()) return socket;
      // Moved to the end, so that the next search checks others.
      this.#established.delete(socket);
      this.#established.set(socket, isIdle);
    }
    return undefined;
  }

  readonly #closeSilent = (): void => {
    const oldestKept = performance.now() - this.#firstRequestMs;
    for (const [socket, since] of this.#pending) {
      if (since > oldestKept) break;
      this.#close(socket);
    }
    if (this.#pending.size > 0) this.#sweep?.refresh();
    else this.#sweep = undefined;
  };

  /** The descriptor is free at once; the socket's `close` event comes later. */
  #close(socket: Socket): void {
    socket.destroy();
    this.#forget(socket);
  }

  #forget(socket: Socket): void {
    if (this.#pending.delete(socket) || this.#established.delete(socket)) this.release();
  }

  #warnEarly(open: number): void {
    const now = performance.now();
    if (now - this.#warnedEarlyAt < WARNING.everyMs) return;
    this.#warnedEarlyAt = now;
    this.#warn(`${open} ${this.#kind} connections are open; ${this.#advice}`);
  }

  get #advice(): string {
    const { limit } = this.#descriptors;
    return `a limit of ${limit} open files allows ${this.#max}, raise it with LimitNOFILE or ulimit -n`;
  }

  #noteDropped(): void {
    this.#dropped++;
    const now = performance.now();
    if (now - this.#warnedAt < WARN_EVERY_MS) return;
    this.#warnedAt = now;
    this.#warn(
      `too many ${this.#kind} connections: ${this.#dropped} closed or refused so far; ${this.#advice}`,
    );
  }
}

/** Clients of the API, of etcd's API and of metrics; webhooks, kubelets and other backends. */
export const clientConnections = new ConnectionBudget(processDescriptors(), "client");

/** What the peer listener and the Kv socket accept. */
export const peerConnections = new ConnectionBudget(processDescriptors(), "peer");

/** Sets where this thread logs that either limit was hit. */
export function logConnectionLimits(warn: (message: string) => void): void {
  clientConnections.logTo(warn);
  peerConnections.logTo(warn);
}
