/**
 * The body of a list, joined from the bytes of its items: head, items in large pieces, tail. Nothing is
 * encoded again.
 */
import { takeBlock } from "@quorate/http2";
import { formatShardSelector, goJson, type JsonObject } from "@quorate/object";
import type { ListResult, StoredObject } from "@quorate/registry";
import { PIECE_BYTES_MAX } from "./bulk-lane.ts";
import { ChunkWriter } from "./chunk-writer.ts";
import type { EncodedList } from "./deflated-items.ts";
import type { ListBody } from "./repeated-lists.ts";
import { partialHead, type ResourceCodec } from "./resource-codec.ts";

const COMMA = 0x2c;
const OPEN_BRACE = 0x7b;
/** A comma and an opening brace. */
const SEPARATOR_BYTES = 2;
/** Larger items are sent from the cache without copying. */
const COPIED_BYTES_MAX = PIECE_BYTES_MAX / 4;
const TAIL = Buffer.from("]}\n");

/** metadata of a list, in kube-apiserver's order; empty parts left out. */
export function listMetadata(result: ListResult): JsonObject {
  return {
    resourceVersion: String(result.revision),
    ...(result.continue ? { continue: result.continue } : {}),
    ...(result.remainingItemCount ? { remainingItemCount: result.remainingItemCount } : {}),
    ...(result.shardSelector && { shardInfo: { selector: formatShardSelector(result.shardSelector) } }),
  };
}

/**
 * The same for a list of whole objects. Compat: that of custom resources always has `continue`, which clients
 * without types read on every page.
 */
export function objectListMetadata(codec: ResourceCodec, result: ListResult): JsonObject {
  const metadata = listMetadata(result);
  return codec.itemsNameKind ? { continue: "", ...metadata } : metadata;
}

/** `{"kind":...,"apiVersion":...,"metadata":{...},"items":[`. */
function listHead(kind: string, apiVersion: string, metadata: JsonObject): Buffer {
  return Buffer.from(
    `{"kind":"${kind}","apiVersion":"${apiVersion}","metadata":${goJson(metadata)},"items":[`,
  );
}

/** What precedes the items of a list in JSON. */
export function jsonListHead(codec: ResourceCodec, result: ListResult): Buffer {
  return listHead(codec.listKind.kind, codec.apiVersion, objectListMetadata(codec, result));
}

/** A list in JSON. */
export function jsonListBody(codec: ResourceCodec, items: ListResult["items"]): ListBody {
  const parts = new Array<Buffer>(items.length);
  let length = TAIL.length + Math.max(0, items.length - 1);
  for (let i = 0; i < items.length; i++) {
    const json = codec.json(items[i]!);
    parts[i] = json;
    length += json.length - codec.itemOffset(json) + 1;
  }
  return {
    length,
    head: (result) => jsonListHead(codec, result),
    chunks: (head) => joinItems(codec, head, parts),
    inRuns: (head) => jsonInRuns(codec, head, items),
  };
}

function* joinItems(codec: ResourceCodec, head: Buffer, parts: readonly Buffer[]): Generator<Buffer> {
  let chunk = takeBlock(PIECE_BYTES_MAX);
  let at = head.copy(chunk);
  for (let i = 0; i < parts.length; i++) {
    const json = parts[i]!;
    const start = codec.itemOffset(json);
    const copied = json.length > COPIED_BYTES_MAX ? 0 : json.length;
    if (at + copied + SEPARATOR_BYTES + TAIL.length > PIECE_BYTES_MAX) {
      yield chunk.subarray(0, at);
      chunk = takeBlock(PIECE_BYTES_MAX);
      at = 0;
    }
    if (i > 0) chunk[at++] = COMMA;
    chunk[at++] = OPEN_BRACE;
    if (copied > 0) {
      at += json.copy(chunk, at, start);
      continue;
    }
    yield chunk.subarray(0, at);
    yield json.subarray(start);
    chunk = takeBlock(PIECE_BYTES_MAX);
    at = 0;
  }
  at += TAIL.copy(chunk, at);
  yield chunk.subarray(0, at);
}

/** A list in JSON whose items are converted as they are sent, so that it is never in memory as a whole. */
export function* convertedListChunks(codec: ResourceCodec, result: ListResult): Generator<Buffer> {
  const out = new ChunkWriter();
  out.write(jsonListHead(codec, result));
  for (const [i, item] of result.items.entries()) {
    writeItem(out, i > 0 ? ",{" : "{", codec, item);
    if (out.hasFull) yield* out.take();
  }
  out.write(TAIL);
  yield* out.end();
}

/** The first item has no comma before it, so it belongs to the head. */
export function jsonInRuns(codec: ResourceCodec, head: Buffer, all: ListResult["items"]): EncodedList {
  const first = all[0] && codec.json(all[0]);
  const items = all.slice(1);
  return {
    head: first ? Buffer.concat([head, Buffer.from("{"), first.subarray(codec.itemOffset(first))]) : head,
    items,
    tail: TAIL,
    encode: (start, end) => {
      const out = new ChunkWriter();
      for (let i = start; i < end; i++) writeItem(out, ",{", codec, items[i]!);
      return out.end();
    },
  };
}

function writeItem(out: ChunkWriter, before: string, codec: ResourceCodec, item: StoredObject): void {
  const json = codec.peekJson(item);
  out.writeText(before);
  out.write(json.subarray(codec.itemOffset(json)));
}

/** PartialObjectMetadataList: the metadata is cut from the bytes of each object. */
export function* partialListChunks(result: ListResult, metaVersion: string): Generator<Buffer> {
  const apiVersion = `meta.k8s.io/${metaVersion}`;
  if (result.items.length === 0) {
    // Compat: kube-apiserver omits the list here, where full lists have an empty one.
    const head = listHead("PartialObjectMetadataList", apiVersion, listMetadata(result));
    yield Buffer.from(`${head.toString().slice(0, -1)}null}\n`);
    return;
  }
  const out = new ChunkWriter();
  out.write(listHead("PartialObjectMetadataList", apiVersion, listMetadata(result)));
  let before = Buffer.from(partialHead(metaVersion));
  const between = Buffer.from(`},${partialHead(metaVersion)}`);
  for (const item of result.items) {
    out.write(before);
    out.write(item.peekMetadataJson());
    before = between;
    if (out.hasFull) yield* out.take();
  }
  out.writeText("}]}\n");
  yield* out.end();
}
