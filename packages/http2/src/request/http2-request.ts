/**
 * A request over HTTP/2. It is its own sink: a few fields and the stream, no Node stream, since making one
 * costs more than the rest of a small request.
 *
 * Bound: of a body that nobody reads yet the client sends no more than the stream's window.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { H2_ERROR } from "../frame.ts";
import type { H2Stream, H2StreamListener } from "../h2-stream.ts";
import { HeaderBlock } from "../header-block.ts";
import type { HeaderField } from "../hpack-decoder.ts";
import { callListeners, type Listeners, withListener, withoutListener } from "./listeners.ts";
import { type RequestHead, readHead } from "./request-head.ts";
import type { BodyListener, RequestStream, ResponseSink } from "./request-stream.ts";

/** One for all: a block is copied when it is sent. */
const block = new HeaderBlock();

let dateSecond = 0;
let dateText = "";

/** Created for each request's headers. */
export class Http2Request implements RequestStream, ResponseSink, H2StreamListener {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly #repeated: RequestHead["repeated"];
  readonly #stream: H2Stream;
  /** Body bytes still expected according to Content-Length. */
  #announced: number | undefined;
  #hasResponded = false;
  #isEnded = false;
  #isBodyEnded = false;
  #isRefused = false;
  #held: Buffer[] | undefined;
  /** Safety: what was held has been dropped, so the body must not pass for a shorter or an empty one. */
  #isBodyLost = false;
  #body: BodyListener | undefined;
  #isPaused = false;
  /** Bytes that were read and not yet given back to the client's window. */
  #unreturned = 0;
  #onDrain: Listeners;
  #onClose: Listeners;

  private constructor(stream: H2Stream, head: RequestHead) {
    this.#stream = stream;
    this.method = head.method;
    this.url = head.path;
    this.headers = head.headers;
    this.#repeated = head.repeated;
    this.#announced = head.contentLength;
    this.#isBodyEnded = stream.isRemoteClosed;
    stream.listener = this;
  }

  /** Undefined if the headers are malformed: the stream has been reset then (RFC 9113, section 8.1.1). */
  static accept(stream: H2Stream, fields: readonly HeaderField[]): Http2Request | undefined {
    const head = readHead(fields);
    const isCut = stream.isRemoteClosed && head?.contentLength !== undefined && head.contentLength > 0;
    if (head !== undefined && !isCut) return new Http2Request(stream, head);
    stream.reset(H2_ERROR.PROTOCOL_ERROR);
    return undefined;
  }

  get socket(): Socket {
    return this.#stream.connection.socket;
  }

  valuesOf(name: string): readonly string[] {
    const value = this.headers[name] as string | undefined;
    return this.#repeated?.[name] ?? (value === undefined ? [] : [value]);
  }

  get sink(): ResponseSink {
    return this;
  }

  get isBodyPending(): boolean {
    return !this.#isBodyEnded && !this.#stream.isClosed;
  }

  get hasBody(): boolean {
    return !this.#isBodyEnded || this.#held !== undefined || this.#isBodyLost;
  }

  get destroyed(): boolean {
    return this.#stream.isClosed;
  }

  get writableEnded(): boolean {
    return this.#isEnded;
  }

  get joinsWrites(): boolean {
    return true;
  }

  get writableNeedDrain(): boolean {
    return this.#stream.isBlocked;
  }

  readBody(listener: BodyListener): void {
    if (this.headers.expect?.toLowerCase() === "100-continue" && !this.#hasResponded && this.isBodyPending) {
      this.#stream.inform(block.begin(100).view);
    }
    const held = this.#held;
    this.#held = undefined;
    this.#body = listener;
    if (held) for (const chunk of held) this.#take(listener, chunk);
    if (this.#isBodyLost) listener.broken();
    else if (this.#isBodyEnded) listener.end();
    else if (this.#stream.isClosed) listener.broken();
  }

  pauseBody(): void {
    this.#isPaused = !this.#isRefused;
  }

  resumeBody(): void {
    this.#isPaused = false;
    const unreturned = this.#unreturned;
    this.#unreturned = 0;
    if (unreturned > 0) this.#stream.consumed(unreturned);
  }

  refuseBody(): void {
    this.#isRefused = true;
    this.resumeBody();
    for (const chunk of this.#held ?? []) this.#stream.consumed(chunk.length);
    this.#dropHeld();
  }

  respond(status: number, headers: OutgoingHttpHeaders, isWhole: boolean): boolean {
    if (this.#hasResponded || this.#stream.isClosed) return false;
    this.#hasResponded = true;
    block.begin(status);
    for (const name in headers) {
      const value = headers[name];
      if (Array.isArray(value)) for (const one of value) block.field(name, one);
      else if (value !== undefined) block.field(name, String(value));
    }
    block.field("date", dateNow());
    if (isWhole) this.#isEnded = true;
    this.#stream.respond(block.view, isWhole);
    return true;
  }

  write(bytes: Buffer, written?: () => void): boolean {
    return this.#stream.send(bytes, written);
  }

  end(bytes?: Buffer): void {
    this.#isEnded = true;
    this.#stream.end(bytes === undefined ? {} : { bytes });
  }

  on(event: "drain" | "close", listener: () => void): void {
    if (event === "drain") this.#onDrain = withListener(this.#onDrain, listener);
    else this.#onClose = withListener(this.#onClose, listener);
  }

  off(event: "drain" | "close", listener: () => void): void {
    if (event === "drain") this.#onDrain = withoutListener(this.#onDrain, listener);
    else this.#onClose = withoutListener(this.#onClose, listener);
  }

  abort(): void {
    this.#stream.reset(H2_ERROR.INTERNAL_ERROR);
  }

  closeConnection(): void {
    this.#stream.connection.goAway();
  }

  data(chunk: Buffer, isLast: boolean): void {
    if (this.#announced !== undefined) {
      this.#announced -= chunk.length;
      if (this.#announced < 0 || (isLast && this.#announced > 0)) {
        this.#stream.reset(H2_ERROR.PROTOCOL_ERROR);
        return;
      }
    }
    if (isLast) this.#isBodyEnded = true;
    const body = this.#body;
    if (this.#isRefused) this.#stream.consumed(chunk.length);
    else if (body) this.#take(body, chunk);
    else if (chunk.length > 0) {
      this.#held ??= [];
      this.#held.push(chunk);
    }
    if (!isLast) return;
    if (this.#isRefused) body?.broken();
    else body?.end();
  }

  closed(): void {
    this.#dropHeld();
    if (!this.#isBodyEnded) this.#body?.broken();
    callListeners(this.#onClose);
  }

  drained(): void {
    callListeners(this.#onDrain);
  }

  #dropHeld(): void {
    this.#isBodyLost ||= this.#held !== undefined;
    this.#held = undefined;
  }

  #take(body: BodyListener, chunk: Buffer): void {
    if (chunk.length === 0) return;
    body.data(chunk);
    if (this.#isPaused) this.#unreturned += chunk.length;
    else this.#stream.consumed(chunk.length);
  }
}

/** The value of the Date header, which has a resolution of seconds. */
function dateNow(): string {
  const second = Math.floor(Date.now() / 1000);
  if (second !== dateSecond) {
    dateSecond = second;
    dateText = new Date(second * 1000).toUTCString();
  }
  return dateText;
}
