/** The messages of a streaming gRPC call, both ways. */

import type { H2Stream } from "@quorate/http2";
import type { EtcdMetrics } from "../monitoring/etcd-metrics.ts";
import { MessageParts } from "../rpc/message-parts.ts";
import { MessageQueue } from "../rpc/message-queue.ts";
import type { MessageStream } from "../rpc/rpc-call.ts";
import { GRPC, type RpcError } from "../rpc/rpc-error.ts";
import type { RpcMethod } from "../rpc/rpc-table.ts";
import { HEADERS_BLOCK, sendMessage, trailersBlock } from "./grpc-framing.ts";

/** What a handler sees of a stream. */
export class GrpcStream implements MessageStream<unknown, unknown> {
  readonly requests: MessageQueue<unknown>;
  readonly #stream: H2Stream;
  readonly #method: RpcMethod;
  readonly #metrics: EtcdMetrics;
  #waiting: (() => void)[] = [];
  #hasSentHeaders = false;
  #isClosed = false;
  #isBlocked = false;

  /** `pause` is called when the handler falls behind, and when it has caught up. */
  constructor(stream: H2Stream, method: RpcMethod, metrics: EtcdMetrics, pause: (isPaused: boolean) => void) {
    this.requests = new MessageQueue(pause);
    this.#stream = stream;
    this.#method = method;
    this.#metrics = metrics;
  }

  /** A message of the client. */
  received(message: unknown): void {
    this.#metrics.received(this.#method);
    this.requests.push(message);
  }

  send(message: unknown): boolean {
    if (this.#isClosed) return true;
    this.#sendHeaders();
    this.#metrics.sent(this.#method);
    const bytes = message instanceof MessageParts ? message : this.#method.response.encode(message as object);
    this.#isBlocked = !sendMessage(this.#stream, bytes);
    return !this.#isBlocked;
  }

  drained(): Promise<void> {
    if (this.#isClosed || !this.#isBlocked) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** The send buffer has drained. */
  noteDrained(): void {
    this.#isBlocked = false;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /** Ends the call with its status, unless the client is gone. */
  finish(failure: RpcError | undefined): void {
    if (!this.#isClosed) {
      this.#sendHeaders();
      const trailers = trailersBlock(failure?.code ?? GRPC.OK, failure?.details ?? "");
      this.#stream.end({ trailers });
    }
    this.close();
  }

  /** Nothing is sent any more. */
  close(): void {
    this.#isClosed = true;
    this.requests.end();
    this.noteDrained();
  }

  #sendHeaders(): void {
    if (this.#hasSentHeaders) return;
    this.#hasSentHeaders = true;
    this.#stream.respond(HEADERS_BLOCK);
  }
}
