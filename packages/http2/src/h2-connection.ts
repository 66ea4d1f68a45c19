/**
 * The server side of one HTTP/2 connection (RFC 9113), without push and priorities. It replaces node:http2
 * because it is on the path of every request: a stream there costs several times as much as handling the
 * request. The frames of an event loop turn are sent in one write.
 *
 * Bound: flow-control windows, header size, concurrent streams, the rate of control frames, and the bytes
 * queued for a client that does not read.
 */

import type { Socket } from "node:net";
import { guardStream, PassingMap } from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import { FloodGuard, type FloodLimit } from "./flood-guard.ts";
import {
  ConnectionError,
  DEFAULT_FRAME_BYTES_MAX,
  DEFAULT_WINDOW,
  FLAG,
  FRAME,
  H2_ERROR,
  SETTING,
  WINDOW_MAX,
} from "./frame.ts";
import { FrameParser, type FrameSink } from "./frame-parser.ts";
import { H2Stream } from "./h2-stream.ts";
import { HeaderBlock } from "./header-block.ts";
import { CompressionError, type HeaderField, HpackDecoder } from "./hpack-decoder.ts";
import { KeepAlive, type KeepAliveOptions, type WatchedConnection } from "./keep-alive.ts";
import { Outbox } from "./outbox.ts";
import { PingAcks } from "./ping-acks.ts";
import { ReceiveWindow } from "./receive-window.ts";
import { endAfterReading } from "./request/lingering-close.ts";
import { Sender } from "./sender.ts";
import { UnfinishedRequests } from "./unfinished-requests.ts";
import { UNREAD_BYTES_MIN, WindowUpdatePacer } from "./window-update-pacer.ts";

/** The request handler and the limits of a connection. */
export interface H2ConnectionOptions extends KeepAliveOptions {
  /** Called with a request's headers; the body goes to the stream's listener, which it must set. */
  readonly request: (stream: H2Stream, fields: readonly HeaderField[]) => void;
  readonly closed: (connection: H2Connection) => void;
  readonly concurrentStreamsMax: number;
  /** The receive windows of a stream and of the connection. */
  readonly streamWindowBytes: number;
  readonly connectionWindowBytes: number;
  /** Bound: names and values of a request's headers, plus 32 bytes each; above it the response is 431. */
  readonly headerBytesMax: number;
  /** Bound: response bytes queued for the client on all streams; above it new streams are rejected. */
  readonly queuedBytesMax: number;
  /** Bound: a lower limit for the bytes on streams that the client has stopped reading. */
  readonly unreadBytesMax?: number;
  /** Bound: streams that the client resets; beyond it the connection is read more slowly. */
  readonly resets: FloodLimit;
}
/** Bound: frames that cost the client nothing. */
const CONTROL_FRAMES: FloodLimit = { burst: 20_000, rate: 2_000 };
/** Compat: grpc-go sends a BDP ping for each response; that rate is not a flood. */
const FREE_PINGS = 4;
/** How long a client has to read the GOAWAY. */
const LINGER_MS = 1_000;
/** Connection window updates are sent in increments of this size. */
const RETURN_BYTES = 32 * 1024;
/** The stream limit that means unlimited; it is not announced. */
const STREAMS_UNBOUND = 2 ** 31 - 1;
const NOTHING = Buffer.alloc(0);
const HEADERS_TOO_LARGE = new HeaderBlock().begin(431).copy();

/** One connection. */
export class H2Connection implements FrameSink, WatchedConnection {
  readonly socket: Socket;
  readonly #options: H2ConnectionOptions;
  readonly #parser: FrameParser;
  readonly #decoder: HpackDecoder;
  readonly #silence: KeepAlive;
  readonly #control = new FloodGuard(CONTROL_FRAMES);
  /** Pings that have come at once. */
  #pings = 0;
  readonly #resets: FloodGuard;
  readonly #out: Outbox;
  readonly #pingAcks: PingAcks;
  readonly #sender: Sender<H2Stream>;
  readonly #window: ReceiveWindow;
  readonly #streams = new PassingMap<H2Stream>();
  readonly #unfinished: UnfinishedRequests;
  /** Made once the client is behind with a response. */
  #pacer: WindowUpdatePacer | undefined;
  /** The last stream that the client has begun. */
  #lastStream = 0;
  /** The last stream that was processed. */
  #lastTaken = 0;
  #isClosed = false;
  /** An error has ended the connection: further input is not processed. */
  #isBroken = false;
  #isGoingAway = false;
  #end: NodeJS.Timeout | undefined;

