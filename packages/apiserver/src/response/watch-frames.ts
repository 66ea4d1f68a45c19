/**
 * Events of a watch as bytes: JSON lines or length-prefixed protobuf. A frame depends on the event and the
 * form alone, so that it is made once for all watchers; only Table rows, which hold ages, are made for each.
 * A large object is not copied into a frame: its cached bytes are sent between a head and a tail.
 */
import { BoundedCache } from "@quorate/base";
import { type GroupVersionKind, goJson, type JsonObject } from "@quorate/object";
import type { ByteSource, StoredObject, WatchEvent, WatchEventType } from "@quorate/registry";
import {
  ENVELOPE_TAIL,
  encodeProtobuf,
  encodeWatchFrame,
  type SchemaRegistry,
  unwrapProtobuf,
  watchFrameHead,
} from "@quorate/schema";
import { type FrameEncoder, LARGE_EVENT_BYTES } from "../verbs/watch-writer.ts";
import type { MediaType } from "./media-type.ts";
import { PARTIAL, partialJson, type ResourceCodec } from "./resource-codec.ts";
import { STATUS_KIND } from "./send-status.ts";
import { rowTable, type TableOptions } from "./table-chunks.ts";

/** Bound: cached protobuf heads of one encoder and event type. */
const HEADS_MAX = 256;
const END = Buffer.from("}\n");
const HEADS: Readonly<Record<WatchEventType, Buffer>> = {
  ADDED: headOf("ADDED"),
  MODIFIED: headOf("MODIFIED"),
  DELETED: headOf("DELETED"),
  BOOKMARK: headOf("BOOKMARK"),
  ERROR: headOf("ERROR"),
};

function headOf(type: WatchEventType): Buffer {
  return Buffer.from(`{"type":"${type}","object":`);
}

function jsonFrame(type: WatchEventType, json: Buffer): Buffer {
  const head = HEADS[type];
  const frame = Buffer.allocUnsafe(head.length + json.length + END.length);
  head.copy(frame);
  json.copy(frame, head.length);
  END.copy(frame, head.length + json.length);
  return frame;
}

/** The encoder of one watch; `options` makes the options of a Table, where the client wants one. */
export function frameEncoder(
  schema: SchemaRegistry,
  codec: ResourceCodec,
  media: MediaType,
  options: () => TableOptions,
): FrameEncoder {
  const { encoding, form } = media;
  if (form === "Table") return tableEncoder(codec, options);
  const key = `${encoding} ${form || codec.apiVersion}${form && media.metaVersion}`;
  const encode = encoding === "protobuf" ? protobufFrames(codec, media, key) : jsonFrames(codec, media, key);
  return (event, parts) => {
    if (event.type === "ERROR") parts.push(errorFrame(schema, event, encoding));
    else encode(event, parts);
  };
}

type Encode = (type: WatchEventType, object: StoredObject) => Buffer;

function jsonFrames(codec: ResourceCodec, { form, metaVersion }: MediaType, key: string): FrameEncoder {
  const whole: Encode = (type, object) =>
    jsonFrame(
      type,
      form === "" ? codec.peekJson(object) : partialJson(object.peekMetadataJson(), metaVersion),
    );
  return (event, parts) => {
    const { type, object } = event;
    if (form === "" && object.bytes >= LARGE_EVENT_BYTES && codec.holdsJson(object)) {
      parts.push(HEADS[type], codec.json(object), END);
    } else parts.push(event.frame(key, whole));
  };
}

function protobufFrames(codec: ResourceCodec, { form, metaVersion }: MediaType, key: string): FrameEncoder {
  const kind = form === "" ? codec.resource : { ...PARTIAL, version: metaVersion };
  const messageOf = (object: StoredObject) =>
    form === "" ? codec.message(object) : codec.partialMessage(object);
  const whole: Encode = (type, object) => encodeWatchFrame(type, kind, messageOf(object));
  const headFor = protobufHeads(kind);
  return (event, parts) => {
    const { type, object } = event;
    if (object.bytes < LARGE_EVENT_BYTES) parts.push(event.frame(key, whole));
    else {
      const message = codec.listedMessage(object, form !== "");
      parts.push(headFor(type, message), message, ENVELOPE_TAIL);
    }
  };
}

/** A head depends only on the event's type and the message's length, of which a workload has few. */
function protobufHeads(kind: GroupVersionKind): (type: WatchEventType, message: ByteSource) => Buffer {
  const byType: { [Type in WatchEventType]?: BoundedCache<number, Buffer> } = {};
  return (type, message) => {
    byType[type] ??= new BoundedCache(HEADS_MAX);
    let head = byType[type].get(message.length);
    if (head === undefined) {
      const pooled = watchFrameHead(type, kind, message);
      // A copy that retains no slab of Node's pool.
      head = Buffer.alloc(pooled.length, pooled);
      byType[type].set(message.length, head);
    }
    return head;
  };
}

function errorFrame(schema: SchemaRegistry, event: WatchEvent, encoding: MediaType["encoding"]): Buffer {
  if (encoding !== "protobuf") return jsonFrame("ERROR", event.object.json);
  const status = event.object.decode() as unknown as JsonObject;
  const { message } = unwrapProtobuf(encodeProtobuf(schema, STATUS_KIND, status));
  return encodeWatchFrame("ERROR", STATUS_KIND, message);
}

/** Compat: only the first table of a stream has the column definitions. */
function tableEncoder(codec: ResourceCodec, options: () => TableOptions): FrameEncoder {
  const { printer } = codec.kind;
  let columns = goJson(printer.columns);
  const tableOf = (stored: StoredObject): Buffer => {
    const json = rowTable(printer, codec.decode(stored), columns, options());
    columns = "null";
    return Buffer.from(json);
  };
  const encode: FrameEncoder = ({ type, object }, parts) => {
    parts.push(jsonFrame(type, type === "ERROR" ? object.json : tableOf(object)));
  };
  return Object.assign(encode, { isDecoding: true });
}
