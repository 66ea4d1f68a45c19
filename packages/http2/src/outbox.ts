/**
 * The output buffer of a connection: the frames of an event loop turn are sent in one write.
 *
 * Bound: data stays queued in its streams once the socket buffers its share of the `WriteBudget`. Responses
 * without data, resets and acknowledgements can't be queued there, so a client that leaves CLOGGED_BYTES of
 * them unread is paused until it reads.
 */
import type { Socket } from "node:net";
import { giveBlocks } from "./block-pool.ts";
import { FrameWriter } from "./frame-writer.ts";
import { TlsWriteSize } from "./tls-write-size.ts";
import { SHARE_BYTES_MIN, WriteBudget } from "./write-budget.ts";

const CLOGGED_BYTES = 4 * 1024 * 1024;
/** The least that a DATA frame may carry, since the share can shrink below what is buffered. */
const ROOM_BYTES_MIN = 1024;

/**
 * The socket has taken all. `drain` is no use, since a share can be below its high water mark. Safety: it is
 * an event of the socket, which `guardStream` covers, unlike a write's callback.
 */
const EMPTIED = "quorate:emptied";

const threadBudget = new WriteBudget();

/** The outboxes of this thread that have frames to send. */
let due: Outbox[] = [];

/**
 * Sends what all connections have buffered. It is scheduled by itself, but for frames that a `setImmediate`
 * callback writes only in the next turn of the event loop.
 */
export function flushConnections(): void {
  const outboxes = due;
  due = [];
  for (const outbox of outboxes) outbox.flushDue();
}

/** The output buffer of one connection. */
export class Outbox {
  /** Write frames here, then call `flushSoon`. */
  readonly frames = new FrameWriter();
  readonly #socket: Socket;
  readonly #writeSize: TlsWriteSize;
  readonly #budget: WriteBudget;
  #isDue = false;
  #hasShare = false;
  #isFull = false;
  #isClogged = false;
  /** The number of reasons for which reading from the client is paused. */
  #pauses = 0;

  /** `drained` is called once the socket has taken all. */
  constructor(socket: Socket, drained: () => void, budget: WriteBudget = threadBudget) {
    this.#socket = socket;
    this.#writeSize = new TlsWriteSize(socket);
    this.#budget = budget;
    socket.on("close", () => this.#releaseShare());
    socket.on(EMPTIED, () => {
      this.#releaseShare();
      if (!this.#isFull) return;
      this.#isFull = false;
      if (this.#isClogged) this.#readOn();
      this.#isClogged = false;
      drained();
    });
  }

  /** The most data for the next frame. */
  get room(): number {
    return Math.max(this.#budget.shareBytes - this.frames.length, ROOM_BYTES_MIN);
  }

  /** No data is to be written now. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** Flushes after the responses that become ready in this event loop turn. */
  flushSoon(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    if (due.push(this) === 1) setImmediate(flushConnections);
  }

  /** The flush that `flushSoon` has asked for. */
  flushDue(): void {
    this.#isDue = false;
    this.flush();
  }

  /** Called after each piece of data. */
  dataWritten(): void {
    if (this.frames.length >= this.#budget.shareBytes) this.flush();
    else this.flushSoon();
  }

  /** Sends the buffered frames. */
  flush(): void {
    const socket = this.#socket;
    const bytes = this.frames.length;
    if (bytes === 0) return;
    const blocks = this.frames.take();
    if (!socket.writable) {
      giveBlocks(blocks);
      return;
    }
    const written = (error?: Error | null): void => {
      if (error) return;
      giveBlocks(blocks);
      if (this.#hasShare && socket.writableLength === 0) socket.emit(EMPTIED);
    };
    const pieces = this.#writeSize.piecesOf(blocks, bytes);
    const last = pieces.length - 1;
    for (let i = 0; i <= last; i++) socket.write(pieces[i]!, i === last ? written : undefined);
    if (socket.writableLength < SHARE_BYTES_MIN || socket.destroyed) return;
    if (!this.#hasShare) this.#budget.acquire();
    this.#hasShare = true;
    if (socket.writableLength < this.#budget.shareBytes) return;
    this.#isFull = true;
    if (this.#isClogged || socket.writableLength <= CLOGGED_BYTES) return;
    this.#isClogged = true;
    this.#readNoMore();
  }

  /** Pauses reading from the client for this long. */
  readLater(ms: number): NodeJS.Timeout {
    this.#readNoMore();
    return setTimeout(() => this.#readOn(), ms);
  }

  #releaseShare(): void {
    if (this.#hasShare) this.#budget.release();
    this.#hasShare = false;
  }

  #readNoMore(): void {
    if (this.#pauses++ === 0) this.#socket.pause();
  }

  #readOn(): void {
    if (--this.#pauses === 0) this.#socket.resume();
  }
}
