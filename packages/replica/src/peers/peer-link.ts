/**
 * The outgoing message connection to one peer. It is kept open, and reconnects with backoff and jitter when
 * it breaks or the peer goes silent. While it is down messages are dropped, which Raft tolerates.
 *
 * Bound: bytes queued in the socket; beyond `BACKLOG_BYTES_MAX` messages are dropped.
 */
import type { Socket } from "node:net";
import type { Clock, Random, Timer } from "@quorate/base";
import { messageOf } from "@quorate/base";
import type { ByteReader } from "../codec/byte-reader.ts";
import { ConnectDeadline } from "./connect-deadline.ts";
import type { HostNetwork } from "./host-network.ts";
import { writePeerMessages } from "./peer-codec.ts";
import {
  encodeFrame,
  encodeHello,
  FRAME,
  FrameParser,
  type Hello,
  readRejection,
  readWelcome,
} from "./peer-frame.ts";
import { PeerKeepAlive } from "./peer-keep-alive.ts";
import { connectPeer, type PeerTls, parsePeerUrl } from "./peer-socket.ts";
import type { PeerMessage, PeerRejection } from "./peer-transport.ts";

const BACKLOG_BYTES_MAX = 64 * 1024 * 1024;
const BACK_OFF_MIN_MS = 20;
const BACK_OFF_MAX_MS = 1000;
/** A connection attempt this old is restarted when the peer proves reachable. */
const OLD_ATTEMPT_MS = 100;
/** A connection is congested where a ping takes so much longer than its handshake's round trip, */
const QUEUED_MS = 50;
/** with this many bytes sent since the ping before: with fewer, it is the peer that is slow. */
const QUEUED_BYTES = 64 * 1024;
/** A frame of this size is followed by a ping at once, and not only with the next beat. */
const PING_BEHIND_BYTES = 512 * 1024;
/**
 * A connection counts as congested for this long after a late ping, since the next one has yet to show it.
 */
const CONGESTED_MS = 2000;

/** Connection settings and callbacks. */
export interface PeerLinkOptions {
  /** Called for each attempt, like `tls`. */
  readonly hello: () => Hello;
  readonly tls: () => PeerTls | undefined;
  readonly network: HostNetwork;
  readonly clock: Clock;
  readonly random: Random;
  /** The idle timeout, after which it reconnects. */
  readonly silenceMs: number;
  /** This many bytes of messages were handed to the connection. */
  readonly sent: (bytes: number) => void;
  /** Reports a ping's round-trip time. */
  readonly roundTrip: (ms: number) => void;
  /** An established connection broke. */
  readonly lost: () => void;
  readonly refused: (refusal: PeerRejection, reason: string) => void;
  /** For the log: why the peer can't be reached, once per change of reason. */
  readonly note: (reason: string) => void;
}

/** A frame takes further messages up to this size, far below what the other side accepts. */
const FRAME_BYTES = 4 * 1024 * 1024;

function roughBytes(one: PeerMessage): number {
  if (one.kind === "propose") return one.data.length;
  if (one.kind !== "raft") return 100;
  let bytes = 100;
  for (const entry of one.message.entries ?? []) bytes += 30 + entry.data.length;
  return bytes;
}

/** The messages in groups, none of them too large for a frame. */
function inFrames(messages: readonly PeerMessage[]): readonly (readonly PeerMessage[])[] {
  const frames: PeerMessage[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const one of messages) {
    const size = roughBytes(one);
    if (bytes + size > FRAME_BYTES) {
      frames.push([]);
      bytes = 0;
    }
    bytes += size;
    frames.at(-1)!.push(one);
  }
  return frames;
}

