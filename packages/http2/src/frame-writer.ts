/** The bytes of the frames that a server sends. */
import { BLOCK_BYTES_MAX, giveBlocks, takeBlock, WRITE_BYTES_MAX } from "./block-pool.ts";
import { DEFAULT_FRAME_BYTES_MAX, FLAG, FRAME, FRAME_HEAD_BYTES } from "./frame.ts";

/** A turn that outgrows this gets a large block, so that little is moved. */
const SMALL_TURN_BYTES = 128 * 1024;

function writeLength(out: Buffer, at: number, length: number): void {
  out[at] = length >>> 16;
  out[at + 1] = length >>> 8;
  out[at + 2] = length;
}

/** Outgoing frames, buffered until the end of the event loop turn; in one block where they fit one. */
export class FrameWriter {
  #block: Buffer | undefined;
  #at = 0;
  #full: Buffer[] = [];
  #length = 0;
  /** What the last turn gathered, and the less of the last two: the next one is likely to be alike. */
  #lastLength = 0;
  #expectedLength = 0;
  /** The stream of the last frame where that is DATA that can go on, else 0; and where its payload begins. */
  #openStream = 0;
  #openAt = 0;

  get length(): number {
    return this.#length;
  }

  /** The buffered blocks, in order; return them with `giveBlocks` once they are written. */
  take(): Buffer[] {
    const blocks = this.#full;
    if (this.#block !== undefined) blocks.push(this.#block.subarray(0, this.#at));
    this.#expectedLength = Math.min(this.#lastLength, this.#length);
    this.#lastLength = this.#length;
    this.#block = undefined;
    this.#openStream = 0;
    this.#full = [];
    this.#length = 0;
    return blocks;
  }

  settings(settings: readonly (readonly [name: number, value: number])[]): void {
    this.head(settings.length * 6, FRAME.SETTINGS, 0, 0);
    for (const [name, value] of settings) {
      this.uint16(name);
      this.uint32(value);
    }
  }

  windowUpdate(stream: number, bytes: number): void {
    this.head(4, FRAME.WINDOW_UPDATE, 0, stream);
    this.uint32(bytes);
  }

  ping(payload: Buffer, flags: number): void {
    this.head(8, FRAME.PING, flags, 0);
    this.bytes(payload);
  }

  reset(stream: number, code: number): void {
    this.head(4, FRAME.RST_STREAM, 0, stream);
    this.uint32(code);
  }

  goAway(lastStream: number, code: number, message: string): void {
    const text = Buffer.from(message);
    this.head(8 + text.length, FRAME.GOAWAY, 0, 0);
    this.uint32(lastStream);
    this.uint32(code);
    this.bytes(text);
  }

  /** A header block of any length after `prefix`, which is short. */
  headers(stream: number, prefix: Buffer, block: Buffer, isLast: boolean): void {
    const isWhole = prefix.length + block.length <= DEFAULT_FRAME_BYTES_MAX;
    const first = isWhole ? block : block.subarray(0, DEFAULT_FRAME_BYTES_MAX - prefix.length);
    const flags = (isWhole ? FLAG.END_HEADERS : 0) | (isLast ? FLAG.END_STREAM : 0);
    this.head(prefix.length + first.length, FRAME.HEADERS, flags, stream);
    if (prefix.length > 0) this.bytes(prefix);
    this.bytes(first);
    for (let at = first.length; at < block.length; at += DEFAULT_FRAME_BYTES_MAX) {
      const part = block.subarray(at, at + DEFAULT_FRAME_BYTES_MAX);
      const isEnd = at + part.length === block.length;
      this.head(part.length, FRAME.CONTINUATION, isEnd ? FLAG.END_HEADERS : 0, stream);
      this.bytes(part);
    }
  }

  /** Copies the bytes into a DATA frame: the last one, where that is the stream's and has room for them. */
  data(stream: number, bytes: Uint8Array, flags: number, frameMax: number): void {
    const out = this.#block;
    const end = this.#at + bytes.length;
    const length = end - this.#openAt;
    if (out && stream === this.#openStream && flags === 0 && length <= frameMax && end <= out.length) {
      writeLength(out, this.#openAt - FRAME_HEAD_BYTES, length);
    } else {
      // Head and payload in one block.
      this.#room(FRAME_HEAD_BYTES + bytes.length);
      this.head(bytes.length, FRAME.DATA, flags, stream);
      if (flags === 0) this.#openStream = stream;
      this.#openAt = this.#at;
    }
    this.bytes(bytes);
  }

  head(length: number, type: number, flags: number, stream: number): void {
    this.#openStream = 0;
    const out = this.#room(FRAME_HEAD_BYTES);
    const at = this.#at;
    writeLength(out, at, length);
    out[at + 3] = type;
    out[at + 4] = flags;
    out[at + 5] = stream >>> 24;
    out[at + 6] = stream >>> 16;
    out[at + 7] = stream >>> 8;
    out[at + 8] = stream;
    this.#advance(FRAME_HEAD_BYTES);
  }

  /** Copies the bytes, at most a frame's. */
  bytes(bytes: Uint8Array): void {
    this.#room(bytes.length).set(bytes, this.#at);
    this.#advance(bytes.length);
  }

  uint16(value: number): void {
    this.#room(2).writeUInt16BE(value, this.#at);
    this.#advance(2);
  }

  uint32(value: number): void {
    this.#room(4).writeUInt32BE(value >>> 0, this.#at);
    this.#advance(4);
  }

  #advance(bytes: number): void {
    this.#at += bytes;
    this.#length += bytes;
  }

  /** A block with room for this many bytes more after #at. */
  #room(bytes: number): Buffer {
    const block = this.#block;
    const needed = this.#at + bytes;
    if (block === undefined) {
      this.#block = takeBlock(Math.max(this.#expectedLength, bytes), WRITE_BYTES_MAX);
      this.#at = 0;
    } else if (needed <= block.length) return block;
    else if (needed <= WRITE_BYTES_MAX) {
      const size = needed <= SMALL_TURN_BYTES ? needed : Math.max(needed, BLOCK_BYTES_MAX);
      this.#block = takeBlock(size, WRITE_BYTES_MAX);
      block.copy(this.#block, 0, 0, this.#at);
      giveBlocks([block]);
    } else {
      this.#full.push(block.subarray(0, this.#at));
      this.#block = takeBlock(BLOCK_BYTES_MAX);
      this.#at = 0;
    }
    return this.#block;
  }
}
