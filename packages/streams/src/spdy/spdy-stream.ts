/**
 * One stream of a SPDY connection, as a Node duplex stream: writes wait for the peer's window, received data
 * is buffered until it is read, and each direction ends on its own.
 *
 * Bound: STREAM_WINDOW_BYTES of unread data, plus the rest of the chunk that exceeded it.
 */
import { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";
import { RESET } from "./frame.ts";
import type { SpdyHeaders } from "./header-codec.ts";

/** The receive window: what a peer with flow control may send before any of it is read. */
export const STREAM_WINDOW_BYTES: number = 512 * 1024;
/** The largest data frame, so that streams take turns. */
const FRAME_BYTES_MAX = 64 * 1024;
/** A window update is sent after this much was read. */
const GRANT_BYTES = STREAM_WINDOW_BYTES / 4;

/** The connection, as its streams see it. */
export interface SpdyLink {
  /** `sent` is called when more may follow. */
  sendData(streamId: number, bytes: Buffer, sent: () => void): void;
  sendEnd(streamId: number): void;
  sendReset(streamId: number, status: number): void;
  grant(streamId: number, bytes: number): void;
  /** Pauses the connection until the stream is released: its peer has no flow control. */
  hold(stream: SpdyStream): void;
  letGo(stream: SpdyStream): void;
  forget(stream: SpdyStream): void;
}

/**
 * Created by its connection. Emits `reset` when the peer resets it: received data can still be read, and
 * writes are dropped.
 */
export class SpdyStream extends Duplex {
  readonly id: number;
  /** What the stream was opened with. */
  readonly headers: SpdyHeaders;
  readonly #link: SpdyLink;
  /** The peer's initial window; Infinity if it has no flow control. */
  #window: number;
  #granted = 0;
  #sent = 0;
  #held: { readonly bytes: Buffer; readonly written: () => void } | undefined;
  /** Bytes read but not yet acknowledged in a window update. */
  #unread = 0;
  #isPeerDone = false;
  #isDone = false;
  #isReset = false;

  constructor(link: SpdyLink, id: number, headers: SpdyHeaders, window: number) {
    super({ allowHalfOpen: true });
    this.id = id;
    this.headers = headers;
    this.#link = link;
    this.#window = window;
    // Users add their own error listeners; without any listener an error would end the process.
    guardStream(this).on("error", () => {});
  }

  /** The peer has set its initial window or sent a window update. */
  widen(window: number, granted: number): void {
    this.#window = window;
    this.#granted += granted;
    const held = this.#held;
    this.#held = undefined;
    if (held !== undefined) this.#send(held.bytes, held.written);
  }

  /** Handles a received chunk. */
  receive(piece: Buffer, isLast: boolean): void {
    if (this.#isPeerDone) return;
    if (piece.length > 0) {
      this.#unread += piece.length;
      this.push(piece);
      if (this.readableLength > STREAM_WINDOW_BYTES) this.#link.hold(this);
    }
    if (!isLast) return;
    this.#isPeerDone = true;
    this.push(null);
    if (this.#isDone) this.#link.forget(this);
  }

  /** The peer has reset the stream, or is gone. */
  receiveReset(): void {
    if (this.#isReset) return;
    this.#isReset = true;
    this.#link.forget(this);
    const held = this.#held;
    this.#held = undefined;
    held?.written();
    if (!this.#isPeerDone) {
      this.#isPeerDone = true;
      this.push(null);
    }
    this.emit("reset");
  }

  override _read(): void {
    this.#link.letGo(this);
    // Node asks for more before it has taken out what is being read.
    if (this.#unread >= GRANT_BYTES && !this.#isPeerDone) process.nextTick(this.#grantRead);
  }

  override _write(bytes: Buffer, _encoding: BufferEncoding, written: () => void): void {
    this.#send(bytes, written);
  }

  override _final(done: () => void): void {
    if (!this.#isReset) this.#link.sendEnd(this.id);
    this.#isDone = true;
    if (this.#isPeerDone) this.#link.forget(this);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const isOver = this.#isReset || (this.#isDone && this.#isPeerDone);
    if (!isOver) this.#link.sendReset(this.id, RESET.CANCEL);
    this.#isReset = true;
    this.#isPeerDone = true;
    this.#link.letGo(this);
    this.#link.forget(this);
    done(error);
  }

  readonly #grantRead = (): void => {
    const read = this.#unread - this.readableLength;
    if (read < GRANT_BYTES || this.#isPeerDone) return;
    this.#unread -= read;
    this.#link.grant(this.id, read);
  };

  #send(bytes: Buffer, written: () => void): void {
    if (this.#isReset || bytes.length === 0) {
      written();
      return;
    }
    const room = Math.min(this.#window + this.#granted - this.#sent, FRAME_BYTES_MAX);
    if (room <= 0) {
      this.#held = { bytes, written };
      return;
    }
    const piece = bytes.subarray(0, room);
    const rest = bytes.subarray(room);
    this.#sent += piece.length;
    this.#link.sendData(this.id, piece, rest.length === 0 ? written : () => this.#send(rest, written));
  }
}
