/**
 * Sits between a client's connection and the WebSocket library, which buffers each message whole: long frames
 * are split, and every chunk or fragment is passed on as its own message. Only frame headers are rewritten
 * (RFC 6455, section 5.2); the library unmasks, and rejects protocol violations.
 *
 *   a frame of 300 KiB  ->  messages of 128, 128 and 44 KiB; `takeEnd` says false, false, true
 */
import { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";

/** Bound: of a piece. A multiple of the mask's length, so that one mask fits all pieces of a frame. */
export const PIECE_BYTES_MAX = 128 * 1024;

const FINAL = 0x80;
const RESERVED = 0x70;
const OPCODE = 0x0f;
const CONTINUATION = 0;
const BINARY = 2;
const MASKED = 0x80;
const LENGTH = 0x7f;
const LENGTH_IN_16_BITS = 126;
const LENGTH_IN_64_BITS = 127;
const MASK_BYTES = 4;
const LONG_HEAD_BYTES = 10;

/** Owns the connection. What is written goes to it as it is. */
export class MessageCutter extends Duplex {
  readonly #socket: Duplex;
  /** Of the frame that is being read. */
  readonly #head = Buffer.alloc(LONG_HEAD_BYTES + MASK_BYTES);
  #headBytes = 0;
  #pieceBytesLeft = 0;
  /** After the present piece. */
  #frameBytesLeft = 0;
  #isInMessage = false;
  /** One entry for each chunk that was passed on and not yet queried. */
  readonly #ends: boolean[] = [];

  /** `early` is what was read from the connection before. */
  constructor(socket: Duplex, early: Buffer) {
    super();
    this.#socket = socket;
    this.#cut(early);
    guardStream(socket).on("data", (bytes: Buffer) => this.#cut(bytes));
    socket.on("end", () => this.push(null));
    socket.on("error", () => this.destroy());
    socket.on("close", () => {
      // What came before an orderly end is still read.
      if (!socket.readableEnded) this.destroy();
    });
  }

  /** Whether the next chunk is the last of the client's message. Call it once per chunk. */
  takeEnd(): boolean {
    return this.#ends.shift() ?? true;
  }

  override _read(): void {
    this.#socket.resume();
  }

  override _writev(writes: { chunk: Buffer }[], written: (error?: Error | null) => void): void {
    const last = writes.at(-1);
    this.#socket.cork();
    for (const write of writes) this.#socket.write(write.chunk, write === last ? written : undefined);
    this.#socket.uncork();
  }

  override _final(done: () => void): void {
    this.#socket.end(done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy();
    done(error);
  }

  #cut(bytes: Buffer): void {
    let at = 0;
    while (at < bytes.length) {
      if (this.#pieceBytesLeft === 0) {
        this.#head[this.#headBytes++] = bytes[at++]!;
        if (this.#headBytes >= 2 && this.#headBytes === headBytesOf(this.#head)) this.#beginFrame();
        continue;
      }
      const part = bytes.subarray(at, at + this.#pieceBytesLeft);
      at += part.length;
      this.#pieceBytesLeft -= part.length;
      this.#pass(part);
      if (this.#pieceBytesLeft === 0 && this.#frameBytesLeft > 0) this.#beginPiece(BINARY);
    }
  }

  #beginFrame(): void {
    const head = this.#head.subarray(0, this.#headBytes);
    this.#headBytes = 0;
    const opcode = head[0]! & OPCODE;
    if (opcode > BINARY) {
      this.#pieceBytesLeft = payloadBytesOf(head);
      this.#pass(Buffer.from(head));
      return;
    }
    const isInOrder = (opcode === CONTINUATION) === this.#isInMessage;
    this.#isInMessage = (head[0]! & FINAL) === 0;
    this.#frameBytesLeft = payloadBytesOf(head);
    // To the library no message is ever open, so it rejects any continuation.
    this.#beginPiece(isInOrder ? BINARY : CONTINUATION);
  }

  #beginPiece(opcode: number): void {
    this.#pieceBytesLeft = Math.min(this.#frameBytesLeft, PIECE_BYTES_MAX);
    this.#frameBytesLeft -= this.#pieceBytesLeft;
    this.#ends.push(this.#frameBytesLeft === 0 && !this.#isInMessage);
    this.#pass(pieceHead(this.#head, opcode, this.#pieceBytesLeft));
  }

  #pass(bytes: Buffer): void {
    if (!this.push(bytes)) this.#socket.pause();
  }
}

function maskStartOf(head: Buffer): number {
  const length = head[1]! & LENGTH;
  return length === LENGTH_IN_64_BITS ? LONG_HEAD_BYTES : length === LENGTH_IN_16_BITS ? 4 : 2;
}

function headBytesOf(head: Buffer): number {
  return maskStartOf(head) + (head[1]! & MASKED ? MASK_BYTES : 0);
}

function payloadBytesOf(head: Buffer): number {
  const length = head[1]! & LENGTH;
  if (length === LENGTH_IN_64_BITS) return Number(head.readBigUInt64BE(2));
  return length === LENGTH_IN_16_BITS ? head.readUInt16BE(2) : length;
}

/** The head of a whole message of this many bytes, with the mask and the reserved bits of a frame's. */
function pieceHead(frameHead: Buffer, opcode: number, bytes: number): Buffer {
  const mask = frameHead.subarray(maskStartOf(frameHead), headBytesOf(frameHead));
  const head = Buffer.allocUnsafe(LONG_HEAD_BYTES + mask.length);
  head[0] = FINAL | (frameHead[0]! & RESERVED) | opcode;
  head[1] = (frameHead[1]! & MASKED) | LENGTH_IN_64_BITS;
  head.writeBigUInt64BE(BigInt(bytes), 2);
  mask.copy(head, LONG_HEAD_BYTES);
  return head;
}
