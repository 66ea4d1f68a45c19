/**
 * Sends the data of a connection's streams as far as the client's windows and the socket allow (RFC 9113,
 * section 5.2). What may not leave yet waits in its stream, and streams that wait take turns.
 */
import type { Clock } from "@quorate/base";
import {
  ConnectionError,
  DEFAULT_FRAME_BYTES_MAX,
  DEFAULT_WINDOW,
  FLAG,
  FRAME,
  H2_ERROR,
  WINDOW_MAX,
} from "./frame.ts";
import type { Outbox } from "./outbox.ts";
import { SendQueue } from "./send-queue.ts";

/** Large frames hold the others up. */
const FRAME_BYTES_MAX = 64 * 1024;
/** A stream of which nothing has left for this long is not being read. */
const UNREAD_MS = 5_000;
const TABLE_SIZE_UPDATE = Buffer.from([0x20]);
const NOTHING = Buffer.alloc(0);

/** How a stream ends that has no trailers. */
export const NO_TRAILERS = Buffer.alloc(0);

/** The sending half of an `H2Stream`, which describes these fields. */
interface SendingStream {
  readonly id: number;
  readonly queuedBytes: number;
  readonly listener: { drained(): void } | undefined;
  readonly ending: Buffer | undefined;
  sendWindow: number;
  queue: SendQueue | undefined;
  isLocalClosed: boolean;
}

/** The sending half of one connection. */
export class Sender<Stream extends SendingStream> {
  readonly #out: Outbox;
  readonly #finished: (stream: Stream) => void;
  readonly #clock: Pick<Clock, "now">;
  readonly #waiting = new Set<Stream>();
  #window = DEFAULT_WINDOW;
  #streamWindow = DEFAULT_WINDOW;
  #frameMax = DEFAULT_FRAME_BYTES_MAX;
  #queuedBytes = 0;
  #needsTableUpdate = false;

  /** `finished` is called for each stream whose response was sent completely. */
  constructor(out: Outbox, finished: (stream: Stream) => void, clock: Pick<Clock, "now"> = performance) {
    this.#out = out;
    this.#clock = clock;
    this.#finished = finished;
  }

  /** The initial send window of a new stream. */
  get streamWindow(): number {
    return this.#streamWindow;
  }

