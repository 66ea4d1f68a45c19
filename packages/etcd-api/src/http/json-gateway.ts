/**
 * etcd's gRPC JSON gateway: every method by POST under its paths. Streams respond with one JSON object per
 * line, `{"result":…}` or `{"error":…}`, and accept a sequence of JSON objects as the body.
 */

import type { TLSSocket } from "node:tls";
import { guardStream } from "@quorate/base";
import { readableText } from "@quorate/http2";
import type { EtcdMetrics } from "../monitoring/etcd-metrics.ts";
import type { CallInterceptor } from "../rpc/call-interceptor.ts";
import { MessageQueue } from "../rpc/message-queue.ts";
import type { MessageStream, RpcCall } from "../rpc/rpc-call.ts";
import { GRPC, RpcError, rpcErrorOf } from "../rpc/rpc-error.ts";
import type { RpcMethod } from "../rpc/rpc-table.ts";
import type { HttpRequest, HttpResponse } from "./http-exchange.ts";
import { fromJson } from "./json-message.ts";
import { isLarge, JsonResponses, jsonOf } from "./json-responses.ts";
import { JsonSplitter } from "./json-splitter.ts";
import { parseJson } from "./json-text.ts";

/** gRPC codes as HTTP statuses, as the gateway's runtime maps them. */
const HTTP_STATUS: readonly number[] = [
  200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401,
];

/** The gateway of one etcd API server. */
export class JsonGateway {
  readonly #byPath = new Map<string, RpcMethod>();
  readonly #interceptor: CallInterceptor;
  readonly #metrics: EtcdMetrics;
  readonly #bodyBytesMax: number;

  constructor(
    methods: readonly RpcMethod[],
    interceptor: CallInterceptor,
    metrics: EtcdMetrics,
    bodyBytesMax: number,
  ) {
    for (const method of methods) for (const path of method.entry.paths) this.#byPath.set(path, method);
    this.#interceptor = interceptor;
    this.#metrics = metrics;
    this.#bodyBytesMax = bodyBytesMax;
  }

  /** Whether the path is a method's. */
  find(path: string): RpcMethod | undefined {
    return this.#byPath.get(path.replace(/^\/v3beta\//, "/v3/"));
  }

  /** Handles a request for a method. */
  async serve(method: RpcMethod, request: HttpRequest, response: HttpResponse): Promise<void> {
    if (request.method !== "POST") {
      sendError(response, new RpcError(GRPC.UNIMPLEMENTED, "Method Not Allowed"), 405);
      return;
    }
    const call = new HttpCall(method.fullName, request, response);
    this.#metrics.started(method, call);
    const startedAt = performance.now();
    try {
      if (method.handler.kind === "unary") await this.#unary(method, request, response, call);
      else await this.#stream(method, request, response, call);
      this.#metrics.handled(method, GRPC.OK, performance.now() - startedAt);
    } catch (error) {
      const failure = rpcErrorOf(error);
      this.#metrics.handled(method, failure.code, performance.now() - startedAt);
      const line = { error: errorBody(failure) };
      if (response.headersSent) response.end(`${JSON.stringify(line)}\n`);
      else if (method.handler.kind === "unary") sendError(response, failure);
      else sendJson(response, HTTP_STATUS[failure.code] ?? 500, line);
    }
  }

