/**
 * Closes connections whose clients have stopped reading, since their pending output holds memory. A periodic
 * sweep checks all connections; any progress in between is enough.
 */
import type { Socket } from "node:net";

interface Entry {
  /** Bytes queued in addition to the socket's own buffer. */
  readonly queuedBytes: () => number;
  /** The bytes sent at the last sweep, and the number of sweeps without progress since. */
  sentBytes: number;
  looks: number;
}

/**
 * Sweeps within the stall timeout. Sweeps count, not time: a process that was itself busy has sent nothing
 * either.
 */
const LOOKS_MAX = 4;

/** The open connections of a server. */
export class StalledClients {
  readonly #limitMs: number;
  readonly #entries = new Map<Socket, Entry>();
  #timer: NodeJS.Timeout | undefined;

  /** A client with pending output is disconnected after reading nothing for this long. */
  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** Monitors a connection until it closes. */
  add(socket: Socket, queuedBytes: () => number = () => 0): void {
    this.#entries.set(socket, { queuedBytes, sentBytes: 0, looks: 0 });
    socket.once("close", () => this.#entries.delete(socket));
    this.#timer ??= setTimeout(this.#look, this.#limitMs / LOOKS_MAX).unref();
  }

  readonly #look = (): void => {
    this.#timer = undefined;
    for (const [socket, entry] of this.#entries) {
      const unsent = socket.writableLength;
      const sentBytes = socket.bytesWritten - unsent;
      if (unsent + entry.queuedBytes() === 0 || sentBytes !== entry.sentBytes) {
        entry.sentBytes = sentBytes;
        entry.looks = 0;
      } else if (++entry.looks >= LOOKS_MAX) socket.destroy();
    }
    if (this.#entries.size > 0) this.#timer = setTimeout(this.#look, this.#limitMs / LOOKS_MAX).unref();
  };
}
