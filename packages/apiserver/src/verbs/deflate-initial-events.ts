/**
 * Sends the initial events of a large compressed watch list, which is how client-go starts an informer. They
 * share the cache of compressed lists: the next informer pays only for the objects that have changed.
 */
import { untilDrained } from "@quorate/base";
import { afterTimeSlice, type ByteSource, InitialEvent, type StoredObject } from "@quorate/registry";
import { bulkLane } from "../response/bulk-lane.ts";
import { ChunkWriter } from "../response/chunk-writer.ts";
import type { EncodedItems, Piece } from "../response/deflated-items.ts";
import type { GzipSink } from "../response/gzip-sink.ts";
import type { FrameEncoder, WatchObserver } from "./watch-writer.ts";

/** More than a node has pods: what only one kubelet asks for is not worth keeping. */
export const CACHED_EVENTS_MIN = 256;

/** The objects as ADDED events. */
export function initialEvents(items: readonly StoredObject[], frame: FrameEncoder): EncodedItems {
  const encode = (start: number, end: number): Buffer[] => {
    const parts: ByteSource[] = [];
    for (let at = start; at < end; at++) frame(new InitialEvent(items[at]!), parts);
    const out = new ChunkWriter();
    for (const part of parts) out.writeSource(part);
    return out.end();
  };
  return { items, encode };
}

/** As fast as the client reads. Resolves when all is sent, or the watch has ended. */
export async function sendPieces(
  pieces: Iterable<Piece>,
  sink: GzipSink,
  observer: WatchObserver,
): Promise<void> {
  for (const piece of pieces) {
    const deflated = await piece.deflated;
    await (bulkLane.next(deflated.length) ?? afterTimeSlice());
    if (sink.destroyed || sink.writableEnded) return;
    observer.sent(piece.itemCount, piece.length);
    if (!sink.writeDeflated(deflated, piece)) await untilDrained(sink, sink);
  }
}
