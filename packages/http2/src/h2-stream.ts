/** One request and its response on an HTTP/2 connection. */

import type { Socket } from "node:net";
import { H2_ERROR } from "./frame.ts";
import type { ReceiveWindow } from "./receive-window.ts";
import type { SendQueue } from "./send-queue.ts";
import { NO_TRAILERS, type Sender } from "./sender.ts";

/** Receives the events of a stream. */
export interface H2StreamListener {
  /**
   * A chunk of the body, a view of the socket's bytes; `isLast`: the final one. Call `consumed` once it is
   * processed.
   */
  data(chunk: Buffer, isLast: boolean): void;
  /**
   * The stream has closed; `isAborted`: the client reset it or disconnected before the response was complete.
   */
  closed(isAborted: boolean): void;
  /** What was sent has left the queue. */
  drained(): void;
}

/** What a stream needs of its connection. */
interface StreamOwner {
  readonly socket: Socket;
  reset(stream: H2Stream, code: number): void;
  consumed(stream: H2Stream, bytes: number): void;
  goAway(): void;
  destroy(): void;
}

const NOTHING = Buffer.alloc(0);

/** A stream; made by its connection. */
export class H2Stream {
  readonly id: number;
  readonly connection: StreamOwner;
  readonly #sender: Sender<H2Stream>;
  listener: H2StreamListener | undefined;
  /** The send window. */
  sendWindow: number;
  /** The send queue, created when data first has to wait. */
  queue: SendQueue | undefined;
  /** The receive window, created with the first data. */
  received: ReceiveWindow | undefined;
  isRemoteClosed = false;
  isLocalClosed = false;
  /** Closes the stream after the queue: NO_TRAILERS, or a header block. */
  ending: Buffer | undefined;

  constructor(connection: StreamOwner, id: number, sender: Sender<H2Stream>) {
    this.connection = connection;
    this.id = id;
    this.#sender = sender;
    this.sendWindow = sender.streamWindow;
  }

  /** Nothing more is sent or received. */
  get isClosed(): boolean {
    return this.isLocalClosed && this.isRemoteClosed;
  }

  /** Backpressure: the sender should wait for `drained`. */
  get isBlocked(): boolean {
    return this.queue?.isBlocked === true;
  }

  /** Bytes that wait for the client's window or the socket. */
  get queuedBytes(): number {
    return this.queue === undefined ? 0 : this.queue.length;
  }

  /** Sends an informational (1xx) response. */
  inform(block: Buffer): void {
    if (!this.isLocalClosed && !this.ending) this.#sender.headers(this, block, false);
  }

  /** Sends the response headers; `block` is encoded, and is copied. `isWhole`: there is no body. */
  respond(block: Buffer, isWhole = false): void {
    if (!this.isLocalClosed && !this.ending) this.#sender.headers(this, block, isWhole);
  }

  /**
   * Sends a chunk of the response. The stream owns the bytes until it calls `release`, which it does not if
   * they can no longer be sent. False: wait for `drained`.
   */
  send(bytes: Buffer, release?: () => void): boolean {
    if (this.isLocalClosed || this.ending) return true;
    if (bytes.length === 0) return !this.isBlocked;
    return this.#sender.send(this, bytes, release);
  }

  /** Ends the response: with a last part, or with trailers (a header block of its own). */
  end({ bytes, trailers = NO_TRAILERS }: { readonly bytes?: Buffer; readonly trailers?: Buffer } = {}): void {
    if (this.isLocalClosed || this.ending) return;
    this.ending = trailers;
    this.#sender.end(this, bytes ?? NOTHING);
  }

  /** Resets the stream. */
  reset(code: number = H2_ERROR.CANCEL): void {
    this.connection.reset(this, code);
  }

  /** Returns this many processed body bytes to the client's window. */
  consumed(bytes: number): void {
    this.connection.consumed(this, bytes);
  }
}
