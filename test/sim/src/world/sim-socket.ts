/**
 * One end of a simulated TCP connection, with the part of `net.Socket` that the peer transport uses. It is no
 * Node stream, because streams emit on `process.nextTick`: here every event is an event of the process's
 * life, so it waits while the process is paused and never comes after its end.
 */
import { EventEmitter } from "node:events";
import type { MemberId } from "@quorate/raft";
import type { Life } from "./life.ts";
import type { SimEvent } from "./sim-loop.ts";

/** Bytes, or the end of the stream. */
export type Segment = Buffer | "FIN";

/** Node's default `highWaterMark`. */
const HIGH_WATER_BYTES = 64 * 1024;
/** What the kernel takes of a write at once. */
const SEND_BUFFER_BYTES = 256 * 1024;

/** An error as Node gives it for a failed system call. */
export function socketError(code: string, call: string): Error {
  return Object.assign(new Error(`${call} ${code}`), { code });
}

/** A socket of one process. */
export class SimSocket extends EventEmitter {
  readonly host: MemberId;
  readonly life: Life;
  connecting = true;
  destroyed = false;
  writableNeedDrain = false;
  remoteAddress: string | undefined;
  /** Tells the network that there is something to send. */
  #transmit: (() => void) | undefined;
  #unsent: Segment[] = [];
  #unsentBytes = 0;
  #isEnded = false;
  readonly #received: (Segment | Error)[] = [];
  #isPaused = false;
  #isReading = false;
  #activeAt = 0;
  #idle: SimEvent | undefined;

  constructor(host: MemberId, life: Life) {
    super();
    this.host = host;
    this.life = life;
  }

  get writableLength(): number {
    return Math.max(0, this.#unsentBytes - SEND_BUFFER_BYTES);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#isEnded) return false;
    this.#activeAt = this.life.loop.now;
    this.#unsent.push(Buffer.from(bytes));
    this.#unsentBytes += bytes.length;
    this.#transmit?.();
    if (this.writableLength >= HIGH_WATER_BYTES) this.writableNeedDrain = true;
    return !this.writableNeedDrain;
  }

  end(bytes?: Uint8Array): this {
    if (bytes) this.write(bytes);
    if (this.#isEnded) return this;
    this.#isEnded = true;
    this.#unsent.push("FIN");
    this.#transmit?.();
    return this;
  }

  /** As close(2): what the kernel has taken is still sent, the rest is lost. */
  destroy(error?: Error): this {
    if (this.destroyed) return this;
    this.destroyed = true;
    this.connecting = false;
    this.#idle?.cancel();
    if (this.writableLength > 0) {
      const taken = Buffer.concat(this.#unsent.filter(Buffer.isBuffer), SEND_BUFFER_BYTES);
      this.#unsent = [taken];
      this.#unsentBytes = taken.length;
      this.#isEnded = false;
    }
    this.end();
    this.life.after(0, () => {
      if (error) this.emit("error", error);
      this.emit("close", error !== undefined);
    });
    return this;
  }

  pause(): this {
    this.#isPaused = true;
    return this;
  }

  resume(): this {
    this.#isPaused = false;
    this.#readSoon();
    return this;
  }

  setTimeout(ms: number, timedOut?: () => void): this {
    this.#idle?.cancel();
    if (timedOut) this.once("timeout", timedOut);
    const { life } = this;
    const check = (): void => {
      const leftMs = this.#activeAt + ms - life.loop.now;
      if (leftMs >= 1) this.#idle = life.after(leftMs, check);
      else this.emit("timeout");
    };
    this.#activeAt = life.loop.now;
    if (ms > 0) check();
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  /** For the network: the handshake is done, and `transmit` is called whenever there is something to send. */
  established(remoteAddress: string, transmit: () => void): void {
    this.connecting = false;
    this.remoteAddress = remoteAddress;
    this.#transmit = transmit;
    if (this.hasUnsent) transmit();
  }

  get hasUnsent(): boolean {
    return this.#unsent.length > 0;
  }

  /** For the network: the next bytes to send, `bytesMax` at most. Only while `hasUnsent`. */
  takeSegment(bytesMax: number): Segment {
    const first = this.#unsent[0]!;
    if (first === "FIN" || first.length <= bytesMax) this.#unsent.shift();
    else this.#unsent[0] = first.subarray(bytesMax);
    if (first === "FIN") return first;
    const segment = first.subarray(0, bytesMax);
    this.#unsentBytes -= segment.length;
    if (this.writableNeedDrain && this.writableLength === 0) {
      this.writableNeedDrain = false;
      this.life.after(0, () => this.emit("drain"));
    }
    return segment;
  }

  /** For the network: nothing more is sent, because the connection was reset or the machine is off. */
  dropUnsent(): void {
    this.#unsent = [];
    this.#unsentBytes = 0;
    this.#isEnded = true;
  }

  /** For the network: a segment has reached this machine, or the connection has failed. */
  arrived(what: Segment | Error): void {
    this.#received.push(what);
    this.#readSoon();
  }

  #readSoon(): void {
    if (this.#isReading || this.#received.length === 0) return;
    this.#isReading = true;
    this.life.after(0, () => {
      this.#isReading = false;
      while (!this.#isPaused && !this.destroyed && this.#received.length > 0) {
        const next = this.#received.shift()!;
        this.#activeAt = this.life.loop.now;
        if (Buffer.isBuffer(next)) this.emit("data", next);
        else this.destroy(next === "FIN" ? undefined : next);
      }
    });
  }
}
