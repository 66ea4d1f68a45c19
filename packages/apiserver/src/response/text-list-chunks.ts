/**
 * Human-readable lists: indented JSON and YAML. They are written item by item, as no list may hold up the
 * event loop.
 */

import { prettyJson } from "@quorate/codec/indentation";
import { jsonToYaml, LARGE_YAML_BYTES, yamlText } from "@quorate/codec/yaml";
import { goJson, type JsonObject, objectJson, parseJson } from "@quorate/object";
import { DecodingPace, type ListResult, type StoredObject } from "@quorate/registry";
import { listMetadata } from "./list-chunks.ts";
import type { MediaType } from "./media-type.ts";
import { partialJson, type ResourceCodec } from "./resource-codec.ts";
import type { Chunk } from "./send-chunks.ts";
import { type TableOptions, tableRow } from "./table-chunks.ts";

/** Bound: characters of one piece, a single larger item aside. */
const CHUNK_CHARACTERS = 32 * 1024;
const EMPTY_TAIL = "[]\n}";

/** A list, a PartialObjectMetadataList or a Table, whose entries are made one by one. */
export interface TextList {
  /** All that precedes the entries in JSON. */
  readonly fields: object;
  readonly entriesName: "items" | "rows";
  readonly objects: readonly StoredObject[];
  readonly entryOf: (stored: StoredObject) => object;
}

/** Undefined for what must be made as a whole: a Table that is sorted, or an empty one of the other forms. */
export function textListOf(
  codec: ResourceCodec,
  result: ListResult,
  { form, metaVersion }: MediaType,
  tableOptions: () => TableOptions,
): TextList | undefined {
  const objects = result.items;
  const metadata = listMetadata(form === "Table" ? { ...result, shardSelector: undefined } : result);
  if (form === "") {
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

/** Indented JSON, without a newline at its end as kube-apiserver's. */
export function* prettyListChunks(list: TextList): Generator<Chunk> {
  const whole = goJson({ ...list.fields, [list.entriesName]: [] }, 2);
  if (list.objects.length === 0) {
    yield Buffer.from(whole);
    return;
  }
  const entries = joinTexts(list, (entry) => `\n    ${indented(prettyJson(entry), "    ")}`, ",");
  yield* pieces(`${whole.slice(0, -EMPTY_TAIL.length)}[`, entries, "\n  ]\n}");
}

/** YAML with sorted keys. */
export function* yamlListChunks(list: TextList): Generator<Chunk> {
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
  const listed = (text: string) => `- ${indented(text, "  ")}`;
  const write: WriteEntry = (entry, stored) =>
    stored.peekJson().length < LARGE_YAML_BYTES
      ? listed(yamlText(entry))
      : jsonToYaml(objectJson(entry)).then(listed);
  yield* pieces(`${head}${entriesName}:\n`, joinTexts(list, write, ""), tail);
}

type Text = string | Promise<string>;
type WriteEntry = (entry: object, stored: StoredObject) => Text;

function* joinTexts({ objects, entryOf }: TextList, write: WriteEntry, separator: string): Generator<Text> {
  const pace = new DecodingPace();
  for (const [i, stored] of objects.entries()) {
    if (i > 0) yield separator;
    yield write(entryOf(stored), stored);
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

/** Every line but the first; empty ones stay empty. */
function indented(text: string, by: string): string {
  return text.replace(/\n(?=.)/g, `\n${by}`);
}
