/**
 * A range through etcd's RangeStream. Bound: the server is held back by flow control while the reader is
 * busy, so only a few pieces are in memory.
 */
import type { ServiceError } from "@grpc/grpc-js";
import type { Clock } from "@quorate/base";
import type { RangePiece, RangeRequest } from "@quorate/mvcc";
import type { RangeStreamResponse } from "../generated/etcd-types.ts";
import { GRPC } from "../rpc/rpc-error.ts";
import { rangeMessage, rangeResponse } from "./client-messages.ts";
import { METHODS } from "./client-methods.ts";
import type { EtcdConnection } from "./etcd-connection.ts";

/** Probed, not derived from the version: a proxy in front of etcd 3.7 reports 3.7 but may not stream. */
const unable = new WeakSet<EtcdConnection>();

/**
 * Ends early where the endpoint can't stream, fails, or is silent for `silenceMs`. Throws errors that any
 * endpoint would return, such as COMPACTED.
 */
export async function* rangePieces(
  connection: EtcdConnection,
  request: RangeRequest,
  clock: Clock,
  silenceMs: number,
): AsyncGenerator<RangePiece> {
  if (unable.has(connection) || connection.isClosed) return;
  const stream = connection.stream(METHODS.rangeStream);
  const cancel = (): void => stream.cancel();
  // A cancelled stream emits an error after its reader has gone.
  stream.on("error", () => {});
  stream.end(rangeMessage(request));
  let timer = clock.setTimer(silenceMs, cancel);
  try {
    for await (const { range_response: piece } of stream as AsyncIterable<RangeStreamResponse>) {
      timer.cancel();
      if (piece) yield { kvs: rangeResponse(piece).kvs, isLast: piece.header !== undefined };
      timer = clock.setTimer(silenceMs, cancel);
    }
  } catch (error) {
    if ((error as ServiceError).code === GRPC.UNIMPLEMENTED) unable.add(connection);
    const failure = connection.failure(error as ServiceError, clock.now());
    if (failure.outcome === "responded") throw failure;
  } finally {
    timer.cancel();
    cancel();
  }
}