  /** Bytes that wait, of all streams. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /** Whether too much waits for more responses to be made: in all, or on streams that are not being read. */
  isBackedUp(queuedBytesMax: number, unreadBytesMax = queuedBytesMax): boolean {
    if (this.#queuedBytes > queuedBytesMax) return true;
    if (this.#queuedBytes <= unreadBytesMax) return false;
    const sinceMs = this.#clock.now() - UNREAD_MS;
    let unreadBytes = 0;
    for (const { queue } of this.#waiting) if (queue!.movedAtMs <= sinceMs) unreadBytes += queue!.length;
    return unreadBytes > unreadBytesMax;
  }

  /** Copies the block. */
  headers(stream: Stream, block: Buffer, isLast: boolean): void {
    const prefix = this.#needsTableUpdate ? TABLE_SIZE_UPDATE : NOTHING;
    this.#needsTableUpdate = false;
    this.#out.frames.headers(stream.id, prefix, block, isLast);
    this.#out.flushSoon();
    if (isLast) this.#finished(stream);
  }

  /** False if the owner had better wait. */
  send(stream: Stream, bytes: Buffer, release: (() => void) | undefined): boolean {
    if (this.#fits(stream, bytes)) {
      this.#write(stream, bytes, 0);
      release?.();
      return true;
    }
    const queue = this.#queue(stream, bytes, release);
    this.drain(stream);
    return !queue.block();
  }

  /** Sends a last part and ends the response after it, with `stream.ending`. */
  end(stream: Stream, bytes: Buffer): void {
    if (stream.ending === NO_TRAILERS && this.#fits(stream, bytes)) {
      this.#write(stream, bytes, FLAG.END_STREAM);
      this.#finished(stream);
      return;
    }
    if (bytes.length > 0) this.#queue(stream, bytes, undefined);
    this.drain(stream);
  }

  /** Sends what the windows and the socket allow of a stream. */
  drain(stream: Stream): void {
    while (stream.queuedBytes > 0 && this.#sendPart(stream));
    this.#settle(stream);
  }

  /** A frame of each in turn, so that a large response does not hold up the others. */
  drainAll(): void {
    while (this.#waiting.size > 0 && this.#window > 0 && !this.#out.isFull) {
      let isStuck = true;
      for (const stream of [...this.#waiting]) {
        if (stream.queuedBytes > 0 && this.#sendPart(stream)) {
          isStuck = false;
          // It waits again behind the others: the window or the socket may not last for a whole round.
          this.#waiting.delete(stream);
        }
        this.#settle(stream);
      }
      if (isStuck) return;
    }
  }

  /** Handles a WINDOW_UPDATE for the connection. */
  widen(bytes: number): void {
    const wasUsedUp = this.#window <= 0;
    this.#window += bytes;
    if (this.#window > WINDOW_MAX) throw tooWide();
    if (wasUsedUp) this.drainAll();
  }

  /** Handles a new initial window size, which also applies to open streams. */
  resizeStreams(bytes: number, streams: Iterable<Stream>): void {
    if (bytes > WINDOW_MAX) throw tooWide();
    const difference = bytes - this.#streamWindow;
    this.#streamWindow = bytes;
    for (const stream of streams) {
      stream.sendWindow += difference;
      if (stream.sendWindow > WINDOW_MAX) throw tooWide();
    }
  }

  /** Handles a new maximum frame size. */
  resizeFrames(bytes: number): void {
    this.#frameMax = Math.min(bytes, FRAME_BYTES_MAX);
  }

  /** Nothing of ours is in the client's header table; another size has to be acknowledged all the same. */
  resizeTable(): void {
    this.#needsTableUpdate = true;
  }

  /** Nothing more of the stream is sent. */
  forget(stream: Stream): void {
    if (stream.queue === undefined) return;
    this.#waiting.delete(stream);
    this.#queuedBytes -= stream.queue.clear();
  }

  /** Whether a small part of a stream that has nothing queued can leave as it is. */
  #fits(stream: Stream, { length }: Buffer): boolean {
    return (
      stream.queuedBytes === 0 &&
      length <= this.#frameMax &&
      length <= stream.sendWindow &&
      length <= this.#window &&
      length <= this.#out.room &&
      !this.#out.isFull
    );
  }

  #queue(stream: Stream, bytes: Buffer, release: (() => void) | undefined): SendQueue {
    stream.queue ??= new SendQueue();
    if (stream.queue.length === 0) stream.queue.movedAtMs = this.#clock.now();
    stream.queue.push(bytes, release);
    this.#queuedBytes += bytes.length;
    return stream.queue;
  }

  /** One frame of a stream's queue; false if nothing may go out now. */
  #sendPart(stream: Stream): boolean {
    const room = Math.min(stream.sendWindow, this.#window, this.#frameMax, this.#out.room);
    if (room <= 0 || this.#out.isFull) return false;
    const queue = stream.queue!;
    const part = queue.next(room);
    const isLast = part.length === queue.length && stream.ending === NO_TRAILERS;
    this.#write(stream, part, isLast ? FLAG.END_STREAM : 0);
    this.#queuedBytes -= part.length;
    queue.movedAtMs = this.#clock.now();
    queue.taken(part.length);
    if (isLast) this.#finished(stream);
    return true;
  }

  /** A DATA frame, for which the windows have room. Copies the bytes. */
  #write(stream: Stream, bytes: Buffer, flags: number): void {
    this.#out.frames.data(stream.id, bytes, flags, this.#frameMax);
    stream.sendWindow -= bytes.length;
    this.#window -= bytes.length;
    this.#out.dataWritten();
  }

  /** What follows once parts of a stream have left, or could not. */
  #settle(stream: Stream): void {
    const { queue } = stream;
    if (queue !== undefined && !stream.isLocalClosed) {
      if (queue.length > 0) this.#waiting.add(stream);
      else this.#waiting.delete(stream);
      if (queue.unblock()) stream.listener?.drained();
    }
    // Its owner may have ended it just now.
    if (stream.isLocalClosed || stream.ending === undefined || stream.queuedBytes > 0) return;
    if (stream.ending !== NO_TRAILERS) {
      this.headers(stream, stream.ending, true);
      return;
    }
    this.#out.frames.head(0, FRAME.DATA, FLAG.END_STREAM, stream.id);
    this.#out.flushSoon();
    this.#finished(stream);
  }
}

function tooWide(): ConnectionError {
  return new ConnectionError(H2_ERROR.FLOW_CONTROL_ERROR, "the window is too large");
}
