/**
 * A proxy backend: HTTP/2 if the server supports it, else HTTP/1.1. Connections are reused. Bodies are
 * streamed both ways with backpressure.
 */
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { type ClientHttp2Stream, constants } from "node:http2";
import { Socket } from "node:net";
import { type Duplex, PassThrough, type Readable, type Writable } from "node:stream";
import type { TLSSocket } from "node:tls";
import { guardStream } from "@quorate/base";
import { nodeHttp } from "@quorate/http2";
import { hostPort } from "@quorate/webhook";
import { type BackendAddress, Dialler, HEADER_BYTES_MAX } from "./backend-address.ts";
import { deferWriteErrors } from "./defer-write-errors.ts";
import { Http2Sessions } from "./http2-sessions.ts";
import { KeepAliveAgent } from "./keep-alive-agent.ts";

const NOTHING = Buffer.alloc(0);

/** The head of a request. */
export interface BackendRequest {
  readonly method: string;
  /** Path and query, escaped. */
  readonly path: string;
  /** In lower case, including `host`, without hop-by-hop headers. */
  readonly headers: OutgoingHttpHeaders;
  readonly hasBody: boolean;
}

/** The backend's response. */
export interface BackendResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** The receiver must read or destroy it. */
  readonly body: Readable;
  /** Whether the ended body is complete: a body also ends when its connection does. */
  isWhole(): boolean;
}

/** A request in flight. */
export interface BackendCall {
  /** Where the body goes; to be ended where there is one. */
  readonly body: Writable;
  /** Rejects if no response arrives. */
  readonly response: Promise<BackendResponse>;
  /** It was sent on a reused connection, which may have closed at that moment. */
  readonly isOnReused: boolean;
  abort(): void;
}

/** The server has upgraded the connection; the receiver must close it. */
export interface BackendSwitch {
  readonly socket: Duplex;
  /** Bytes that it has sent already. */
  readonly head: Buffer;
  /** Names and values in turn, as they came. */
  readonly rawHeaders: readonly string[];
}

function responseOf(message: IncomingMessage): BackendResponse {
  return {
    status: message.statusCode!,
    headers: message.headers,
    body: message,
    isWhole: () => message.complete,
  };
}

function hasEndedWell(stream: ClientHttp2Stream): boolean {
  return stream.rstCode === constants.NGHTTP2_NO_ERROR;
}

/**
 * An HTTP/2 stream calls itself `closed` once its last frame has come, read or not. Node's iterators and
 * pipelines treat that as a premature close, so readers get an ordinary one.
 */
function bodyOf(stream: ClientHttp2Stream): Readable {
  const body = stream.pipe(new PassThrough());
  const breakOff = (): void => {
    if (stream.readableEnded) return;
    stream.destroy();
    body.destroy();
  };
  stream.on("close", () => {
    if (body.destroyed || body.writableEnded || !hasEndedWell(stream)) return breakOff();
    // Node destroys a stream with its connection, even one that has come whole and is still being read.
    stream.unpipe(body);
    for (let rest = stream.read(); rest !== null; rest = stream.read()) body.write(rest);
    body.end();
  });
  return body.on("close", breakOff);
}

/** One server, for any number of requests. */
export class Backend {
  readonly address: BackendAddress;
  readonly #dialler: Dialler;
  readonly #sessions = new Http2Sessions();
  readonly #sockets: KeepAliveAgent;
  /** Determines the protocols offered by ALPN; the first connection shows which one the server speaks. */
  #speaksHttp1: boolean;
  #first: Promise<void> | undefined;
  #isClosed = false;

  /** Throws where certificate, key or CA can't be read. */
  constructor(address: BackendAddress) {
    this.address = address;
    this.#dialler = new Dialler(address);
    this.#sockets = new KeepAliveAgent(this.#dialler);
    this.#speaksHttp1 = address.tls === undefined;
  }