  async #unary(
    method: RpcMethod,
    request: HttpRequest,
    response: HttpResponse,
    call: RpcCall,
  ): Promise<void> {
    const message = fromJson(method.entry.request, await this.#body(request));
    this.#interceptor.check(call, message);
    if (method.handler.kind !== "unary") return;
    const reply = (await method.handler.handle(message as never, call)) as object;
    if (!isLarge(reply)) return sendJson(response, 200, jsonOf(method, reply));
    const body = new JsonResponses(method, response);
    body.send(reply);
    await body.written();
    response.end();
  }

  async #stream(
    method: RpcMethod,
    request: HttpRequest,
    response: HttpResponse,
    call: HttpCall,
  ): Promise<void> {
    if (method.handler.kind !== "stream") return;
    this.#interceptor.check(call, undefined);
    const requests = new MessageQueue<object>((paused) => (paused ? request.pause() : request.resume()));
    const splitter = new JsonSplitter(this.#bodyBytesMax);
    guardStream(request).on("data", (chunk: Buffer) => {
      try {
        for (const json of splitter.push(chunk)) requests.push(fromJson(method.entry.request, json));
      } catch (error) {
        requests.end(rpcErrorOf(error));
      }
    });
    // The end of the body is no disconnect: a watch continues after its only request.
    request.on("end", () => {
      if (!method.entry.requestStream || method.name === "LeaseKeepAlive") requests.end();
    });
    response.on("close", () => requests.end());
    const body = new JsonResponses(method, response);
    const stream: MessageStream<object, object> = {
      requests,
      send: (message) => body.send(message, '{"result":', "}\n"),
      drained: () => body.drained(),
    };
    let failure: RpcError | undefined;
    const unguard = this.#interceptor.guard(call, (error) => {
      failure = error;
      // A handler waits for the next request or, if it has only one, for the end of its call.
      requests.end(error);
      call.abort();
    });
    try {
      await method.handler.handle(stream, call);
    } catch (error) {
      failure ??= rpcErrorOf(error);
    }
    unguard();
    await body.written();
    if (failure) throw failure;
    response.end();
  }

  async #body(request: HttpRequest): Promise<unknown> {
    const text = (await readAll(request, this.#bodyBytesMax)).toString();
    if (text.trim() === "") return {};
    return parseJson(text);
  }
}

/** Reads a whole body. An oversized one is still drained, so that the client can read the error. */
function readAll(request: HttpRequest, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  return new Promise((resolve, reject) => {
    guardStream(request).on("data", (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= bytesMax) chunks.push(chunk);
      else reject(new RpcError(GRPC.RESOURCE_EXHAUSTED, "the body is too large"));
    });
    request.on("end", () => resolve(Buffer.concat(chunks)));
    request.on("close", () => reject(new RpcError(GRPC.CANCELLED, "the body ended before it was complete")));
  });
}

/** Parsing a certificate costs more than a put. */
const certificateNames = new WeakMap<TLSSocket, string | undefined>();

class HttpCall implements RpcCall {
  readonly method: string;
  readonly timeoutMs = undefined;
  readonly #request: HttpRequest;
  readonly #response: HttpResponse;
  #controller: AbortController | undefined;

  constructor(method: string, request: HttpRequest, response: HttpResponse) {
    this.method = method;
    this.#request = request;
    this.#response = response;
  }

  /**
   * Deviation: etcd's gateway drops the name of the client's certificate; ours is the one that holds the
   * connection.
   */
  get certificateName(): string | undefined {
    const socket = this.#request.socket as TLSSocket;
    if (!socket.encrypted || !socket.authorized) return undefined;
    if (!certificateNames.has(socket)) {
      const name = socket.getPeerCertificate().subject?.CN as string | string[] | undefined;
      certificateNames.set(socket, Array.isArray(name) ? name[0] : name);
    }
    return certificateNames.get(socket);
  }

  get signal(): AbortSignal {
    return this.#ensureController().signal;
  }

  abort(): void {
    this.#ensureController().abort();
  }

  #ensureController(): AbortController {
    if (!this.#controller) {
      const controller = new AbortController();
      this.#controller = controller;
      if (this.#response.destroyed) controller.abort();
      else this.#response.on("close", () => controller.abort());
    }
    return this.#controller;
  }

  header(name: string): string | undefined {
    const value = this.#request.headers[name] ?? this.#request.headers[`grpc-metadata-${name}`];
    const first = Array.isArray(value) ? value[0] : value;
    return first === undefined ? undefined : readableText(first);
  }
}

function errorBody(error: RpcError): object {
  return { code: error.code, message: error.details };
}

function sendError(response: HttpResponse, error: RpcError, status?: number): void {
  sendJson(response, status ?? HTTP_STATUS[error.code] ?? 500, errorBody(error));
}

function sendJson(response: HttpResponse, status: number, body: object): void {
  const bytes = Buffer.from(JSON.stringify(body));
  response.writeHead(status, { "content-type": "application/json", "content-length": bytes.length });
  response.end(bytes);
}
