/**
 * Sends the initial events of a large compressed watch list, which is how client-go starts an informer. They
 * share the cache of compressed lists: the next informer pays only for the objects that have changed.
 */
import { untilDrained } from "@quorate/base";
import {
  afterTimeSlice,
  type ByteSource,
  InitialEvent,
  type ObjectWatch,
  type StoredObject,
} from "@quorate/registry";
import type { ResourceRequest } from "../resource-request.ts";
import { bulkLane } from "../response/bulk-lane.ts";
import { copyToChunks } from "../response/chunk-writer.ts";
import type { EncodedItems, Piece } from "../response/deflated-items.ts";
import type { GzipSink } from "../response/gzip-sink.ts";
import type { MediaType } from "../response/media-type.ts";
import type { FrameEncoder, WatchObserver } from "./watch-writer.ts";

/** More than a node has pods: what only one kubelet asks for is not worth keeping. */
const CACHED_EVENTS_MIN = 256;

/** A watch list that has sent only its headers. */
interface WatchList {
  readonly watch: ObjectWatch;
  readonly frame: FrameEncoder;
  readonly sink: GzipSink;
  readonly open: WatchObserver;
}

/** Resolves when they are sent or the watch has ended. Undefined: they are left to the watch's writer. */
export function deflateInitialEvents(
  { api, codec }: ResourceRequest,
  media: MediaType,
  list: WatchList,
): Promise<void> | undefined {
  // The rows of a Table hold ages.
  if (media.form === "Table") return undefined;
  const objects = list.watch.takeInitial?.((all) => (all.length >= CACHED_EVENTS_MIN ? all : undefined));
  if (objects === undefined) return undefined;
  return sendPieces(api.representation.deflateEvents(addedEvents(objects, list.frame), codec, media), list);
}

function addedEvents(items: readonly StoredObject[], frame: FrameEncoder): EncodedItems {
  const encode = (start: number, end: number): Buffer[] => {
    const parts: ByteSource[] = [];
    for (let at = start; at < end; at++) frame(new InitialEvent(items[at]!), parts);
    return copyToChunks(parts);
  };
  return { items, encode };
}

async function sendPieces(pieces: Iterable<Piece>, { sink, open }: WatchList): Promise<void> {
  for (const piece of pieces) {
    const deflated = await piece.deflated;
    await (bulkLane.next(deflated.length) ?? afterTimeSlice());
    if (sink.destroyed || sink.writableEnded) return;
    open.sent(piece.itemCount, piece.length);
    if (!sink.writeDeflated(deflated, piece)) await untilDrained(sink, sink);
  }
}
