/**
 * Writes objects and lists as the client wants them: JSON, YAML or protobuf; as they are, as Table or as
 * PartialObjectMetadata.
 */
import type { Clock } from "@quorate/base";
import { STREAMED_BYTES_MAX } from "@quorate/flow";
import { BLOCK_BYTES_MAX } from "@quorate/http2";
import {
  type GroupVersionKind,
  goJson,
  type JsonObject,
  type KubernetesObject,
  parseJson,
  type Status,
} from "@quorate/object";
import {
  type ByteSource,
  beforeDecoding,
  DecodingPace,
  type ListResult,
  type StoredObject,
} from "@quorate/registry";
import {
  encodeProtobuf,
  protobufListFrame,
  type ResourceTable,
  type SchemaRegistry,
  wrapProtobuf,
} from "@quorate/schema";
import type { Exchange } from "../exchange.ts";
import { STAGE } from "../timing/stage-times.ts";
import { auditList } from "./audit-list.ts";
import { deflateStrategy } from "./deflate-strategy.ts";
import { DeflatedItems, type EncodedItems, type Piece } from "./deflated-items.ts";
import { indentListChunks } from "./indent-json.ts";
import {
  convertedListChunks,
  jsonInRuns,
  jsonListBody,
  jsonListHead,
  listMetadata,
  partialListChunks,
} from "./list-chunks.ts";
import { CONTENT_TYPES, type MediaType, negotiate, type Offer, wantsPretty } from "./media-type.ts";
import { isLargeYaml, largeYamlBody, objectBody } from "./object-body.ts";
import { protobufListChunks } from "./protobuf-list-chunks.ts";
import { type ListBody, RepeatedLists } from "./repeated-lists.ts";
import { PARTIAL, partialJson, ResourceCodec } from "./resource-codec.ts";
import { type Chunk, type ChunkedBody, sendChunks, takesGzip } from "./send-chunks.ts";
import { parseIncludeObject, rowTable, type TableOptions, tableChunks } from "./table-chunks.ts";
import { yamlListChunks, yamlListOf } from "./yaml-list-chunks.ts";

/** Bound: bytes of objects that are converted to JSON in one turn. */
const CONVERTED_BYTES_MAX = 1 << 20;
const NO_FRAME = { head: Buffer.alloc(0), tail: Buffer.alloc(0) };
/** A body in pieces, with its length where that is known. */
type Chunks = Omit<ChunkedBody, "contentType" | "gzip">;

const PARTIAL_LIST: GroupVersionKind = { ...PARTIAL, kind: "PartialObjectMetadataList" };

/** Created once per server; caches one codec per resource. */
export class Representation {
  readonly #schema: SchemaRegistry;
  readonly #clock: Clock;
  /** Undefined: responses are never compressed. */
  readonly #gzipThresholdBytes: number | undefined;
  readonly #repeated: RepeatedLists;
  readonly #deflated: DeflatedItems;
  readonly #codecs = new WeakMap<ResourceTable, ResourceCodec>();

  constructor(schema: SchemaRegistry, clock: Clock, gzipThresholdBytes: number) {
    this.#schema = schema;
    this.#clock = clock;
    this.#repeated = new RepeatedLists(clock);
    this.#deflated = new DeflatedItems(clock);
    this.#gzipThresholdBytes = schema.gates.isEnabled("APIResponseCompression")
      ? gzipThresholdBytes
      : undefined;
  }

