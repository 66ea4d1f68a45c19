/**
 * The receiving end of a resumable snapshot transfer: chunks arrive in order, each with a checksum, and are
 * acknowledged once consumed, so that the sender resumes from there on a new connection.
 *
 * Bound: QUEUE_BYTES_MAX of unconsumed chunks; beyond that the socket is paused.
 */
import type { Socket } from "node:net";
import { crc32 } from "node:zlib";
import { type Clock, CodedError, messageOf, type Timer } from "@quorate/base";
import type { MemberId } from "@quorate/raft";
import type { ByteReader } from "../codec/byte-reader.ts";
import { encodeFrame, FRAME } from "../peers/peer-frame.ts";
import type { SnapshotHead } from "../peers/peer-transport.ts";

const QUEUE_BYTES_MAX = 4 * 1024 * 1024;
/** Chunks consumed between two acknowledgements, or bytes: a few large chunks fill the sender's window. */
const ACK_EVERY = { chunks: 8, bytes: 2 * 1024 * 1024 } as const;
/** The interval of keep-alives to the sender. */
const ALIVE_MS = 5000;
/** How long an interrupted or finished transfer is kept for its sender to reconnect. */
export const RESUME_MS = 15_000;

/** The error of a failed transfer. */
export function snapshotBroken(reason: string): CodedError<"SNAPSHOT_BROKEN"> {
  return new CodedError("SNAPSHOT_BROKEN", `the transfer of a snapshot broke: ${reason}`);
}

/** One transfer, whatever connection carries it at the moment. */
export class IncomingSnapshot implements AsyncIterable<Uint8Array> {
  readonly from: MemberId;
  readonly head: SnapshotHead;
  readonly #clock: Clock;
  readonly #gone: () => void;
  #socket: Socket | undefined;
  #queue: Buffer[] = [];
  #queuedBytes = 0;
  /** Chunks received, and chunks consumed. */
  #received = 0;
  #taken = 0;
  #crc = 0;
  #ended = false;
  #error: Error | undefined;
  #wake: (() => void) | undefined;
  /** The last frame: how it ended. */
  #outcome: Buffer | undefined;
  #patience: Timer | undefined;
  #alive: Timer | undefined;

  /** `gone` is called when the transfer can be forgotten. */
  constructor(from: MemberId, head: SnapshotHead, clock: Clock, gone: () => void) {
    this.from = from;
    this.head = head;
    this.#clock = clock;
    this.#gone = gone;
  }

  get isFinished(): boolean {
    return this.#outcome !== undefined;
  }

  /**
   * Continues the transfer on a new connection. Chunks that were received but not consumed are sent again.
   */
  attach(socket: Socket): void {
    this.#socket?.destroy();
    this.#socket = socket;
    this.#patience?.cancel();
    if (this.#outcome) {
      socket.end(this.#outcome);
      return;
    }
    this.#tell(FRAME.snapshotResume, this.#received);
    if (this.#queuedBytes > QUEUE_BYTES_MAX) socket.pause();
    this.#sayAlive();
  }

  /** The connection is gone: its sender may come back for a while. */
  detach(socket: Socket): void {
    if (this.#socket !== socket) return;
    this.#socket = undefined;
    this.#alive?.cancel();
    this.#patience = this.#clock.setTimer(RESUME_MS, () => {
      this.fail(snapshotBroken("the connection of the sender was closed"));
      this.#gone();
    });
  }

  /** A chunk frame: checksum, then data. Throws SNAPSHOT_BROKEN if they do not match. */
  chunk(body: ByteReader): void {
    const crc = body.uint32();
    const data = Buffer.from(body.bytes());
    if (crc32(data) !== crc) throw snapshotBroken("a chunk does not match its checksum");
    this.#received++;
    this.#crc = crc32(data, this.#crc);
    this.#queue.push(data);
    this.#queuedBytes += data.length;
    if (this.#queuedBytes > QUEUE_BYTES_MAX) this.#socket?.pause();
    this.#wake?.();
  }

  /** The sender has no more. Throws SNAPSHOT_BROKEN if chunks are missing. */
  end(body: ByteReader): void {
    const [count, crc] = [body.uint32(), body.uint32()];
    if (count !== this.#received || crc !== this.#crc) throw snapshotBroken("chunks are missing");
    this.#ended = true;
    this.#wake?.();
  }

  /** Fails the transfer and notifies the consumer. */
  fail(error: Error): void {
    if (this.#ended) return;
    this.#error ??= error;
    this.#wake?.();
  }

  /** The state is durable, or was rejected: the sender is notified now, or when it reconnects. */
  finish(error: unknown): void {
    this.#outcome =
      error === undefined
        ? encodeFrame(FRAME.snapshotDone)
        : encodeFrame(FRAME.snapshotFailed, (w) => w.text(messageOf(error)));
    this.#alive?.cancel();
    this.#socket?.resume();
    this.#socket?.end(this.#outcome);
    this.#patience?.cancel();
    this.#patience = this.#clock.setTimer(RESUME_MS, this.#gone);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    for (let bytes = 0; ; ) {
      const next = this.#queue.shift();
      if (next) {
        this.#queuedBytes -= next.length;
        if (this.#queuedBytes < QUEUE_BYTES_MAX / 2) this.#socket?.resume();
        bytes += next.length;
        yield next;
        if (++this.#taken % ACK_EVERY.chunks > 0 && bytes < ACK_EVERY.bytes) continue;
        bytes = 0;
        this.#tell(FRAME.snapshotAck, this.#taken);
      } else if (this.#error) throw this.#error;
      else if (this.#ended) return;
      else {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
        this.#wake = undefined;
      }
    }
  }

  #tell(kind: number, count: number): void {
    this.#socket?.write(encodeFrame(kind, (w) => w.uint32(count)));
  }

  #sayAlive(): void {
    this.#alive?.cancel();
    this.#alive = this.#clock.setTimer(ALIVE_MS, () => {
      this.#tell(FRAME.snapshotAck, this.#taken);
      if (!this.#outcome) this.#sayAlive();
    });
  }
}