/** One peer's outgoing connection. */
export class PeerLink {
  readonly #options: PeerLinkOptions;
  #urls: readonly string[];
  #nextUrl = 0;
  #url: string | undefined;
  #socket: Socket | undefined;
  /** Closed by `wake`, so its end says nothing about the peer. */
  #abandoned: Socket | undefined;
  #connected = false;
  #keepAlive: PeerKeepAlive | undefined;
  #attemptedAt = 0;
  #helloAt = 0;
  #backOffMs = BACK_OFF_MIN_MS;
  #retry: Timer | undefined;
  #closed = false;
  #pingId = 0;
  /** The ping that is timed, and whether much was sent ahead of it. */
  #timed: { readonly pingId: number; readonly at: number; readonly isBehindMuch: boolean } | undefined;
  #bytesSinceTimed = 0;
  #handshakeMs = 0;
  #congestedUntil = 0;
  #offersPriority = false;
  #lastReason = "";

  constructor(urls: readonly string[], options: PeerLinkOptions) {
    this.#urls = urls;
    this.#options = options;
    this.#connect();
  }

  get connected(): boolean {
    return this.#connected;
  }

  /** Whether the peer accepts a second connection for messages that must not wait. */
  get offersPriority(): boolean {
    return this.#connected && this.#offersPriority;
  }

