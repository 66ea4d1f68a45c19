/**
 * A call, independent of its transport: gRPC and the JSON gateway run the same handlers. A handler may reject
 * with anything; `rpcErrorOf` maps it to the client's error.
 */
import type { Steps } from "@quorate/base";
import type { MessageParts } from "./message-parts.ts";
import { rpcError } from "./rpc-error.ts";

/** What a handler may know of its call. */
export interface RpcCall {
  /** The method as "package.Service/Method". */
  readonly method: string;
  /** Milliseconds until the client's deadline; undefined if it has none. */
  readonly timeoutMs: number | undefined;
  /** The common name of the client's verified certificate. */
  readonly certificateName: string | undefined;
  /** Aborted when the client goes away or the call is over. */
  readonly signal: AbortSignal;
  /** The first value of a header of the request. */
  header(name: string): string | undefined;
}

/** Throws CANCELLED if the client has gone: for long work. */
export function checkNotCancelled(call: RpcCall): void {
  if (call.signal.aborted) throw rpcError("CANCELLED");
}

/** The same steps, which end with CANCELLED once the client has gone. */
export function* untilCancelled<Result>(steps: Steps<Result>, call: RpcCall): Steps<Result> {
  let step = steps.next();
  while (!step.done) {
    yield;
    step = call.signal.aborted ? steps.throw(rpcError("CANCELLED")) : steps.next();
  }
  return step.value;
}

/** What a client sends on a stream, one by one or as it has come. */
interface Requests<Request> extends AsyncIterable<Request> {
  /** Up to `max` queued messages, as soon as there is one; none at the end. */
  take(max: number): Promise<Request[]>;
}

/** The two directions of a streaming call. */
export interface MessageStream<Request, Response> {
  /** Ends when the client half-closes. */
  readonly requests: Requests<Request>;
  /** Sends a message or its encoded bytes. False signals backpressure: wait for `drained`. */
  send(message: Response | Uint8Array | MessageParts): boolean;
  /** Resolves when the send buffer has drained, or the client is gone. */
  drained(): Promise<void>;
}

/** One request, one response. */
export interface UnaryHandler {
  readonly kind: "unary";
  handle(request: never, call: RpcCall): Promise<unknown>;
}

/** Messages both ways; the call is over when the promise settles. */
export interface StreamHandler {
  readonly kind: "stream";
  /** It ends by itself, so a shutdown waits for it as for a unary call. */
  readonly isFinite?: boolean;
  handle(stream: MessageStream<unknown, unknown>, call: RpcCall): Promise<void>;
}

/** Handlers of one service by method. */
export type ServiceHandlers = Readonly<Record<string, UnaryHandler | StreamHandler>>;

/** Wraps a unary handler. */
export function unary<Request, Response>(
  handle: (request: Request, call: RpcCall) => Promise<Response>,
): UnaryHandler {
  return { kind: "unary", handle: handle as UnaryHandler["handle"] };
}

/** Wraps a streaming handler. */
export function streaming<Request, Response>(
  handle: (stream: MessageStream<Request, Response>, call: RpcCall) => Promise<void>,
): StreamHandler {
  return { kind: "stream", handle: handle as unknown as StreamHandler["handle"] };
}

/** Wraps a streaming handler that ends by itself. */
export function finiteStreaming<Request, Response>(
  handle: (stream: MessageStream<Request, Response>, call: RpcCall) => Promise<void>,
): StreamHandler {
  return { ...streaming(handle), isFinite: true };
}

/** The only message of a call whose requests do not stream. */
export async function onlyRequest<Request>(stream: MessageStream<Request, unknown>): Promise<Request> {
  for await (const request of stream.requests) return request;
  throw new Error("the call has no message");
}
