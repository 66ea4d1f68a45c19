/**
 * One request and response interface for the gateway and the HTTP endpoints: Node's for HTTP/1.1, and an
 * adapter for HTTP/2, which clients negotiate if they offer both.
 */
import { EventEmitter } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { H2_ERROR, type H2Stream, HeaderBlock, type HeaderField, readHead } from "@quorate/http2";

const CONTINUE = new HeaderBlock().begin(100).copy();

/** A request with its body. */
export type HttpRequest = Readable & Pick<IncomingMessage, "method" | "url" | "headers" | "socket">;

/** Its response; Node's `ServerResponse` is one. */
export interface HttpResponse {
  readonly headersSent: boolean;
  readonly destroyed: boolean;
  readonly writableNeedDrain: boolean;
  setHeader(name: string, value: string): unknown;
  writeHead(status: number, headers?: OutgoingHttpHeaders): HttpResponse;
  write(text: string): boolean;
  end(body?: string | Buffer): unknown;
  destroy(): unknown;
  on(event: "close" | "drain", listener: () => void): unknown;
  off(event: "close" | "drain", listener: () => void): unknown;
}

/** Handles one request. */
export type HttpHandler = (request: HttpRequest, response: HttpResponse) => void;

/** Passes a stream on as a request; a malformed one is reset. */
export function serveOverHttp2(stream: H2Stream, fields: readonly HeaderField[], handler: HttpHandler): void {
  const head = readHead(fields);
  const isCut = stream.isRemoteClosed && (head?.contentLength ?? 0) > 0;
  if (head === undefined || isCut) {
    stream.reset(H2_ERROR.PROTOCOL_ERROR);
    return;
  }
  const request = new Http2Incoming(stream, head.method, head.path, head.headers, head.contentLength);
  const response = new Http2Response(stream);
  stream.listener = {
    data: (chunk, isLast) => request.receive(chunk, isLast),
    closed: () => {
      request.broken();
      response.emit("close");
    },
    drained: () => response.emit("drain"),
  };
  // As Node does over HTTP/1.1.
  if (head.headers.expect?.toLowerCase() === "100-continue") stream.inform(CONTINUE);
  handler(request, response);
}

/** A body; the client may send more once what came has been read. */
class Http2Incoming extends Readable {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly socket: Socket;
  readonly #stream: H2Stream;
  /** The bytes still expected according to Content-Length. */
  #announced: number | undefined;
  #unread = 0;

  constructor(
    stream: H2Stream,
    method: string,
    url: string,
    headers: IncomingHttpHeaders,
    announced: number | undefined,
  ) {
    super();
    this.#stream = stream;
    this.method = method;
    this.url = url;
    this.headers = headers;
    this.socket = stream.connection.socket;
    this.#announced = announced;
    // The reader is notified by its end or close event.
    this.on("error", () => {});
  }

  receive(chunk: Buffer, isLast: boolean): void {
    if (this.#announced !== undefined) {
      this.#announced -= chunk.length;
      if (this.#announced < 0 || (isLast && this.#announced > 0)) {
        this.#stream.reset(H2_ERROR.PROTOCOL_ERROR);
        return;
      }
    }
    this.#unread += chunk.length;
    if (chunk.length > 0 && this.push(chunk)) this._read();
    if (isLast) this.push(null);
  }

  broken(): void {
    if (!this.readableEnded) this.destroy();
  }

  override _read(): void {
    const unread = this.#unread;
    this.#unread = 0;
    if (unread > 0) this.#stream.consumed(unread);
  }
}

class Http2Response extends EventEmitter implements HttpResponse {
  readonly #stream: H2Stream;
  readonly #headers: Record<string, string> = {};
  headersSent = false;

  constructor(stream: H2Stream) {
    super();
    this.#stream = stream;
  }

  get destroyed(): boolean {
    return this.#stream.isClosed;
  }

  get writableNeedDrain(): boolean {
    return this.#stream.isBlocked;
  }

  setHeader(name: string, value: string): void {
    this.#headers[name.toLowerCase()] = value;
  }

  writeHead(status: number, headers: OutgoingHttpHeaders = {}): this {
    for (const [name, value] of Object.entries(headers)) this.setHeader(name, String(value));
    const block = new HeaderBlock().begin(status);
    for (const [name, value] of Object.entries(this.#headers)) block.field(name, value);
    this.headersSent = true;
    this.#stream.respond(block.view);
    return this;
  }

  write(text: string): boolean {
    return this.#stream.send(Buffer.from(text));
  }

  end(body?: string | Buffer): void {
    if (!this.headersSent) this.writeHead(200);
    this.#stream.end(body === undefined ? {} : { bytes: Buffer.from(body) });
  }

  destroy(): void {
    this.#stream.reset(H2_ERROR.INTERNAL_ERROR);
  }
}