  /** Whether messages wait behind large ones. The queue may be in the kernel or further on, so pings tell. */
  get isCongested(): boolean {
    if (!this.#timed?.isBehindMuch && this.#congestedUntil === 0) return false;
    const now = this.#options.clock.now();
    this.#judgePing(now);
    if (now >= this.#congestedUntil) this.#congestedUntil = 0;
    return this.#congestedUntil > 0;
  }

  /** The URL of the last attempt. */
  get url(): string | undefined {
    return this.#url;
  }

  /** A connection to one of the new URLs is kept. */
  setUrls(urls: readonly string[]): void {
    if (urls.join() === this.#urls.join()) return;
    this.#urls = urls;
    this.#nextUrl = 0;
    if (!this.#connected) this.wake();
    else if (!urls.includes(this.#url!)) this.#socket?.destroy();
  }

  /**
   * The peer is known to be up: reconnect now, without waiting for the backoff or for an unresponsive attempt
   * or connection to time out.
   */
  wake(): void {
    if (this.#closed) return;
    this.#backOffMs = BACK_OFF_MIN_MS;
    if (this.#retry) {
      this.#retry.cancel();
      this.#connect();
      return;
    }
    const isOld = this.#options.clock.now() - this.#attemptedAt >= OLD_ATTEMPT_MS;
    const isInVain = this.#connected ? this.#keepAlive?.isDoubtful : this.#socket?.connecting && isOld;
    if (!isInVain) return;
    this.#abandoned = this.#socket;
    this.#socket?.destroy();
  }

  /** False if the messages were dropped. */
  send(messages: readonly PeerMessage[]): boolean {
    const socket = this.#socket;
    if (!this.#connected || !socket || socket.writableLength > BACKLOG_BYTES_MAX) return false;
    for (const part of inFrames(messages)) {
      const frame = encodeFrame(FRAME.messages, (w) => writePeerMessages(w, part));
      socket.write(frame);
      this.#bytesSinceTimed += frame.length;
      this.#options.sent(frame.length);
      if (frame.length >= PING_BEHIND_BYTES && !this.#timed) this.#ping(socket);
    }
    return true;
  }

  close(): void {
    this.#closed = true;
    this.#retry?.cancel();
    this.#keepAlive?.stop();
    this.#connected = false;
    // The last message (a leadership transfer) should still arrive.
    this.#socket?.end();
    this.#socket?.unref();
    this.#socket = undefined;
  }

  #connect(): void {
    this.#retry = undefined;
    const url = this.#urls[this.#nextUrl++ % Math.max(1, this.#urls.length)];
    this.#url = url;
    if (url === undefined) return;
    const { clock, network, silenceMs } = this.#options;
    let socket: Socket;
    const deadline = new ConnectDeadline({ clock, url, silenceMs, socket: () => socket });
    try {
      const address = parsePeerUrl(url);
      socket = connectPeer(
        address,
        this.#options.tls(),
        () => {
          this.#helloAt = clock.now();
          socket.write(encodeHello(this.#options.hello()));
        },
        { ...network, lookup: deadline.timed(network.lookup) },
      );
    } catch (error) {
      deadline.cancel();
      this.#note(messageOf(error));
      this.#retryLater();
      return;
    }
    this.#socket = socket;
    this.#attemptedAt = clock.now();
    const parser = new FrameParser();
    socket.on("data", (chunk: Buffer) => {
      try {
        parser.push(chunk, (kind, body) => {
          if (kind === FRAME.welcome) {
            deadline.cancel();
            this.#offersPriority = readWelcome(body).offersPriority;
            this.#welcomed(socket);
          } else if (kind === FRAME.pong) this.#handlePong(body);
          else if (kind === FRAME.refuse) {
            const { refusal, reason } = readRejection(body);
            this.#note(reason);
            this.#options.refused(refusal, reason);
          }
        });
      } catch (error) {
        socket.destroy(error as Error);
      }
    });
    socket.on("error", (error) => this.#note(messageOf(error)));
    socket.on("close", () => {
      deadline.cancel();
      this.#ended(socket);
    });
  }

  #welcomed(socket: Socket): void {
    if (this.#socket !== socket || this.#connected) return;
    this.#connected = true;
    this.#backOffMs = BACK_OFF_MIN_MS;
    this.#lastReason = "";
    const { clock, silenceMs } = this.#options;
    this.#handshakeMs = clock.now() - this.#helloAt;
    this.#timed = undefined;
    this.#keepAlive = new PeerKeepAlive({
      clock,
      silenceMs,
      roundTripMs: this.#handshakeMs,
      ask: () => this.#ping(socket),
      silent: () => socket.destroy(new Error(`it has not responded for ${silenceMs / 1000} s`)),
    });
  }

  #ping(socket: Socket): void {
    const pingId = ++this.#pingId;
    // One at a time is timed, to its own response: a round trip may be longer than a beat.
    if (!this.#timed) {
      const isBehindMuch = this.#bytesSinceTimed >= QUEUED_BYTES;
      this.#timed = { pingId, at: this.#options.clock.now(), isBehindMuch };
      this.#bytesSinceTimed = 0;
    }
    socket.write(encodeFrame(FRAME.ping, (w) => w.uint32(pingId)));
  }

  /** Unsolicited pongs only show liveness; they give no round-trip time. */
  #handlePong(body: ByteReader): void {
    this.#keepAlive?.responded();
    if (body.done || body.uint32() !== this.#timed?.pingId) return;
    const now = this.#options.clock.now();
    this.#options.roundTrip(now - this.#timed.at);
    this.#judgePing(now);
    this.#timed = undefined;
  }

  #judgePing(now: number): void {
    const timed = this.#timed;
    if (timed?.isBehindMuch && now - timed.at > this.#handshakeMs + QUEUED_MS)
      this.#congestedUntil = now + CONGESTED_MS;
  }

  #ended(socket: Socket): void {
    if (this.#socket !== socket || this.#closed) return;
    const wasConnected = this.#connected;
    this.#socket = undefined;
    this.#connected = false;
    this.#keepAlive?.stop();
    this.#keepAlive = undefined;
    this.#retryLater();
    if (wasConnected) this.#options.lost();
    else if (this.#lastReason === "" && socket !== this.#abandoned) {
      this.#note(
        "it closed the connection before the handshake was done: does it trust this member's certificate?",
      );
    }
  }

  #retryLater(): void {
    if (this.#closed) return;
    const { clock, random } = this.#options;
    const delayMs = this.#backOffMs * (0.5 + random.next());
    this.#backOffMs = Math.min(BACK_OFF_MAX_MS, this.#backOffMs * 2);
    // Counted from the attempt's start: one that timed out has already been a pause.
    const leftMs = delayMs - (clock.now() - this.#attemptedAt);
    this.#retry = clock.setTimer(Math.max(BACK_OFF_MIN_MS, leftMs), () => this.#connect());
  }

  #note(reason: string): void {
    if (reason === this.#lastReason) return;
    this.#lastReason = reason;
    this.#options.note(reason);
  }
}
