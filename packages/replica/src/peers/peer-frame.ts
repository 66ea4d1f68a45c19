/**
 * Frames on a peer connection: length of the body (4 bytes), kind (1 byte), body. A connection opens with
 * `hello`, which names sender and receiver; the response is `welcome`, or `refuse` with the reason.
 *
 * Bound: FRAME_BYTES_MAX; a peer that announces more is disconnected before anything is buffered.
 */
import { CodedError } from "@quorate/base";
import type { MemberId } from "@quorate/raft";
import { ByteReader } from "../codec/byte-reader.ts";
import { ByteWriter } from "../codec/byte-writer.ts";
import { readStrings, writeStrings } from "../members/member-attributes.ts";
import type { PeerRejection } from "./peer-transport.ts";

/** Members with different protocol versions reject each other. */
export const PEER_PROTOCOL_VERSION = 1;
/** Larger than any batch of messages that raft's limits allow. */
export const FRAME_BYTES_MAX = 64 * 1024 * 1024;
const HEADER_BYTES = 5;

/** The kinds of frames. */
export const FRAME = {
  hello: 1,
  welcome: 2,
  refuse: 3,
  messages: 4,
  snapshotHead: 5,
  snapshotChunk: 6,
  snapshotEnd: 7,
  snapshotDone: 8,
  snapshotFailed: 9,
  /** Instead of a hello: requests the membership. The response is `description`. */
  describe: 10,
  description: 11,
  /** An admin call, its chunks, and its response. */
  controlRequest: 12,
  controlChunk: 13,
  controlResponse: 14,
  /** How many chunks the receiver has, when a connection begins; and how many it has consumed, meanwhile. */
  snapshotResume: 15,
  snapshotAck: 16,
  /** A keep-alive probe. The response is `pong`. */
  ping: 17,
  pong: 18,
} as const;

/** The handshake: sender, receiver and purpose of a connection. */
export interface Hello {
  readonly protocol: number;
  readonly clusterId: bigint;
  readonly from: MemberId;
  readonly to: MemberId;
  /**
   * `control` is an admin client, not a member: its IDs are ignored. `priority` carries messages beside a
   * congested connection, to a member whose `welcome` offers that.
   */
  readonly purpose: "messages" | "snapshot" | "control" | "priority";
  /** The ID of the sender's data directory; 0n if it has none. */
  readonly directoryId: bigint;
  /** The sender's, for a receiver whose membership is behind. Compat: earlier releases send and read none. */
  readonly peerUrls?: readonly string[];
}

const PURPOSES: readonly Hello["purpose"][] = ["messages", "snapshot", "control", "priority"];
const REJECTIONS: readonly PeerRejection[] = [
  "CLUSTER_MISMATCH",
  "MEMBER_MISMATCH",
  "MEMBER_REMOVED",
  "PROTOCOL_MISMATCH",
  "DIRECTORY_REPLACED",
];

/** Bound: the scratch buffer is released after a larger frame. */
const SCRATCH_BYTES = 64 * 1024;
/** Most frames are a few dozen bytes, for which memory of their own costs more than a copy. */
let scratch = new ByteWriter(SCRATCH_BYTES);

/** A whole frame whose body `write` writes. */
export function encodeFrame(kind: number, write?: (writer: ByteWriter) => void): Buffer {
  const w = scratch;
  w.rewind(0);
  w.uint32(0);
  w.byte(kind);
  write?.(w);
  const isLarge = w.length > SCRATCH_BYTES;
  if (isLarge) scratch = new ByteWriter(SCRATCH_BYTES);
  const frame = isLarge ? w.take() : w.takeCopy();
  frame.writeUInt32LE(frame.length - HEADER_BYTES, 0);
  return frame;
}

/** The frame of a hello. */
export function encodeHello(hello: Hello): Buffer {
  return encodeFrame(FRAME.hello, (w) => {
    w.uint32(hello.protocol);
    w.id(hello.clusterId);
    w.id(hello.from);
    w.id(hello.to);
    w.name(PURPOSES, hello.purpose);
    w.id(hello.directoryId);
    if (hello.peerUrls) writeStrings(w, hello.peerUrls);
  });
}

/** Reads a hello; throws MALFORMED_FRAME on anything else. */
export function readHello(r: ByteReader): Hello {
  const [protocol, clusterId, from, to] = [r.uint32(), r.id(), r.id(), r.id()];
  const hello = { protocol, clusterId, from, to, purpose: r.name(PURPOSES), directoryId: r.id() };
  return r.done ? hello : { ...hello, peerUrls: readStrings(r) };
}

const OFFERS_PRIORITY = 1;

/** The frame of a welcome, with what this member offers. Compat: earlier releases send and read no body. */
export function encodeWelcome(): Buffer {
  return encodeFrame(FRAME.welcome, (w) => w.byte(OFFERS_PRIORITY));
}

/** Reads a welcome. */
export function readWelcome(r: ByteReader): { readonly offersPriority: boolean } {
  return { offersPriority: !r.done && (r.byte() & OFFERS_PRIORITY) !== 0 };
}

/** The frame that rejects a connection. */
export function encodeRejection(refusal: PeerRejection, reason: string): Buffer {
  return encodeFrame(FRAME.refuse, (w) => {
    w.name(REJECTIONS, refusal);
    w.text(reason);
  });
}

/** Reads a rejection; throws MALFORMED_FRAME on anything else. */
export function readRejection(r: ByteReader): { readonly refusal: PeerRejection; readonly reason: string } {
  return { refusal: r.name(REJECTIONS), reason: r.text() };
}

/** Cuts a stream of bytes into frames. */
export class FrameParser {
  #chunks: Buffer[] = [];
  #bytes = 0;

  /** Whether a frame has begun and is not complete. */
  get isInFrame(): boolean {
    return this.#bytes > 0;
  }

  /** Calls `frame` for each frame that `chunk` completes. Throws MALFORMED_FRAME on one that is too large. */
  push(chunk: Buffer, frame: (kind: number, body: ByteReader, bodyBytes: Buffer) => void): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    while (this.#bytes >= HEADER_BYTES) {
      const head = this.#front(HEADER_BYTES);
      const length = head.readUInt32LE(0);
      if (length > FRAME_BYTES_MAX) {
        throw new CodedError("MALFORMED_FRAME", `malformed frame: it announces ${length} bytes`);
      }
      if (this.#bytes < HEADER_BYTES + length) return;
      const whole = this.#front(HEADER_BYTES + length);
      const body = whole.subarray(HEADER_BYTES, HEADER_BYTES + length);
      this.#consume(HEADER_BYTES + length);
      frame(whole[4]!, new ByteReader(body), body);
    }
  }

  /** A buffer that starts at the read position and holds at least `bytes`. */
  #front(bytes: number): Buffer {
    const first = this.#chunks[0]!;
    if (first.length >= bytes) return first;
    const joined = Buffer.concat(this.#chunks, this.#bytes);
    this.#chunks = [joined];
    return joined;
  }

  #consume(bytes: number): void {
    const first = this.#chunks[0]!;
    this.#bytes -= bytes;
    if (first.length === bytes) this.#chunks.shift();
    else this.#chunks[0] = first.subarray(bytes);
  }
}