  /** A response of unknown length counts as large. */
  #takesGzip(exchange: Exchange, bytes: number | undefined): boolean {
    const threshold = this.#gzipThresholdBytes;
    return threshold !== undefined && takesGzip(exchange, bytes ?? threshold, threshold);
  }

  codecOf(resource: ResourceTable): ResourceCodec {
    let codec = this.#codecs.get(resource);
    if (codec === undefined) {
      codec = new ResourceCodec(this.#schema, resource);
      this.#codecs.set(resource, codec);
    }
    return codec;
  }

  /** Negotiates a media type from `offer` for objects of `codec`; throws a 406. Call it before any change. */
  negotiate(exchange: Exchange, offer: Offer, codec?: ResourceCodec): MediaType {
    const media = negotiate(exchange.headers.accept, offer, codec?.hasProtobuf);
    if (media.encoding !== "json" || media.pretty) return media;
    const pretty = wantsPretty(exchange.query.text1("pretty"), exchange.headers["user-agent"]);
    return pretty ? { ...media, pretty } : media;
  }

  /** Responds with one stored object; where it returns a promise, when that resolves. */
  sendObject(
    exchange: Exchange,
    status: number,
    stored: StoredObject,
    codec: ResourceCodec,
    media: MediaType,
  ): void | Promise<void> {
    const send = () => {
      exchange.audit?.respondedWith(() => this.#objectAsSent(exchange, stored, codec, media));
      const bytes = this.#objectBytes(exchange, stored, codec, media);
      if (isLargeYaml(bytes, media))
        return largeYamlBody(bytes).then((body) => this.#sendOne(exchange, status, media, body));
      const body = media.encoding === "protobuf" ? bytes : objectBody(bytes, media);
      return this.#sendOne(exchange, status, media, body);
    };
    const pause = (isDecoded(media) || exchange.audit?.wantsResponse) && beforeDecoding([stored]);
    return pause ? pause.then(send) : send();
  }

  #objectAsSent(exchange: Exchange, stored: StoredObject, codec: ResourceCodec, media: MediaType) {
    if (media.form === "") return codec.decode(stored);
    const json = this.#objectBytes(exchange, stored, codec, { ...media, encoding: "json" });
    return parseJson(json.toString()) as KubernetesObject;
  }

  #sendOne(exchange: Exchange, status: number, media: MediaType, body: Buffer): void | Promise<void> {
    const contentType = CONTENT_TYPES[media.encoding];
    if (!this.#takesGzip(exchange, body.length)) return exchange.respond(status, contentType, body);
    const gzipStrategy = deflateStrategy(body);
    return sendChunks(exchange, status, { contentType, chunks: [body], gzip: true, gzipStrategy });
  }

  /** Protobuf, or compact JSON for all other encodings. */
  #objectBytes(exchange: Exchange, stored: StoredObject, codec: ResourceCodec, media: MediaType): Buffer {
    const { form, encoding } = media;
    if (form === "") {
      if (encoding === "protobuf") return wrapProtobuf(codec.resource, codec.message(stored));
      return codec.json(stored);
    }
    if (form === "Table") {
      const object = codec.decode(stored);
      const json = rowTable(
        codec.kind.printer,
        object,
        goJson(codec.kind.printer.columns),
        this.tableOptions(exchange, media),
      );
      return Buffer.from(json);
    }
    if (encoding === "protobuf") {
      return wrapProtobuf({ ...PARTIAL, version: media.metaVersion }, codec.partialMessage(stored));
    }
    return partialJson(stored.peekMetadataJson(), media.metaVersion);
  }

  tableOptions(exchange: Exchange, media: MediaType): TableOptions {
    return {
      metaVersion: media.metaVersion,
      include: parseIncludeObject(exchange.query),
      nowMs: this.#clock.wallMs(),
    };
  }

  /** Responds with an object that is not stored: reviews, Status, Scale. */
  sendValue(
    exchange: Exchange,
    status: number,
    kind: GroupVersionKind,
    value: KubernetesObject | JsonObject,
    media: MediaType,
  ): void {
    if (kind.kind === "Status") exchange.audit?.respondedStatus(value as unknown as Status);
    else if (media.form === "Table") {
      const json = () => this.valueBytes(exchange, kind, value, { ...media, encoding: "json" });
      exchange.audit?.respondedWith(() => parseJson(json().toString()) as KubernetesObject);
    } else exchange.audit?.respondedWith(() => value as KubernetesObject);
    exchange.respond(status, CONTENT_TYPES[media.encoding], this.valueBytes(exchange, kind, value, media));
  }

  /** Such an object as it is sent. */
  valueBytes(
    exchange: Exchange,
    kind: GroupVersionKind,
    value: KubernetesObject | JsonObject,
    media: MediaType,
  ): Buffer {
    if (media.form === "Table") {
      const options = this.tableOptions(exchange, media);
      const { printer } = this.#schema.kindOf(kind);
      const json = rowTable(printer, value as KubernetesObject, goJson(printer.columns), options);
      return objectBody(Buffer.from(json), media);
    }
    if (media.encoding === "protobuf") return encodeProtobuf(this.#schema, kind, value as JsonObject);
    return objectBody(Buffer.from(goJson(value)), media);
  }

  /** Responds with a list; resolves when it has been sent. */
  async sendList(
    exchange: Exchange,
    result: ListResult,
    codec: ResourceCodec,
    media: MediaType,
  ): Promise<void> {
    exchange.timing.enter(STAGE.work);
    if (exchange.audit?.wantsResponse) {
      const table = media.form === "Table" ? this.tableOptions(exchange, media) : undefined;
      await auditList(exchange.audit, result, { codec, media, table });
    }
    const pause = isDecoded(media) && beforeDecoding(result.items);
    if (pause) await pause;
    if (media.encoding === "yaml") {
      const list = yamlListOf(codec, result, media, () => this.tableOptions(exchange, media));
      if (list) return this.#sendChunks(exchange, media, joined(yamlListChunks(list)));
      const chunks = await Promise.all(this.#listChunks(exchange, result, codec, media).chunks);
      const json = Buffer.concat(chunks).subarray(0, -1);
      return this.#sendWhole(
        exchange,
        media,
        isLargeYaml(json, media) ? await largeYamlBody(json) : objectBody(json, media),
      );
    }
    if (media.pretty) {
      const { chunks } = this.#listChunks(exchange, result, codec, media);
      return this.#sendChunks(exchange, media, joined(indentListChunks(chunks)));
    }
    if (media.encoding === "protobuf" || (media.form === "" && !needsConverting(codec, result)))
      return this.#sendItems(exchange, result, codec, media);
    return this.#sendChunks(exchange, media, this.#listChunks(exchange, result, codec, media));
  }

  /** The initial events of a watch list as compressed pieces. */
  deflateEvents(events: EncodedItems, codec: ResourceCodec, media: MediaType): Iterable<Piece> {
    return this.#deflated.pieces(`watch,${formOf(codec, media)}`, events);
  }

  /** A list that is joined from the bytes of its objects. */
  async #sendItems(exchange: Exchange, result: ListResult, codec: ResourceCodec, media: MediaType) {
    const form = formOf(codec, media);
    const { items } = result;
    const repeated = this.#repeated.find(form, items);
    const body =
      repeated?.body ??
      (media.encoding === "json"
        ? jsonListBody(codec, items)
        : await this.#protobufList(result, codec, media));
    if (repeated) repeated.readers++;
    else this.#repeated.note(form, items, body);
    try {
      const head = body.head(result);
      await this.#sendChunks(exchange, media, {
        length: head.length + body.length,
        chunks: (repeated ?? body).chunks(head),
        gzipChunks: () => this.#deflated.gzip(form, body.inRuns(head)),
      });
    } finally {
      if (repeated) repeated.readers--;
    }
  }

  /** Bodies of unknown length are long ones. */
  #sendChunks(exchange: Exchange, media: MediaType, body: Chunks): Promise<void> {
    const { length } = body;
    if (length !== undefined) exchange.ticket?.holds(Math.min(length, STREAMED_BYTES_MAX));
    const gzip = this.#takesGzip(exchange, length);
    const contentType = CONTENT_TYPES[media.encoding];
    return sendChunks(exchange, 200, { ...body, contentType, gzip });
  }

  #listChunks(exchange: Exchange, result: ListResult, codec: ResourceCodec, media: MediaType): Chunks {
    if (media.form === "Table") {
      const options = this.tableOptions(exchange, media);
      const metadata = listMetadata({ ...result, shardSelector: undefined });
      return joined(tableChunks(codec, result.items, metadata, options));
    }
    if (media.form === "PartialObjectMetadataList")
      return joined(partialListChunks(result, media.metaVersion));
    const inRuns = () => jsonInRuns(codec, jsonListHead(codec, result), result.items);
    return {
      chunks: convertedListChunks(codec, result),
      gzipChunks: () => this.#deflated.gzip(formOf(codec, media), inRuns()),
    };
  }

  #sendWhole(exchange: Exchange, media: MediaType, body: Buffer): Promise<void> | void {
    const contentType = CONTENT_TYPES[media.encoding];
    const gzip = this.#takesGzip(exchange, body.length);
    if (!gzip && body.length <= BLOCK_BYTES_MAX) return exchange.respond(200, contentType, body);
    exchange.ticket?.holds(body.length);
    // Sent in pieces, so that the request lasts while its client reads and other requests can run.
    return sendChunks(exchange, 200, { contentType, chunks: piecesOf(body), length: body.length, gzip });
  }

  async #protobufList(result: ListResult, codec: ResourceCodec, media: MediaType): Promise<ListBody> {
    const isPartial = media.form !== "";
    const messages: ByteSource[] = [];
    const pace = new DecodingPace();
    for (const item of result.items) {
      messages.push(codec.listedMessage(item, isPartial));
      const pause = pace.after(item);
      if (pause) await pause;
    }
    const kind = isPartial ? { ...PARTIAL_LIST, version: media.metaVersion } : codec.listKind;
    const frameOf = (list: ListResult) => protobufListFrame(this.#schema, kind, listMetadata(list), messages);
    const { length, head: first, tail, itemTag } = frameOf(result);
    return {
      length: length - first.length,
      head: (list) => (list === result ? first : frameOf(list).head),
      chunks: (head) => protobufListChunks({ head, tail, itemTag }, messages),
      inRuns: (head) => ({
        head,
        items: result.items,
        tail,
        encode: (start, end) => protobufListChunks({ ...NO_FRAME, itemTag }, messages.slice(start, end)),
      }),
    };
  }
}

