/**
 * One end of a SPDY/3.1 connection, client or server, on any two-way stream of bytes.
 *
 * Compat: the SPDY library of kubectl, kubelets and container runtimes has no flow control. So a server
 * announces its windows, a client only in reply, and each respects the peer's if it announces any. A peer
 * without flow control is throttled by pausing the whole connection.
 *
 * Safety: a kubelet closes its socket as soon as it has written a command's status. If any frame reaches it
 * then, its kernel resets the connection and discards the output that is still unsent. So a client sends it
 * no window updates, and no pings while output may be on its way.
 *
 * Bound: STREAMS_MAX at a time, each with its own bound.
 */
import type { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";
import { COUNT_MAX, controlFrame, dataHead, FLAG_FIN, FRAME, INITIAL_WINDOW_SIZE, RESET } from "./frame.ts";
import { type FrameListener, FrameReader } from "./frame-reader.ts";
import { HeaderDecoder, HeaderEncoder, type SpdyHeaders } from "./header-codec.ts";
import { SpdyError } from "./spdy-error.ts";
import { type SpdyLink, SpdyStream, STREAM_WINDOW_BYTES } from "./spdy-stream.ts";

const STREAMS_MAX = 10_000;
/** How long the peer may take to reply to a new stream, as in client-go. */
const REPLY_MS = 30_000;
/** How long the peer may take to close its end after ours. */
const LINGER_MS = 5_000;
/** Session window updates are sent in increments of this size. */
const SESSION_GRANT_BYTES = 0x4000_0000;

/** The role and options of one end. */
export interface SpdyOptions {
  readonly isServer: boolean;
  /** Called with each stream that the peer opens; without it they are rejected. */
  readonly onStream?: (stream: SpdyStream) => void;
  /** The idle timeout: the connection ends after this long without a frame; absent: never. */
  readonly idleTimeoutMs?: number;
  /** The interval of pings while the peer is silent: they stop load balancers from closing the connection. */
  readonly pingEveryMs?: number;
}

interface Opening {
  readonly stream: SpdyStream;
  readonly resolve: (stream: SpdyStream) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

/** Owns its transport: ended with the connection. */
export class SpdyConnection implements SpdyLink, FrameListener {
  /** Resolves when the transport is closed, whoever ended it. */
  readonly closed: Promise<void>;
  readonly #transport: Duplex;
  readonly #options: SpdyOptions;
  readonly #reader = new FrameReader(this);
  readonly #decoder = new HeaderDecoder();
  readonly #encoder = new HeaderEncoder();
  readonly #streams = new Map<number, SpdyStream>();
  readonly #opening = new Map<number, Opening>();
  /** Streams whose receive buffer is over its limit. */
  readonly #full = new Set<SpdyStream>();
  /** Writers that wait for the transport. */
  #waiting: (() => void)[] = [];
  #nextId: number;
  #lastPeerId = 0;
  #peerWindow = Number.POSITIVE_INFINITY;
  #sessionBytes = 0;
  #activeAt = Date.now();
  /** Whether anything has arrived since a ping was last due. */
  #hasHeard = false;
  #hasAnnounced = false;
  #isClosing = false;
  #idleTimer: NodeJS.Timeout | undefined;
  #pingTimer: NodeJS.Timeout | undefined;
  #pingId: number;

  constructor(transport: Duplex, options: SpdyOptions) {
    this.#transport = transport;
    this.#options = options;
    this.#nextId = options.isServer ? 2 : 1;
    this.#pingId = this.#nextId;
    this.closed = new Promise((resolve) => {
      transport.once("close", () => {
        this.#over();
        resolve();
      });
    });
    transport.on("error", (error) => {
      transport.destroy();
      if (!("syscall" in error)) return;
      // Safety: a paused socket reads ahead, and emits none of that after a reset. It may be the exit status.
      for (let rest = transport.read(); rest !== null; rest = transport.read()) this.#read(rest);
    });
    transport.on("end", () => this.close());
    transport.on("drain", this.#drained);
    guardStream(transport).on("data", this.#read);
    if (options.isServer) this.#announceWindows();
    this.#watchIdle();
    if (options.pingEveryMs !== undefined) {
      this.#pingTimer = setInterval(() => this.#ping(), options.pingEveryMs).unref();
    }
  }

  /** Resolves when the peer has accepted the stream; rejects if it resets it or disconnects. */
  open(headers: SpdyHeaders): Promise<SpdyStream> {
    if (this.#isClosing) return Promise.reject(new SpdyError("the connection is closed"));
    const id = this.#nextId;
    this.#nextId += 2;
    const stream = new SpdyStream(this, id, headers, this.#peerWindow);
    this.#streams.set(id, stream);
    const block = this.#encoder.encode(headers);
    this.#send(controlFrame(FRAME.SYN_STREAM, 0, [id, 0], Buffer.concat([Buffer.alloc(2), block])));
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => stream.destroy(new SpdyError("the peer did not reply")), REPLY_MS);
      this.#opening.set(id, { stream, resolve, reject, timer });
      stream.once("close", () => this.#opened(id, new SpdyError("the peer did not reply")));
    });
  }

  /** Resets what is open and ends the connection. What was written before still arrives. */
  close(): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    for (const stream of [...this.#streams.values()]) {
      if (!stream.writableFinished) this.sendReset(stream.id, RESET.CANCEL);
      stream.receiveReset();
    }
    this.#send(controlFrame(FRAME.GOAWAY, 0, [this.#lastPeerId, 0]));
    this.#transport.end();
    this.#transport.resume();
    const timer = setTimeout(() => this.#transport.destroy(), LINGER_MS).unref();
    this.#transport.once("close", () => clearTimeout(timer));
  }

  sendData(streamId: number, bytes: Buffer, sent: () => void): void {
    const transport = this.#transport;
    if (!transport.writable) {
      sent();
      return;
    }
    this.#activeAt = Date.now();
    transport.cork();
    transport.write(dataHead(streamId, 0, bytes.length));
    const isFree = transport.write(bytes);
    transport.uncork();
    if (isFree) sent();
    else this.#waiting.push(sent);
  }

  sendEnd(streamId: number): void {
    this.#send(dataHead(streamId, FLAG_FIN, 0));
  }

  sendReset(streamId: number, status: number): void {
    this.#send(controlFrame(FRAME.RST_STREAM, 0, [streamId, status]));
  }

  grant(streamId: number, bytes: number): void {
    if (this.#hasAnnounced) this.#send(controlFrame(FRAME.WINDOW_UPDATE, 0, [streamId, bytes]));
  }

  hold(stream: SpdyStream): void {
    this.#full.add(stream);
    if (!this.#isClosing) this.#transport.pause();
  }

  letGo(stream: SpdyStream): void {
    if (this.#full.delete(stream) && this.#full.size === 0) this.#transport.resume();
  }

  forget(stream: SpdyStream): void {
    this.#streams.delete(stream.id);
    this.letGo(stream);
  }

  data(streamId: number, piece: Buffer, isLast: boolean): void {
    this.#sessionBytes += piece.length;
    if (this.#sessionBytes >= SESSION_GRANT_BYTES / 2) {
      this.grant(0, this.#sessionBytes);
      this.#sessionBytes = 0;
    }
    // An unknown stream was reset while this frame was in flight.
    this.#streams.get(streamId)?.receive(piece, isLast);
  }

  control(type: number, flags: number, payload: Buffer): void {
    if (type === FRAME.GOAWAY) {
      this.close();
      return;
    }
    const least = type === FRAME.SYN_STREAM ? 10 : 4;
    if (payload.length < least) throw new SpdyError("a control frame is cut off");
    const id = payload.readUInt32BE(0) & COUNT_MAX;
    if (type === FRAME.SYN_STREAM) this.#accept(id, flags, this.#decoder.decode(payload.subarray(10)));
    else if (type === FRAME.SYN_REPLY || type === FRAME.HEADERS) {
      this.#decoder.decode(payload.subarray(4));
      if (type === FRAME.SYN_REPLY) this.#opened(id);
      if ((flags & FLAG_FIN) !== 0) this.#streams.get(id)?.receive(Buffer.alloc(0), true);
    } else if (type === FRAME.RST_STREAM) {
      this.#opened(id, new SpdyError("the peer rejected the stream"));
      this.#streams.get(id)?.receiveReset();
    } else if (type === FRAME.PING) {
      if (id % 2 !== this.#pingId % 2) this.#send(controlFrame(FRAME.PING, 0, [id]));
    } else if (type === FRAME.SETTINGS) this.#readSettings(payload);
    else if (type === FRAME.WINDOW_UPDATE && payload.length >= 8) {
      this.#streams.get(id)?.widen(this.#peerWindow, payload.readUInt32BE(4) & COUNT_MAX);
    }
  }

  readonly #read = (chunk: Buffer): void => {
    this.#activeAt = Date.now();
    this.#hasHeard = true;
    if (this.#isClosing) return;
    try {
      this.#reader.read(chunk);
    } catch (error) {
      if (!(error instanceof SpdyError)) throw error;
      this.#transport.destroy(error);
    }
  };

  readonly #drained = (): void => {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const sent of waiting) sent();
  };

  #accept(id: number, flags: number, headers: SpdyHeaders): void {
    const { onStream } = this.#options;
    const isPeers = id % 2 !== this.#nextId % 2 && id > this.#lastPeerId;
    if (!isPeers || onStream === undefined || this.#streams.size >= STREAMS_MAX) {
      this.sendReset(id, isPeers ? RESET.REFUSED_STREAM : RESET.PROTOCOL_ERROR);
      return;
    }
    this.#lastPeerId = id;
    const stream = new SpdyStream(this, id, headers, this.#peerWindow);
    this.#streams.set(id, stream);
    // Compat: what comes before the reply is discarded by most clients.
    this.#send(controlFrame(FRAME.SYN_REPLY, 0, [id], this.#encoder.encode({})));
    onStream(stream);
    if ((flags & FLAG_FIN) !== 0) stream.receive(Buffer.alloc(0), true);
  }

  #opened(id: number, refusal?: Error): void {
    const opening = this.#opening.get(id);
    if (opening === undefined) return;
    this.#opening.delete(id);
    clearTimeout(opening.timer);
    if (refusal === undefined) opening.resolve(opening.stream);
    else opening.reject(refusal);
  }

  #announceWindows(): void {
    if (this.#hasAnnounced) return;
    this.#hasAnnounced = true;
    this.#send(controlFrame(FRAME.SETTINGS, 0, [1, INITIAL_WINDOW_SIZE, STREAM_WINDOW_BYTES]));
    this.grant(0, SESSION_GRANT_BYTES);
  }

  #readSettings(payload: Buffer): void {
    for (let at = 4; at + 8 <= payload.length; at += 8) {
      if (payload.readUIntBE(at + 1, 3) !== INITIAL_WINDOW_SIZE) continue;
      this.#peerWindow = payload.readUInt32BE(at + 4) & COUNT_MAX;
      this.#announceWindows();
      for (const stream of this.#streams.values()) stream.widen(this.#peerWindow, 0);
    }
  }

  #send(frame: Buffer): void {
    if (!this.#transport.writable) return;
    this.#activeAt = Date.now();
    this.#transport.write(frame);
  }

  #ping(): void {
    const isHeld = this.#full.size > 0;
    const isSilent = !this.#hasHeard && !isHeld;
    this.#hasHeard = isHeld;
    if (!isSilent) return;
    this.#send(controlFrame(FRAME.PING, 0, [this.#pingId]));
    this.#pingId = (this.#pingId + 2) % COUNT_MAX;
  }

  #watchIdle(): void {
    const { idleTimeoutMs } = this.#options;
    if (idleTimeoutMs === undefined) return;
    const left = this.#activeAt + idleTimeoutMs - Date.now();
    if (left <= 0) this.close();
    else this.#idleTimer = setTimeout(() => this.#watchIdle(), left).unref();
  }

  #over(): void {
    this.#isClosing = true;
    clearTimeout(this.#idleTimer);
    clearInterval(this.#pingTimer);
    for (const id of [...this.#opening.keys()]) this.#opened(id, new SpdyError("the connection is closed"));
    for (const stream of [...this.#streams.values()]) stream.receiveReset();
    this.#drained();
  }
}
