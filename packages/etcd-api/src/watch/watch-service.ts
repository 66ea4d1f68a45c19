/** etcd's Watch service: each call is one stream of many watches. */

import { SystemClock } from "@quorate/base";
import type { AccessCheck } from "../auth/access-check.ts";
import type { Partially } from "../codec/message-codec.ts";
import type { EtcdBackend } from "../etcd-backend.ts";
import type * as pb from "../generated/etcd-types.ts";
import { type MessageStream, type RpcCall, type ServiceHandlers, streaming } from "../rpc/rpc-call.ts";
import { FanOutPace } from "./fan-out-pace.ts";
import { WatchStream, type WatchStreamOptions } from "./watch-stream.ts";

/** The handlers of etcdserverpb.Watch. */
export class WatchService {
  readonly #backend: EtcdBackend;
  readonly #access: AccessCheck;
  readonly #options: WatchStreamOptions;
  readonly #streams = new Set<WatchStream>();

  constructor(backend: EtcdBackend, access: AccessCheck, options: Omit<WatchStreamOptions, "pace">) {
    this.#backend = backend;
    this.#access = access;
    this.#options = { ...options, pace: new FanOutPace(new SystemClock()) };
  }

  /** Open streams, the watches on them, and the events that wait for their clients. */
  get counts(): { watchStreams: number; watches: number; pendingEvents: number } {
    const counts = { watchStreams: this.#streams.size, watches: 0, pendingEvents: 0 };
    for (const stream of this.#streams) {
      counts.watches += stream.size;
      counts.pendingEvents += stream.pendingEvents;
    }
    return counts;
  }

  handlers(): ServiceHandlers {
    return {
      Watch: streaming((stream: MessageStream<pb.WatchRequest, Partially<pb.WatchResponse>>, call) =>
        this.#watch(stream, call),
      ),
    };
  }

  async #watch(
    stream: MessageStream<pb.WatchRequest, Partially<pb.WatchResponse>>,
    call: RpcCall,
  ): Promise<void> {
    const watches = new WatchStream(this.#backend, this.#access, stream, call, this.#options);
    this.#streams.add(watches);
    try {
      for await (const request of stream.requests) {
        if (request.create_request) watches.create(request.create_request);
        else if (request.cancel_request) watches.cancel(request.cancel_request.watch_id);
        else if (request.progress_request) watches.requestProgress();
        // Like etcd, ignore an empty request.
      }
      // A client that has half-closed still receives events.
      await over(call.signal);
    } finally {
      watches.close();
      this.#streams.delete(watches);
    }
  }
}

/** Resolves when the call is over. */
function over(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
