/**
 * Table responses: what `kubectl get` requests. Cells hold ages, so they are made for each request; rows
 * carry the object's metadata, the whole object or nothing, as `includeObject` says.
 */
import {
  badRequest,
  goJson,
  type IncludeObject,
  invalid,
  type JsonObject,
  type KubernetesObject,
  parseJson,
  type TableRow,
  textOf,
} from "@quorate/object";
import { DecodingPace, INITIAL_EVENTS_END, type StoredObject } from "@quorate/registry";
import type { Printer } from "@quorate/schema";
import type { RequestQuery } from "../request/request-query.ts";
import { ChunkWriter } from "./chunk-writer.ts";
import { partialHead, type ResourceCodec } from "./resource-codec.ts";
import type { Chunk } from "./send-chunks.ts";

const NOTHING = Buffer.alloc(0);

/** The client's table options, and the current time. */
export interface TableOptions {
  readonly metaVersion: string;
  readonly include: IncludeObject;
  /** Milliseconds since the epoch that ages are counted to. */
  readonly nowMs: number;
}

/** `includeObject` of the query; Metadata by default. */
export function parseIncludeObject(query: RequestQuery): IncludeObject {
  const given = query.text1("includeObject");
  if (given === "") return "Metadata";
  if (given === "None" || given === "Metadata" || given === "Object") return given;
  const error = invalid("includeObject", given, "must be 'Metadata', 'Object', 'None', or empty");
  throw badRequest(`Unable to convert to Table as requested: ${textOf(error)}`);
}

/** The table of a list (or of one object) in pieces. `metadata` is the list's. */
export function* tableChunks(
  codec: ResourceCodec,
  items: readonly StoredObject[],
  metadata: JsonObject,
  options: TableOptions,
): Generator<Chunk> {
  const { printer } = codec.kind;
  const head = tableHead(options.metaVersion, metadata, goJson(printer.columns));
  if (printer.printList !== undefined) {
    const decoded = items.map((item) => codec.decode(item));
    const { objects, cells } = printer.printList(decoded, options.nowMs);
    const rows = objects.map((object, i) => rowJson(printer, object, cells[i]!, options));
    yield Buffer.from(`${head}${rows.join(",")}]}\n`);
    return;
  }
  const out = new ChunkWriter();
  const partial = partialHead(options.metaVersion);
  const pace = new DecodingPace();
  out.writeText(head);
  for (const [i, item] of items.entries()) {
    const object = codec.decodeForPrinting(item);
    const row = `${i > 0 ? "," : ""}${rowHead(printer, object, printer.print(object, options.nowMs))}`;
    if (options.include === "None") out.writeText(`${row}null}`);
    else {
      const isWhole = options.include === "Object";
      out.writeText(isWhole ? row : row + partial);
      out.write(isWhole ? codec.peekJson(item) : item.peekMetadataJson());
      out.writeText(isWhole ? "}" : "}}");
    }
    if (out.hasFull) yield* out.take();
    const pause = pace.after(item);
    if (pause) yield pause.then(() => NOTHING);
  }
  out.writeText("]}\n");
  yield* out.end();
}

/** The row of a stored object, for a printer without `printList`. */
export function tableRow(codec: ResourceCodec, item: StoredObject, options: TableOptions): JsonObject {
  const { printer } = codec.kind;
  const object = codec.decode(item);
  return parseJson(rowJson(printer, object, printer.print(object, options.nowMs), options)) as JsonObject;
}

/**
 * The JSON of a table with one row; `columns` is the JSON of its columns, `null` where the client knows them.
 */
export function rowTable(
  printer: Printer,
  object: KubernetesObject,
  columns: string,
  options: TableOptions,
): string {
  const resourceVersion = object.metadata.resourceVersion;
  const metadata: JsonObject = resourceVersion === undefined ? {} : { resourceVersion };
  const row = rowJson(printer, object, printer.print(object, options.nowMs), options);
  return `${tableHead(options.metaVersion, metadata, columns)}${row}]}`;
}

function tableHead(metaVersion: string, metadata: JsonObject, columns: string): string {
  const kind = `"kind":"Table","apiVersion":"meta.k8s.io/${metaVersion}"`;
  return `{${kind},"metadata":${goJson(metadata)},"columnDefinitions":${columns},"rows":[`;
}

function rowJson(
  printer: Printer,
  object: KubernetesObject,
  cells: readonly unknown[],
  { include, metaVersion }: TableOptions,
): string {
  return `${rowHead(printer, object, cells)}${rowObject(object, include, metaVersion)}}`;
}

/** A row up to the value of its `object`. */
function rowHead(printer: Printer, object: KubernetesObject, cells: readonly unknown[]): string {
  const conditions: TableRow["conditions"] = printer.rowConditions?.(object);
  const middle = conditions === undefined ? "" : `,"conditions":${goJson(conditions)}`;
  return `{"cells":${goJson(cells)}${middle},"object":`;
}

function rowObject(object: KubernetesObject, include: IncludeObject, metaVersion: string): string {
  if (include === "Object") return goJson(object);
  // A watch list ends only with this annotation.
  const isWanted = include === "Metadata" || object.metadata.annotations?.[INITIAL_EVENTS_END] === "true";
  return isWanted ? `${partialHead(metaVersion)}${goJson(object.metadata)}}` : "null";
}