  constructor(socket: Socket, options: H2ConnectionOptions) {
    this.socket = socket;
    this.#options = options;
    this.#parser = new FrameParser(this, options.headerBytesMax);
    this.#decoder = new HpackDecoder(options.headerBytesMax);
    this.#resets = new FloodGuard(options.resets);
    this.#window = new ReceiveWindow(options.connectionWindowBytes, RETURN_BYTES);
    this.#out = new Outbox(socket, () => this.#sender.drainAll());
    this.#pingAcks = new PingAcks(this.#out);
    this.#sender = new Sender(this.#out, (stream) => this.#responded(stream));
    this.#unfinished = new UnfinishedRequests(
      (id, code) => this.#writeReset(id, code),
      () => this.#endIfIdle(),
    );
    this.#greet();
    guardStream(socket).on("data", (chunk: Buffer) => this.#received(chunk));
    socket.on("end", () => socket.end());
    socket.on("close", () => this.#ended());
    socket.on("error", () => socket.destroy());
    this.#silence = new KeepAlive(this, options);
  }

  readonly #isIdle = (): boolean => this.#streams.size === 0 && this.socket.writableLength === 0;

  get streamCount(): number {
    return this.#streams.size;
  }

  /** Response bytes queued for the client, excluding the socket's buffer. */
  get queuedBytes(): number {
    return this.#sender.queuedBytes;
  }

  /** Graceful shutdown: accepts no more requests and closes after the last response. */
  goAway(): void {
    if (this.#isGoingAway || this.#isClosed || this.#isBroken) return;
    this.#isGoingAway = true;
    this.#writeGoAway(H2_ERROR.NO_ERROR, "");
    this.#endIfIdle();
  }

  destroy(): void {
    this.socket.destroy();
  }

  sendPing(): void {
    this.#out.frames.ping(Buffer.alloc(8), 0);
    this.#out.flushSoon();
  }

  settings(payload: Buffer, isAck: boolean): void {
    if (isAck) return;
    this.#countControl();
    for (let at = 0; at + 6 <= payload.length; at += 6) {
      this.#applySetting(payload.readUInt16BE(at), payload.readUInt32BE(at + 2));
    }
    this.#out.frames.head(0, FRAME.SETTINGS, FLAG.ACK, 0);
    this.#out.flushSoon();
    this.#sender.drainAll();
  }

  ping(payload: Buffer, isAck: boolean): void {
    if (isAck) return;
    if (++this.#pings > FREE_PINGS) this.#countControl();
    this.#pingAcks.acknowledge(payload, this.#sender.queuedBytes > 0);
  }

  windowUpdate(id: number, increment: number): void {
    if (this.#sender.queuedBytes > 0) this.#pingAcks.release();
    if (id === 0) {
      if (increment === 0) throw new ConnectionError(H2_ERROR.PROTOCOL_ERROR, "WINDOW_UPDATE of 0 bytes");
      this.#sender.widen(increment);
      return;
    }
    const stream = this.#streams.get(id) ?? this.#unfinished.find(id);
    if (!stream) {
      this.#checkBegun(id);
      return;
    }
    this.#pace(increment, this.#sender.streamWindow - stream.sendWindow);
    stream.sendWindow += increment;
    if (increment === 0) this.#refuse(stream, H2_ERROR.PROTOCOL_ERROR);
    else if (stream.sendWindow > WINDOW_MAX) this.#refuse(stream, H2_ERROR.FLOW_CONTROL_ERROR);
    else if (!stream.isLocalClosed) this.#sender.drain(stream);
  }

  resetStream(id: number): void {
    this.#checkBegun(id);
    this.#unfinished.ended(id);
    const stream = this.#streams.get(id);
    if (!stream) return;
    this.#resets.take();
    this.#drop(stream, true);
  }

  headers(id: number, block: Buffer, isLast: boolean, isMalformed: boolean): void {
    this.#pacer?.requested();
    // Also for a rejected stream: the HPACK table must stay in sync.
    const fields = this.#decode(block);
    const isBad = isMalformed || this.#decoder.fault === "malformed";
    if (id <= this.#lastStream || id % 2 === 0) this.#trailers(id, fields, isLast, isBad);
    else this.#begin(id, fields, isLast, isBad);
  }

  data(id: number, chunk: Buffer, paddingBytes: number, isLast: boolean): void {
    this.#pacer?.requested();
    const bytes = chunk.length + paddingBytes;
    if (!this.#window.take(bytes)) {
      throw new ConnectionError(H2_ERROR.FLOW_CONTROL_ERROR, "more was sent than the window allows");
    }
    if (bytes === 0 && !isLast) this.#countControl();
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.isRemoteClosed) {
      this.#strayData(id, bytes, isLast);
      return;
    }
    if (!this.#windowOf(stream).take(bytes)) {
      this.reset(stream, H2_ERROR.FLOW_CONTROL_ERROR);
      return;
    }
    if (paddingBytes > 0) this.consumed(stream, paddingBytes);
    this.#deliver(stream, chunk, isLast);
  }

  /** Called by the frame parser for a frame that is ignored. */
  other(): void {
    this.#countControl();
  }

  /** Called by the frame parser for a stream error. */
  badFrame(id: number): void {
    this.#countControl();
    const stream = this.#streams.get(id);
    if (!stream) throw new ConnectionError(H2_ERROR.PROTOCOL_ERROR, "a priority depends on itself");
    this.reset(stream, H2_ERROR.PROTOCOL_ERROR);
  }

  reset(stream: H2Stream, code: number): void {
    if (stream.isClosed) return;
    this.#writeReset(stream.id, code);
    if (!stream.isRemoteClosed) this.#unfinished.addReset(stream.id);
    stream.isRemoteClosed = true;
    this.#drop(stream, true);
  }

  consumed(stream: H2Stream, bytes: number): void {
    // A stream's unconsumed window is returned when it is dropped.
    if (stream.isClosed) return;
    this.#returnWindow(bytes);
    this.#returnStreamWindow(stream, bytes);
  }

  #pace(increment: number, unreadBytes: number): void {
    if (unreadBytes < UNREAD_BYTES_MIN || increment === 0) return;
    this.#pacer ??= new WindowUpdatePacer((ms) => this.#out.readLater(ms));
    this.#pacer.updated(increment, unreadBytes);
  }

  #greet(): void {
    const { concurrentStreamsMax, streamWindowBytes, connectionWindowBytes, headerBytesMax } = this.#options;
    const settings: [name: number, value: number][] = [
      [SETTING.INITIAL_WINDOW_SIZE, streamWindowBytes],
      [SETTING.MAX_HEADER_LIST_SIZE, headerBytesMax],
    ];
    if (concurrentStreamsMax < STREAMS_UNBOUND) {
      settings.push([SETTING.MAX_CONCURRENT_STREAMS, concurrentStreamsMax]);
    }
    this.#out.frames.settings(settings);
    if (connectionWindowBytes > DEFAULT_WINDOW) {
      this.#out.frames.windowUpdate(0, connectionWindowBytes - DEFAULT_WINDOW);
    }
    this.#out.flushSoon();
  }

  #received(chunk: Buffer): void {
    if (this.#isClosed || this.#isBroken) return;
    this.#silence.heard();
    this.#pings = 0;
    try {
      this.#parser.push(chunk);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.#break(error);
      return;
    }
    const pauseMs = this.#resets.debtMs();
    if (pauseMs > 0) this.#out.readLater(pauseMs).unref();
  }

  /**
   * Sends a GOAWAY with the error code and the last processed stream, and ends the connection.
   *
   * Safety: a client retries all later streams on another connection, so none of them may be processed, and
   * neither may a request whose body is incomplete.
   */
  #break({ code, message }: ConnectionError): void {
    this.#isBroken = true;
    this.#writeGoAway(code, message);
    this.#out.flush();
    this.#unfinished.clear();
    for (const stream of [...this.#streams.values()]) this.#drop(stream, true);
    this.socket.end();
    // Further input is read and discarded: closing with unread bytes resets TCP and loses the GOAWAY.
    this.#endSoon(() => this.socket.destroy());
  }

  #decode(block: Buffer): readonly HeaderField[] {
    try {
      return this.#decoder.decode(block);
    } catch (error) {
      if (error instanceof CompressionError) {
        throw new ConnectionError(H2_ERROR.COMPRESSION_ERROR, error.message);
      }
      throw error;
    }
  }

  #begin(id: number, fields: readonly HeaderField[], isLast: boolean, isBad: boolean): void {
    if (this.#lastStream === 0) clientConnections.established(this.socket, this.#isIdle);
    this.#lastStream = id;
    const { concurrentStreamsMax, queuedBytesMax, unreadBytesMax } = this.#options;
    const isFull =
      this.#streams.size >= concurrentStreamsMax || this.#sender.isBackedUp(queuedBytesMax, unreadBytesMax);
    if (isFull || this.#isGoingAway || isBad) {
      this.#writeReset(id, isBad ? H2_ERROR.PROTOCOL_ERROR : H2_ERROR.REFUSED_STREAM);
      if (!isLast) this.#unfinished.addReset(id);
      return;
    }
    this.#lastTaken = id;
    const stream = new H2Stream(this, id, this.#sender);
    this.#streams.set(id, stream);
    stream.isRemoteClosed = isLast;
    if (this.#decoder.fault === "too large") stream.respond(HEADERS_TOO_LARGE, true);
    else this.#options.request(stream, fields);
    if (isLast && !stream.isClosed) stream.listener?.data(NOTHING, true);
  }

  /** Headers on an existing stream: request trailers are ignored. */
  #trailers(id: number, fields: readonly HeaderField[], isLast: boolean, isBad: boolean): void {
    if (id % 2 === 0) {
      throw new ConnectionError(H2_ERROR.PROTOCOL_ERROR, "a stream of a client has an even id");
    }
    const stream = this.#streams.get(id);
    const known = stream ?? this.#unfinished.find(id);
    if (stream?.isRemoteClosed) this.reset(stream, H2_ERROR.STREAM_CLOSED);
    else if (known && (!isLast || isBad || fields.some(([name]) => name.startsWith(":")))) {
      this.#refuse(known, H2_ERROR.PROTOCOL_ERROR);
    } else if (stream) this.#deliver(stream, NOTHING, true);
    else if (!this.#unfinished.more(id, 0, isLast)) {
      throw new ConnectionError(H2_ERROR.STREAM_CLOSED, "headers of a stream that has ended");
    }
  }

  /** Data that no stream waits for. */
  #strayData(id: number, bytes: number, isLast: boolean): void {
    this.#returnWindow(bytes);
    const stream = this.#streams.get(id);
    if (stream) {
      this.reset(stream, H2_ERROR.STREAM_CLOSED);
      return;
    }
    this.#checkBegun(id);
    if (!this.#unfinished.more(id, bytes, isLast)) {
      this.#countControl();
      this.#writeReset(id, H2_ERROR.STREAM_CLOSED);
      return;
    }
    const responded = this.#unfinished.find(id);
    if (responded === undefined) return;
    this.#windowOf(responded).take(bytes);
    this.#returnStreamWindow(responded, bytes);
  }

  #checkBegun(id: number): void {
    if (id <= this.#lastStream && id % 2 === 1) return;
    throw new ConnectionError(H2_ERROR.PROTOCOL_ERROR, "a frame of a stream that has not begun");
  }

  #applySetting(name: number, value: number): void {
    if (name === SETTING.INITIAL_WINDOW_SIZE) this.#sender.resizeStreams(value, this.#streams.values());
    else if (name === SETTING.MAX_FRAME_SIZE) {
      if (value < DEFAULT_FRAME_BYTES_MAX || value > 2 ** 24 - 1) {
        throw new ConnectionError(H2_ERROR.PROTOCOL_ERROR, "the frame size is out of range");
      }
      this.#sender.resizeFrames(value);
    } else if (name === SETTING.HEADER_TABLE_SIZE) this.#sender.resizeTable();
    else if (name === SETTING.ENABLE_PUSH && value > 1) {
      throw new ConnectionError(H2_ERROR.PROTOCOL_ERROR, "the setting for pushes is neither 0 nor 1");
    }
  }

  #windowOf(stream: H2Stream): ReceiveWindow {
    const { streamWindowBytes } = this.#options;
    stream.received ??= new ReceiveWindow(streamWindowBytes, streamWindowBytes / 2);
    return stream.received;
  }