/** Whether each response of this form is made anew from its objects. */
function isDecoded({ form, encoding }: MediaType): boolean {
  return form === "Table" || encoding === "yaml";
}

/** Whether so much of a list has to be converted to JSON that other requests must run in between. */
function needsConverting(codec: ResourceCodec, { items }: ListResult): boolean {
  let bytes = 0;
  for (const item of items) {
    if (!codec.holdsJson(item)) bytes += item.bytes;
    if (bytes > CONVERTED_BYTES_MAX) return true;
  }
  return false;
}

/** Lists of the same form have the same bytes for the same object. */
function formOf(codec: ResourceCodec, { encoding, form, metaVersion }: MediaType): string {
  return `${encoding},${form},${metaVersion},${codec.apiVersion},${codec.listKind.kind}`;
}

function* piecesOf(body: Buffer): Generator<Buffer> {
  for (let at = 0; at < body.length; at += BLOCK_BYTES_MAX) yield body.subarray(at, at + BLOCK_BYTES_MAX);
}

/** A body of one chunk has a known length; buffering more chunks to learn it does not pay. */
function joined(chunks: Generator<Chunk>): Chunks {
  const first = chunks.next();
  if (first.done) return { length: 0, chunks: [] };
  const second = chunks.next();
  if (second.done)
    return { length: Buffer.isBuffer(first.value) ? first.value.length : undefined, chunks: [first.value] };
  return { chunks: following(first.value, second.value, chunks) };
}

function* following(first: Chunk, second: Chunk, rest: Iterable<Chunk>): Generator<Chunk> {
  yield first;
  yield second;
  yield* rest;
}
