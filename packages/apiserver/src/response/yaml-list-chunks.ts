/** Lists in YAML. They are written item by item, as no list may hold up the event loop. */
import { jsonToYaml, LARGE_YAML_BYTES, yamlText } from "@quorate/codec/yaml";
import { type JsonObject, objectJson, parseJson } from "@quorate/object";
import { DecodingPace, type ListResult, type StoredObject } from "@quorate/registry";
import { listMetadata, objectListMetadata } from "./list-chunks.ts";
import type { MediaType } from "./media-type.ts";
import { partialJson, type ResourceCodec } from "./resource-codec.ts";
import type { Chunk } from "./send-chunks.ts";
import { type TableOptions, tableRow } from "./table-chunks.ts";

/** Bound: characters of one piece, a single larger item aside. */
const CHUNK_CHARACTERS = 32 * 1024;

/** A list, a PartialObjectMetadataList or a Table, whose entries are made one by one. */
export interface YamlList {
  /** All that precedes the entries in JSON. */
  readonly fields: object;
  readonly entriesName: "items" | "rows";
  readonly objects: readonly StoredObject[];
  readonly entryOf: (stored: StoredObject) => object;
}

/** Undefined for what must be made as a whole: a Table that is sorted, or an empty one of the other forms. */
export function yamlListOf(
  codec: ResourceCodec,
  result: ListResult,
  { form, metaVersion }: MediaType,
  tableOptions: () => TableOptions,
): YamlList | undefined {
  const objects = result.items;
  if (form === "") {
    const metadata = objectListMetadata(codec, result);
    const fields = { kind: codec.listKind.kind, apiVersion: codec.apiVersion, metadata };
    const unnamed = codec.itemsNameKind ? {} : { kind: undefined, apiVersion: undefined };
    return {
      fields,
      entriesName: "items",
      objects,
      entryOf: (one) => ({ ...codec.decode(one), ...unnamed }),
    };
  }
  if (objects.length === 0) return undefined;
  const metadata = listMetadata(form === "Table" ? { ...result, shardSelector: undefined } : result);
  const fields = { kind: form, apiVersion: `meta.k8s.io/${metaVersion}`, metadata };
  if (form !== "Table") {
    const entryOf = (one: StoredObject) =>
      parseJson(partialJson(one.peekMetadataJson(), metaVersion).toString("utf8")) as JsonObject;
    return { fields, entriesName: "items", objects, entryOf };
  }
  const { columns, printList } = codec.kind.printer;
  if (printList !== undefined) return undefined;
  const options = tableOptions();
  const entryOf = (one: StoredObject) => tableRow(codec, one, options);
  return { fields: { ...fields, columnDefinitions: columns }, entriesName: "rows", objects, entryOf };
}

/** YAML with sorted keys. */
export function* yamlListChunks(list: YamlList): Generator<Chunk> {
  const { fields, entriesName } = list;
  const fieldsText = (isBefore: boolean) => {
    const part = Object.entries(fields).filter(([name]) => name < entriesName === isBefore);
    return part.length > 0 ? yamlText(Object.fromEntries(part)) : "";
  };
  const [head, tail] = [fieldsText(true), fieldsText(false)];
  if (list.objects.length === 0) {
    yield Buffer.from(`${head}${entriesName}: []\n${tail}`);
    return;
  }
  yield* pieces(`${head}${entriesName}:\n`, entryTexts(list), tail);
}

type Text = string | Promise<string>;

function* entryTexts({ objects, entryOf }: YamlList): Generator<Text> {
  const pace = new DecodingPace();
  for (const stored of objects) {
    const entry = entryOf(stored);
    const isSmall = stored.peekJson().length < LARGE_YAML_BYTES;
    yield isSmall ? asEntry(yamlText(entry)) : jsonToYaml(objectJson(entry)).then(asEntry);
    const pause = pace.after(stored);
    if (pause) yield pause.then(() => "");
  }
}

function* pieces(head: string, texts: Iterable<Text>, tail: string): Generator<Chunk> {
  let piece = head;
  for (const text of texts) {
    if (typeof text !== "string") {
      const before = piece;
      piece = "";
      const chunk = text.then((written) => Buffer.from(before + written));
      // The sender of the chunks gets the error, unless the client has gone by then.
      chunk.catch(() => undefined);
      yield chunk;
      continue;
    }
    piece += text;
    if (piece.length < CHUNK_CHARACTERS) continue;
    yield Buffer.from(piece);
    piece = "";
  }
  yield Buffer.from(piece + tail);
}

/** An entry of a sequence; empty lines stay empty. */
function asEntry(text: string): string {
  return `- ${text.replace(/\n(?=.)/g, "\n  ")}`;
}