  /** Rejects where there is no connection. */
  async open(request: BackendRequest): Promise<BackendCall> {
    for (let isOnReused = true; ; isOnReused = false) {
      if (this.#isClosed) throw new Error(`connections to ${hostPort(this.address)} are closed`);
      const session = this.#sessions.free();
      if (session !== undefined) return this.#overHttp2(session, request, isOnReused);
      if (this.#speaksHttp1) return this.#overHttp1(request);
      // Shared by concurrent requests.
      this.#first ??= this.#connect().finally(() => {
        this.#first = undefined;
      });
      await this.#first;
    }
  }

  /** Requests a protocol upgrade; resolves with the response if the server declines. `signal` aborts it. */
  async upgrade(
    { method, path, headers }: BackendRequest,
    signal?: AbortSignal,
  ): Promise<BackendSwitch | BackendResponse> {
    const socket = await this.#dialler.dial(["http/1.1"]);
    return new Promise((resolve, reject) => {
      const request = nodeHttp.request({
        createConnection: () => socket,
        signal,
        method,
        path,
        headers,
        setHost: false,
        maxHeaderSize: HEADER_BYTES_MAX,
      });
      guardStream(request).on("upgrade", ({ rawHeaders }, _socket, head) => {
        if (socket instanceof Socket) deferWriteErrors(socket);
        resolve({ socket, head, rawHeaders });
      });
      request.on("response", (response) => {
        // Node would keep the connection alive, though no pool has it.
        response.on("close", () => socket.destroy());
        resolve(responseOf(response));
      });
      request.on("error", (error) => {
        socket.destroy();
        reject(error);
      });
      request.end();
    });
  }

  /** From now on connections end with the last request on them. Requests that are dialling still go on. */
  retire(): void {
    this.#sessions.retire();
    this.#sockets.retire();
  }

  /** Ends all connections, including their requests in flight. */
  close(): void {
    this.#isClosed = true;
    this.#sessions.close();
    this.#sockets.destroy();
  }

  async #connect(): Promise<void> {
    const socket = await this.#dialler.dial(["h2", "http/1.1"]);
    if (this.#isClosed) socket.destroy();
    else if ((socket as TLSSocket).alpnProtocol === "h2") this.#sessions.add(socket);
    else {
      this.#speaksHttp1 = true;
      this.#sockets.add(socket);
    }
  }

  #overHttp2(
    session: NonNullable<ReturnType<Http2Sessions["free"]>>,
    { method, path, headers, hasBody }: BackendRequest,
    isOnReused: boolean,
  ): BackendCall {
    const { host, ...others } = headers;
    const head = { ":method": method, ":path": path, ":scheme": "https", ":authority": String(host) };
    // Safety: `stream.close` would end the body before the reset, so that half an upload looks complete.
    const aborted = new AbortController();
    const stream = session.request({ ...head, ...others }, { endStream: !hasBody, signal: aborted.signal });
    const response = new Promise<BackendResponse>((resolve, reject) => {
      guardStream(stream).on("response", ({ ":status": status, ...received }) => {
        const isWhole = () => hasEndedWell(stream);
        resolve({ status: status!, headers: received, body: bodyOf(stream), isWhole });
      });
      stream.on("error", reject);
      stream.on("close", () => reject(new Error("the server ended the stream without a response")));
    });
    return { body: stream, response, isOnReused, abort: () => aborted.abort() };
  }

  #overHttp1({ method, path, headers, hasBody }: BackendRequest): BackendCall {
    const isUnmeasured = hasBody && headers["content-length"] === undefined;
    const request = nodeHttp.request({
      agent: this.#sockets,
      method,
      path,
      headers: isUnmeasured ? { ...headers, "transfer-encoding": "chunked" } : headers,
      setHost: false,
      maxHeaderSize: HEADER_BYTES_MAX,
    });
    const response = new Promise<BackendResponse>((resolve, reject) => {
      guardStream(request).on("response", (message) => {
        resolve(responseOf(message));
      });
      request.on("error", reject);
      request.on("close", () => reject(new Error("the server closed the connection without a response")));
    });
    // Node's flushHeaders would write them as UTF-8 a second time.
    if (hasBody) request.write(NOTHING);
    else request.end();
    return {
      body: request,
      response,
      get isOnReused() {
        return request.reusedSocket;
      },
      abort: () => request.destroy(),
    };
  }
}
