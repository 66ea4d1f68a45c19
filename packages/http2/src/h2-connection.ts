/**
 * The server's end of one HTTP/2 connection (RFC 9113), without push and priorities. It is here and not
 * Node's own because it is on the path of every request: a stream there costs several times what the work
 * behind it does. Frames of a turn leave in one write.
 *
 * Bound: what the client sends ahead (windows), headers, streams at a time, control frames a time, and
 * bytes that wait for a client that does not read.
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
import { Outbox } from "./outbox.ts";
import { PingAnswers } from "./ping-answers.ts";
import { ReceiveWindow } from "./receive-window.ts";
import { Sender } from "./sender.ts";
import { type SilenceOptions, SilenceWatch, type WatchedConnection } from "./silence-watch.ts";
import { UnfinishedRequests } from "./unfinished-requests.ts";

/** Who takes the requests of a connection. */
export interface H2ConnectionOptions extends SilenceOptions {
  /**
   * The head of a request has come; its body goes to the stream's listener, which must be set before it
   * returns.
   */
  readonly request: (stream: H2Stream, fields: readonly HeaderField[]) => void;
  readonly closed: (connection: H2Connection) => void;
  readonly concurrentStreamsMax: number;
  /** What a client may send ahead on a stream, and on all of a connection together. */
  readonly streamWindowBytes: number;
  readonly connectionWindowBytes: number;
  /** Bound: names and values of a request's headers, and 32 bytes for each; more are answered with 431. */
  readonly headerBytesMax: number;
  /** Bound: answers that wait for the client, all streams together; beyond it new streams are refused. */
  readonly queuedBytesMax: number;
  /** Bound: streams that the client resets; beyond it the connection is read more slowly. */
  readonly resets: FloodLimit;
}
/** Bound: frames that cost the client nothing. */
const CONTROL_FRAMES: FloodLimit = { burst: 20_000, rate: 2_000 };
/** Compat: grpc-go measures the way with a ping for each answer; what comes that slowly is no flood. */
const FREE_PINGS = 4;
/** How long a client has to read that its connection ends. */
const LAST_WORDS_MS = 1_000;
/** What has been dealt with of a connection's window is given back in parts of this size. */
const RETURN_BYTES = 32 * 1024;
/** A number of streams that is no bound; it isn't announced. */
const STREAMS_UNBOUND = 2 ** 31 - 1;
const NOTHING = Buffer.alloc(0);
const HEADERS_TOO_LARGE = new HeaderBlock().begin(431).copy();