  #deliver(stream: H2Stream, chunk: Buffer, isLast: boolean): void {
    if (isLast) stream.isRemoteClosed = true;
    stream.listener?.data(chunk, isLast);
  }

  /** The response was sent completely. */
  #responded(stream: H2Stream): void {
    if (stream.isRemoteClosed) {
      this.#drop(stream, false);
      return;
    }
    // Compat: trailers mean gRPC, whose clients get RST_STREAM at once, as from grpc-go.
    const isToldToStop = stream.ending !== undefined && stream.ending.length > 0;
    if (isToldToStop) {
      this.#writeReset(stream.id, H2_ERROR.NO_ERROR);
      this.#unfinished.addReset(stream.id);
      stream.isRemoteClosed = true;
    } else this.#unfinished.addResponded(stream);
    this.#drop(stream, false);
  }

  /** Resets a stream whose response may have been sent already. */
  #refuse(stream: H2Stream, code: number): void {
    if (this.#streams.has(stream.id)) {
      this.reset(stream, code);
      return;
    }
    this.#writeReset(stream.id, code);
    this.#unfinished.ended(stream.id);
    this.#unfinished.addReset(stream.id);
  }

  #drop(stream: H2Stream, isAborted: boolean): void {
    if (stream.received !== undefined && stream.received.held > 0) {
      this.consumed(stream, stream.received.held);
    }
    if (!this.#streams.delete(stream.id)) return;
    this.#sender.forget(stream);
    stream.isLocalClosed = true;
    stream.isRemoteClosed = true;
    if (this.#streams.size === 0) this.#silence.becameIdle();
    stream.listener?.closed(isAborted);
    if (this.#isGoingAway) this.#endIfIdle();
  }

  /** Compat: as Go, which leaves a client a moment to read the GOAWAY and to end the connection itself. */
  #endIfIdle(): void {
    if (!this.#isGoingAway || this.#streams.size > 0 || this.#unfinished.hasResponded) return;
    if (!this.#isClosed && !this.#isBroken) this.#endSoon(() => endAfterReading(this.socket));
  }

  #endSoon(end: () => void): void {
    clearTimeout(this.#end);
    this.#end = setTimeout(end, LINGER_MS).unref();
  }

  #returnWindow(bytes: number): void {
    const returned = this.#window.give(bytes);
    if (returned === 0) return;
    this.#out.frames.windowUpdate(0, returned);
    this.#out.flushSoon();
  }

  #returnStreamWindow(stream: H2Stream, bytes: number): void {
    const returned = this.#windowOf(stream).give(bytes);
    if (returned === 0 || (stream.isRemoteClosed && !stream.isLocalClosed)) return;
    this.#out.frames.windowUpdate(stream.id, returned);
    this.#out.flushSoon();
  }

  #countControl(): void {
    if (!this.#control.take()) {
      throw new ConnectionError(H2_ERROR.ENHANCE_YOUR_CALM, "too_many_control_frames");
    }
  }

  #writeReset(id: number, code: number): void {
    this.#out.frames.reset(id, code);
    this.#out.flushSoon();
  }

  #writeGoAway(code: number, message: string): void {
    this.#out.frames.goAway(this.#lastTaken, code, message);
    this.#out.flushSoon();
  }

  #ended(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#end);
    this.#silence.stop();
    this.#unfinished.clear();
    for (const stream of [...this.#streams.values()]) this.#drop(stream, true);
    this.#options.closed(this);
  }
}
