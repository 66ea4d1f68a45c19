/** A request over HTTP/1.1: Node's. */
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { guardStream } from "@quorate/base";
import { DISCARD_BYTES_MAX } from "../unfinished-requests.ts";
import { readableText } from "../wire-text.ts";
import { discardRestOfBody } from "./lingering-close.ts";
import type { BodyListener, RequestStream } from "./request-stream.ts";

const NOTHING = Buffer.alloc(0);

/** Created for each request that Node's parser has read the head of. */
export class Http1Request implements RequestStream {
  readonly #request: IncomingMessage;
  readonly sink: ServerResponse;
  #headers: IncomingHttpHeaders | undefined;
  /** The client sent `Expect: 100-continue`. */
  #isWaiting: boolean;
  #isRefused = false;

  constructor(request: IncomingMessage, response: ServerResponse, isWaiting = false) {
    this.#request = request;
    this.sink = response;
    this.#isWaiting = isWaiting;
  }

  get method(): string {
    return this.#request.method ?? "";
  }

  get url(): string {
    return readableText(this.#request.url ?? "/");
  }

  get headers(): IncomingHttpHeaders {
    this.#headers ??= readableHeaders(this.#request.headers);
    return this.#headers;
  }

  get socket(): Socket {
    return this.#request.socket;
  }

  valuesOf(name: string): readonly string[] {
    return (this.#request.headersDistinct[name] ?? []).map(readableText);
  }

  get isBodyPending(): boolean {
    return !this.#request.complete;
  }

  get hasBody(): boolean {
    const { headers } = this.#request;
    return headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? 0) > 0;
  }

  readBody(listener: BodyListener): void {
    const request = this.#request;
    // No event follows. Node has dropped the body, after a disconnect or an early response.
    if (request.readableEnded || request.destroyed) {
      if (this.hasBody) listener.broken();
      else listener.end();
      return;
    }
    if (this.#isWaiting && !this.sink.headersSent) this.sink.writeContinue();
    this.#isWaiting = false;
    let isEnded = false;
    // Listeners that stay cost less than `once`.
    guardStream(request).on("data", (chunk: Buffer) => {
      if (!this.#isRefused) listener.data(chunk);
    });
    request.on("end", () => {
      isEnded = true;
      if (this.#isRefused) listener.broken();
      else listener.end();
    });
    // Whatever breaks a body, an error too, closes its source.
    request.on("close", () => {
      if (!isEnded) listener.broken();
    });
  }

  pauseBody(): void {
    if (!this.#isRefused) this.#request.pause();
  }

  resumeBody(): void {
    this.#request.resume();
  }

  refuseBody(): void {
    this.#isRefused = true;
    if (this.#request.isPaused()) this.#request.resume();
  }

  respond(status: number, headers: OutgoingHttpHeaders, isWhole: boolean): boolean {
    const response = this.sink;
    if (response.destroyed || response.headersSent) return false;
    if (this.isBodyPending) this.#prepareRest();
    response.writeHead(status, headers);
    if (isWhole) response.end();
    // Node's flushHeaders writes them as UTF-8 a second time.
    else response.write(NOTHING);
    return true;
  }

  abort(): void {
    this.sink.destroy();
  }

  closeConnection(): void {
    this.sink.shouldKeepAlive = false;
  }

  /** For a response that precedes the body: announces a close if the rest is too large to discard. */
  #prepareRest(): void {
    const announced = Number(this.#request.headers["content-length"] ?? 0);
    if (this.#isWaiting || announced > DISCARD_BYTES_MAX) this.closeConnection();
    discardRestOfBody(this.#request, this.sink);
  }
}

/** Compat: headers are UTF-8, as Go reads them, where Node has a character for each byte. */
function readableHeaders(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  for (const name in headers) {
    const value = headers[name];
    if (typeof value === "string") headers[name] = readableText(value);
  }
  return headers;
}