/** One connection. */
export class H2Connection implements FrameSink, WatchedConnection {
  readonly socket: Socket;
  readonly #options: H2ConnectionOptions;
  readonly #parser: FrameParser;
  readonly #decoder: HpackDecoder;
  readonly #silence: SilenceWatch;
  readonly #control = new FloodGuard(CONTROL_FRAMES);
  /** Pings that have come at once. */
  #pings = 0;
  readonly #resets: FloodGuard;
  readonly #out: Outbox;
  readonly #pingAnswers: PingAnswers;
  readonly #sender: Sender;
  readonly #window: ReceiveWindow;
  readonly #streams = new PassingMap<H2Stream>();
  readonly #unfinished: UnfinishedRequests;
  /** The last stream that the client has begun. */
  #lastStream = 0;
  /** The last one that was looked at. */
  #lastTaken = 0;
  #isClosed = false;
  /** An error has ended the connection: nothing that still comes is carried out. */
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
    this.#pingAnswers = new PingAnswers(this.#out);
    this.#sender = new Sender(this.#out, (stream) => this.#answered(stream));
    this.#unfinished = new UnfinishedRequests(
      (id, code) => this.#writeReset(id, code),
      () => this.#endIfIdle(),
    );
    this.#greet();
    guardStream(socket).on("data", (chunk: Buffer) => this.#received(chunk));
    socket.on("end", () => socket.end());
    socket.on("close", () => this.#ended());
    socket.on("error", () => socket.destroy());
    this.#silence = new SilenceWatch(this, options);
  }

  readonly #isIdle = (): boolean => this.#streams.size === 0 && this.socket.writableLength === 0;

  get streamCount(): number {
    return this.#streams.size;
  }

  /** Bytes of answers that wait for the client, besides those that the socket has. */
  get queuedBytes(): number {
    return this.#sender.queuedBytes;
  }

  /** Takes no more requests; the connection ends when the last answer is out. */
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
    this.#pingAnswers.answer(payload, this.#sender.queuedBytes > 0);
  }

  windowUpdate(id: number, increment: number): void {
    if (this.#sender.queuedBytes > 0) this.#pingAnswers.release();
    if (id === 0) {
      if (increment === 0) throw new ConnectionError(H2_ERROR.PROTOCOL_ERROR, "a window update of nothing");
      this.#sender.widen(increment);
      return;
    }
    const stream = this.#streams.get(id) ?? this.#unfinished.find(id);
    if (!stream) {
      this.#checkBegun(id);
      return;
    }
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
    // Also of a stream that is refused: the table must follow.
    const fields = this.#decode(block);
    const isBad = isMalformed || this.#decoder.fault === "malformed";
    if (id <= this.#lastStream || id % 2 === 0) this.#trailers(id, fields, isLast, isBad);
    else this.#begin(id, fields, isLast, isBad);
  }

  data(id: number, chunk: Buffer, paddingBytes: number, isLast: boolean): void {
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

  /** Answers to the frame parser: a frame that means nothing here. */
  other(): void {
    this.#countControl();
  }

  /** Answers to the frame parser: a frame that concerns one stream alone, and is wrong. */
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
    // What a stream leaves behind is given back when it is dropped.
    if (stream.isClosed) return;
    this.#returnWindow(bytes);
    this.#returnStreamWindow(stream, bytes);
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
    if (pauseMs > 0) this.#out.readLater(pauseMs);
  }

  /**
   * Tells the client why and how far it got, and ends the connection.
   *
   * Safety: a client repeats on another connection what comes after the last stream named, so none of that
   * may be carried out, and a request whose body is not whole yet must not be either.
   */
  #break({ code, message }: ConnectionError): void {
    this.#isBroken = true;
    this.#writeGoAway(code, message);
    this.#out.flush();
    this.#unfinished.clear();
    for (const stream of [...this.#streams.values()]) this.#drop(stream, true);
    this.socket.end();
    // What still comes is read and thrown away: closing over unread bytes would take the GOAWAY with it.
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
    const { concurrentStreamsMax, queuedBytesMax } = this.#options;
    const isFull = this.#streams.size >= concurrentStreamsMax || this.#sender.queuedBytes > queuedBytesMax;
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

  /** Headers of a stream that the client has begun before: the trailers of a request say nothing here. */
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
    const answered = this.#unfinished.find(id);
    if (answered === undefined) return;
    this.#windowOf(answered).take(bytes);
    this.#returnStreamWindow(answered, bytes);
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

  /** The answer is out to its end. */
  #answered(stream: H2Stream): void {
    if (stream.isRemoteClosed) {
      this.#drop(stream, false);
      return;
    }
    // Compat: trailers are gRPC's, whose clients are told at once that nothing more is wanted, as by grpc-go.
    const isToldToStop = stream.ending !== undefined && stream.ending.length > 0;
    if (isToldToStop) {
      this.#writeReset(stream.id, H2_ERROR.NO_ERROR);
      this.#unfinished.addReset(stream.id);
      stream.isRemoteClosed = true;
    } else this.#unfinished.addAnswered(stream);
    this.#drop(stream, false);
  }

  /** Resets a stream that may have its answer already. */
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
    if (!this.#isGoingAway || this.#streams.size > 0 || this.#unfinished.hasAnswered) return;
    if (!this.#isClosed && !this.#isBroken) this.#endSoon(() => this.socket.destroySoon());
  }

  #endSoon(end: () => void): void {
    clearTimeout(this.#end);
    this.#end = setTimeout(end, LAST_WORDS_MS).unref();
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
