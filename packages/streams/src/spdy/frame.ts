/** Frames of SPDY/3.1 as they are on the wire (SPDY draft 3.1, section 2.2). */

/** As the Upgrade header names it. */
export const SPDY_PROTOCOL = "SPDY/3.1";

/** Types of control frames. */
export const FRAME = {
  SYN_STREAM: 1,
  SYN_REPLY: 2,
  RST_STREAM: 3,
  SETTINGS: 4,
  PING: 6,
  GOAWAY: 7,
  HEADERS: 8,
  WINDOW_UPDATE: 9,
} as const;

/** Why a stream is reset. */
export const RESET = { PROTOCOL_ERROR: 1, REFUSED_STREAM: 3, CANCEL: 5 } as const;

/** The last frame of a direction has it. */
export const FLAG_FIN = 1;
/** The SETTINGS parameter for the initial window of a stream. */
export const INITIAL_WINDOW_SIZE = 7;

const VERSION = 3;
const CONTROL_BIT = 0x8000;
/** The length of a frame header. */
export const HEAD_BYTES = 8;
/** What 31 bits can count. */
export const COUNT_MAX = 0x7fff_ffff;

/** A whole control frame: its numbers, each of 32 bits, then `rest`. */
export function controlFrame(type: number, flags: number, numbers: readonly number[], rest?: Buffer): Buffer {
  const length = numbers.length * 4 + (rest?.length ?? 0);
  const frame = Buffer.allocUnsafe(HEAD_BYTES + length);
  frame.writeUInt16BE(CONTROL_BIT | VERSION, 0);
  frame.writeUInt16BE(type, 2);
  frame.writeUInt32BE(((flags << 24) | length) >>> 0, 4);
  let at = HEAD_BYTES;
  for (const number of numbers) at = frame.writeUInt32BE(number >>> 0, at);
  rest?.copy(frame, at);
  return frame;
}

/** The header of a data frame. */
export function dataHead(streamId: number, flags: number, length: number): Buffer {
  const head = Buffer.allocUnsafe(HEAD_BYTES);
  head.writeUInt32BE(streamId, 0);
  head.writeUInt32BE(((flags << 24) | length) >>> 0, 4);
  return head;
}

/** The first eight bytes of a frame. */
export interface FrameHead {
  /** Undefined for data. */
  readonly type: number | undefined;
  readonly streamId: number;
  readonly flags: number;
  readonly length: number;
  readonly version: number;
}

/** `bytes` has at least HEAD_BYTES. */
export function readFrameHead(bytes: Buffer): FrameHead {
  const isControl = (bytes[0]! & 0x80) !== 0;
  return {
    type: isControl ? bytes.readUInt16BE(2) : undefined,
    streamId: isControl ? 0 : bytes.readUInt32BE(0),
    flags: bytes[4]!,
    length: bytes.readUIntBE(5, 3),
    version: isControl ? bytes.readUInt16BE(0) & 0x7fff : VERSION,
  };
}

/** Whether a control frame is of the protocol's version. */
export function isKnownVersion({ version }: FrameHead): boolean {
  return version === VERSION;
}
