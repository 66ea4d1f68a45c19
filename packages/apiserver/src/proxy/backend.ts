/**
 * A server that requests are forwarded to, over whichever protocol it speaks: HTTP/2 where it can, else
 * HTTP/1.1. Connections are kept. Bodies are streams both ways, as fast as the slower end takes them.
 */
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { constants } from "node:http2";
import { type Duplex, PassThrough, type Readable, type Writable } from "node:stream";
import type { TLSSocket } from "node:tls";
import { guardStream } from "@quorate/base";
import { nodeHttp } from "@quorate/http2";
import { hostPort } from "@quorate/webhook";
import { type BackendAddress, Dialler, HEADER_BYTES_MAX } from "./backend-address.ts";
import { Http2Sessions } from "./http2-sessions.ts";
import { KeptSockets } from "./kept-sockets.ts";

const NOTHING = Buffer.alloc(0);

/** The head of a request. */
export interface BackendRequest {
  readonly method: string;
  /** Path and query, escaped. */
  readonly path: string;
  /** In lower case, without those of a connection; `host` among them. */
  readonly headers: OutgoingHttpHeaders;
  readonly hasBody: boolean;
}

/** What the server says. */
export interface BackendAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Whoever has the answer reads it, or destroys it. */
  readonly body: Readable;
  /** Whether what has ended is all that there was: a body also ends where its connection does. */
  isWhole(): boolean;
}

/** A request that is under way. */
export interface BackendCall {
  /** Where the body goes; to be ended where there is one. */
  readonly body: Writable;
  /** Rejects where none comes. */
  readonly answer: Promise<BackendAnswer>;
  /** It went out on a connection that had served others, and may have ended at that moment. */
  readonly isOnKept: boolean;
  abort(): void;
}

/** The server speaks another protocol from now on; whoever has the connection ends it. */
export interface BackendSwitch {
  readonly socket: Duplex;
  /** Bytes that it has sent already. */
  readonly head: Buffer;
  /** Names and values in turn, as they came. */
  readonly rawHeaders: readonly string[];
}

function answerOf(message: IncomingMessage): BackendAnswer {
  return {
    status: message.statusCode!,
    headers: message.headers,
    body: message,
    isWhole: () => message.complete,
  };
}

/**
 * An HTTP/2 stream calls itself `closed` once its last frame has come, read or not. Node's iterators and
 * pipelines take that for a stream that broke off, so readers get an ordinary one.
 */
function bodyOf(stream: Readable): Readable {
  const body = stream.pipe(new PassThrough());
  const breakOff = (): void => {
    if (stream.readableEnded) return;
    stream.destroy();
    body.destroy();
  };
  stream.on("close", breakOff);
  return body.on("close", breakOff);
}

/** One server, for any number of requests. */
export class Backend {
  readonly address: BackendAddress;
  readonly #dialler: Dialler;
  readonly #sessions = new Http2Sessions();
  readonly #sockets: KeptSockets;
  /** What a connection is offered; the first one shows what the server speaks. */
  #speaksHttp1: boolean;
  #first: Promise<void> | undefined;
  #isClosed = false;

  /** Throws where certificate, key or authority can't be read. */
  constructor(address: BackendAddress) {
    this.address = address;
    this.#dialler = new Dialler(address);
    this.#sockets = new KeptSockets(this.#dialler);
    this.#speaksHttp1 = address.tls === undefined;
  }

  /** Rejects where there is no connection. */
  async open(request: BackendRequest): Promise<BackendCall> {
    for (let isOnKept = true; ; isOnKept = false) {
      if (this.#isClosed) throw new Error(`connections to ${hostPort(this.address)} are closed`);
      const session = this.#sessions.free();
      if (session !== undefined) return this.#overHttp2(session, request, isOnKept);
      if (this.#speaksHttp1) return this.#overHttp1(request);
      // Shared by all who come meanwhile.
      this.#first ??= this.#connect().finally(() => {
        this.#first = undefined;
      });
      await this.#first;
    }
  }

  /** Asks to go on with another protocol; resolves with the answer where the server does not. */
  async upgrade({ method, path, headers }: BackendRequest): Promise<BackendSwitch | BackendAnswer> {
    const socket = await this.#dialler.dial(["http/1.1"]);
    return new Promise((resolve, reject) => {
      const request = nodeHttp.request({
        createConnection: () => socket,
        method,
        path,
        headers,
        setHost: false,
        maxHeaderSize: HEADER_BYTES_MAX,
      });
      guardStream(request).on("upgrade", ({ rawHeaders }, _socket, head) =>
        resolve({ socket, head, rawHeaders }),
      );
      request.on("response", (answer) => {
        resolve(answerOf(answer));
      });
      request.on("error", (error) => {
        socket.destroy();
        reject(error);
      });
      request.end();
    });
  }

  /** Takes no new request; connections end with the last request on them. */
  retire(): void {
    this.#isClosed = true;
    this.#sessions.retire();
    this.#sockets.retire();
  }

  /** Ends all connections, with what is under way on them. */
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
    isOnKept: boolean,
  ): BackendCall {
    const { host, ...others } = headers;
    const head = { ":method": method, ":path": path, ":scheme": "https", ":authority": String(host) };
    const stream = session.request({ ...head, ...others }, !hasBody);
    const answer = new Promise<BackendAnswer>((resolve, reject) => {
      guardStream(stream).on("response", ({ ":status": status, ...answered }) => {
        const isWhole = () => stream.rstCode === constants.NGHTTP2_NO_ERROR;
        resolve({ status: status!, headers: answered, body: bodyOf(stream), isWhole });
      });
      stream.on("error", reject);
      stream.on("close", () => reject(new Error("the server ended the stream without an answer")));
    });
    return { body: stream, answer, isOnKept, abort: () => stream.close(constants.NGHTTP2_CANCEL) };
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
    const answer = new Promise<BackendAnswer>((resolve, reject) => {
      guardStream(request).on("response", (message) => {
        resolve(answerOf(message));
      });
      request.on("error", reject);
      request.on("close", () => reject(new Error("the server closed the connection without an answer")));
    });
    // Node's flushHeaders would write them as UTF-8 a second time.
    if (hasBody) request.write(NOTHING);
    else request.end();
    return {
      body: request,
      answer,
      get isOnKept() {
        return request.reusedSocket;
      },
      abort: () => request.destroy(),
    };
  }
}
