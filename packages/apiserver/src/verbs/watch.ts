/** GET of a collection with `watch=1`, and the legacy paths under /watch/. */

import type { ResponseSink } from "@quorate/http2";
import type { ByteSource } from "@quorate/registry";
import { laggingWatch } from "../faults/lagging-watch.ts";
import { scopeOf } from "../metrics/request-labels.ts";
import { parseWatchOptions, readShardSelector } from "../request/list-options.ts";
import { RequestQuery } from "../request/request-query.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { canJoinGzip } from "../response/gzip-frame.ts";
import { GzipSink } from "../response/gzip-sink.ts";
import { CONTENT_TYPES, type MediaType, WATCH_OFFER } from "../response/media-type.ts";
import type { ResourceCodec } from "../response/resource-codec.ts";
import { takesGzip } from "../response/send-chunks.ts";
import { frameEncoder } from "../response/watch-frames.ts";
import { openWebSocket, wantsWebSocket } from "../response/web-socket-sink.ts";
import { deflateInitialEvents } from "./deflate-initial-events.ts";
import { OpenWatch } from "./open-watch.ts";
import { type FrameEncoder, WatchWriter } from "./watch-writer.ts";

const FRAME_LENGTH_BYTES = 4;

const encoders = new WeakMap<ResourceCodec, Map<string, FrameEncoder>>();

/** Responds with events until the watch ends; resolves once it is open. */
export async function watchObjects(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec } = request;
  const { representation } = api;
  const media = representation.negotiate(exchange, WATCH_OFFER, codec);
  const name = request.info.verbByPath ? request.name : "";
  const parsed = parseWatchOptions(
    request.query,
    request.resource,
    { namespace: request.namespace, name },
    request.api.schema.gates,
  );
  const shard = readShardSelector(request.query, api.schema.gates);
  const options = shard ? { ...parsed.options, shardSelector: await shard } : parsed.options;
  const cursor = await request.enterStore().watch(options);
  const watch = exchange.faults?.lagMs ? laggingWatch(cursor, api.clock, exchange.faults.lagMs) : cursor;
  const isMessages = wantsWebSocket(exchange);
  const isWatchList = parsed.options.sendInitialEvents === true && parsed.options.allowBookmarks;
  const sink = isMessages
    ? await openWebSocket(exchange, media.encoding === "json")
    : beginStream(request, media, isWatchList);
  if (sink === undefined) {
    watch.close();
    return;
  }
  const frame = encoderOf(request, media);
  const open = new OpenWatch(api, exchange, api.watchMetrics.of(request.resource));
  const writer = new WatchWriter(watch, sink, isMessages ? messageEncoder(frame, media) : frame, open);
  exchange.openResponse = open;
  api.watches.add(writer, lifeMs(request, parsed.timeoutSeconds), exchange.request.socket);
  writer.start(
    isWatchList ? () => endInitialEvents(request, sink) : undefined,
    sink instanceof GzipSink ? deflateInitialEvents(request, media, { watch, frame, sink, open }) : undefined,
  );
  letOthersIn(request);
  // The parsed query is a fifth of what an open watch would retain. Only Tables and metrics read it later.
  if (media.form !== "Table" && !exchange.query.has("dryRun")) exchange.query = RequestQuery.empty;
}

/** Watches share their encoders, except those of Tables, which have state. */
function encoderOf({ api, exchange, codec }: ResourceRequest, media: MediaType): FrameEncoder {
  const { schema, representation } = api;
  if (media.form === "Table") {
    return frameEncoder(schema, codec, media, () => representation.tableOptions(exchange, media));
  }
  let known = encoders.get(codec);
  if (known === undefined) {
    known = new Map();
    encoders.set(codec, known);
  }
  const key = `${media.encoding} ${media.form} ${media.metaVersion}`;
  if (!known.has(key)) known.set(key, frameEncoder(schema, codec, media, noTable));
  return known.get(key)!;
}

function noTable(): never {
  throw new Error("only a watch of Tables has table options");
}

/** Sends the headers; a watch list is compressed if the client accepts gzip (WatchListCompression). */
function beginStream(
  { api, exchange }: ResourceRequest,
  media: MediaType,
  isWatchList: boolean,
): ResponseSink | undefined {
  const isGzip =
    isWatchList &&
    canJoinGzip &&
    takesGzip(exchange, 0, 0) &&
    api.schema.gates.isEnabled("WatchListCompression");
  if (!isGzip) return exchange.begin(200, contentTypeOf(media));
  const headers = { "content-encoding": "gzip", vary: "Accept-Encoding" };
  const sink = exchange.begin(200, contentTypeOf(media), headers);
  return sink && new GzipSink(sink);
}

function endInitialEvents({ api, exchange, resource, info }: ResourceRequest, sink: ResponseSink): void {
  if (sink instanceof GzipSink) sink.stopDeflating();
  const scope = info.name === "" ? scopeOf(exchange) : "resource";
  api.watchMetrics.listed(resource, scope, exchange.timing.elapsedMs / 1000);
}

/** Bound: a client that reads its initial events slowly does not hold APF seats for long. */
function letOthersIn({ api, exchange: { ticket } }: ResourceRequest): void {
  if (ticket?.request.state !== "running") return;
  api.clock.setTimer(api.limits.requestTimeoutMs, () => ticket.end(true));
}

function contentTypeOf({ encoding }: MediaType): string {
  const type = CONTENT_TYPES[encoding];
  return encoding === "json" ? type : `${type};stream=watch`;
}

/** WebSocket messages are delimited, so each is one part, and a protobuf frame needs no length prefix. */
function messageEncoder(frame: FrameEncoder, { encoding }: MediaType): FrameEncoder {
  const encode: FrameEncoder = (event, messages) => {
    const parts: ByteSource[] = [];
    frame(event, parts);
    const whole = wholeFrame(parts);
    messages.push(encoding === "json" ? whole : whole.subarray(FRAME_LENGTH_BYTES));
  };
  return Object.assign(encode, { isDecoding: frame.isDecoding });
}

/** A frame that is one buffer already stays shared between watchers. */
function wholeFrame(parts: readonly ByteSource[]): Buffer {
  if (parts.length === 1 && Buffer.isBuffer(parts[0])) return parts[0];
  const whole = Buffer.allocUnsafe(parts.reduce((bytes, { length }) => bytes + length, 0));
  let at = 0;
  for (const part of parts) at += part.copy(whole, at);
  return whole;
}

/** Without timeoutSeconds, the timeout is jittered so that watches don't all reconnect together. */
function lifeMs({ api }: ResourceRequest, timeoutSeconds: number | undefined): number {
  if (timeoutSeconds !== undefined) return timeoutSeconds * 1000;
  return api.limits.minRequestTimeoutSeconds * 1000 * (1 + api.random.next());
}
