/**
 * Parses a connection's bytes into SPDY frames. Data is passed on as it arrives, a frame in several chunks if
 * necessary; control frames are buffered first.
 *
 * Bound: CONTROL_BYTES_MAX of a control frame.
 */
import { FLAG_FIN, type FrameHead, HEAD_BYTES, isKnownVersion, readFrameHead } from "./frame.ts";
import { SpdyError } from "./spdy-error.ts";

const CONTROL_BYTES_MAX = 64 * 1024;
const NOTHING = Buffer.alloc(0);

/** Receives the parsed frames. */
export interface FrameListener {
  control(type: number, flags: number, payload: Buffer): void;
  /** `isLast`: the peer sends no more on this stream. */
  data(streamId: number, piece: Buffer, isLast: boolean): void;
}

/** Reads one direction of one connection. */
export class FrameReader {
  readonly #listener: FrameListener;
  /** The buffered part of a frame header or of a control frame's payload. */
  #begun: Buffer = NOTHING;
  #frame: FrameHead | undefined;
  /** Bytes of the frame that are still to come. */
  #missing = 0;

  constructor(listener: FrameListener) {
    this.#listener = listener;
  }

  /** Throws a SpdyError if the bytes are not SPDY/3.1; nothing can be read after that. */
  read(chunk: Buffer): void {
    let rest = chunk;
    while (rest.length > 0) {
      if (this.#frame === undefined) rest = this.#readHead(rest);
      else if (this.#frame.type === undefined) rest = this.#readData(this.#frame, rest);
      else rest = this.#readControl(this.#frame, rest);
    }
  }

  #readHead(chunk: Buffer): Buffer {
    const wanted = HEAD_BYTES - this.#begun.length;
    const bytes = this.#begun.length === 0 ? chunk : Buffer.concat([this.#begun, chunk.subarray(0, wanted)]);
    if (bytes.length < HEAD_BYTES) {
      this.#begun = Buffer.from(bytes);
      return NOTHING;
    }
    const frame = readFrameHead(bytes);
    if (!isKnownVersion(frame)) throw new SpdyError("the data is not SPDY/3.1");
    if (frame.type !== undefined && frame.length > CONTROL_BYTES_MAX) {
      throw new SpdyError(`a control frame of ${frame.length} bytes is too large`);
    }
    this.#begun = NOTHING;
    this.#missing = frame.length;
    this.#frame = frame;
    if (frame.length === 0) this.#finish(frame, NOTHING);
    return chunk.subarray(wanted);
  }

  #readData(frame: FrameHead, chunk: Buffer): Buffer {
    const piece = chunk.subarray(0, this.#missing);
    this.#missing -= piece.length;
    if (this.#missing === 0) this.#finish(frame, piece);
    else this.#listener.data(frame.streamId, piece, false);
    return chunk.subarray(piece.length);
  }

  #readControl(frame: FrameHead, chunk: Buffer): Buffer {
    const piece = chunk.subarray(0, this.#missing);
    this.#missing -= piece.length;
    const payload = this.#begun.length === 0 ? piece : Buffer.concat([this.#begun, piece]);
    if (this.#missing === 0) {
      this.#begun = NOTHING;
      this.#finish(frame, payload);
    } else this.#begun = Buffer.from(payload);
    return chunk.subarray(piece.length);
  }

  #finish({ type, streamId, flags }: FrameHead, payload: Buffer): void {
    this.#frame = undefined;
    if (type === undefined) this.#listener.data(streamId, payload, (flags & FLAG_FIN) !== 0);
    else this.#listener.control(type, flags, payload);
  }
}
