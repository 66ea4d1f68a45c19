/**
 * Human-readable lists: indented JSON and YAML. They are written item by item, as no list may hold up the
 * event loop.
 */

import { prettyJson } from "@quorate/codec/indentation";
import { jsonToYaml, LARGE_YAML_BYTES, yamlText } from "@quorate/codec/yaml";
import { goJson, type KubernetesObject, objectJson } from "@quorate/object";
import type { ListResult, StoredObject } from "@quorate/registry";
import { listMetadata } from "./list-chunks.ts";
import type { ResourceCodec } from "./resource-codec.ts";
import type { Chunk } from "./send-chunks.ts";

/** Bound: characters of one piece, a single larger item aside. */
const CHUNK_CHARACTERS = 32 * 1024;
const EMPTY_TAIL = "[]\n}";

/** Indented JSON, without a newline at its end as kube-apiserver's. */
export function* prettyListChunks(codec: ResourceCodec, result: ListResult): Generator<Chunk> {
  const { kind } = codec.listKind;
  const whole = goJson({ kind, apiVersion: codec.apiVersion, metadata: listMetadata(result), items: [] }, 2);
  if (result.items.length === 0) {
    yield Buffer.from(whole);
    return;
  }
  const items = joinTexts(codec, result.items, (item) => `\n    ${indented(prettyJson(item), "    ")}`, ",");
  yield* pieces(`${whole.slice(0, -EMPTY_TAIL.length)}[`, items, "\n  ]\n}");
}

/** YAML with sorted keys. */
export function* yamlListChunks(codec: ResourceCodec, result: ListResult): Generator<Chunk> {
  const tail = yamlText({ kind: codec.listKind.kind, metadata: listMetadata(result) });
  const head = yamlText({ apiVersion: codec.apiVersion });
  if (result.items.length === 0) {
    yield Buffer.from(`${head}items: []\n${tail}`);
    return;
  }
  const entry = (text: string) => `- ${indented(text, "  ")}`;
  const write: WriteItem = (item, stored) =>
    stored.peekJson().length < LARGE_YAML_BYTES
      ? entry(yamlText(item))
      : jsonToYaml(objectJson(item)).then(entry);
  const items = joinTexts(codec, result.items, write, "");
  yield* pieces(`${head}items:\n`, items, tail);
}

type Text = string | Promise<string>;
type WriteItem = (item: Partial<KubernetesObject>, stored: StoredObject) => Text;

function* joinTexts(
  codec: ResourceCodec,
  items: readonly StoredObject[],
  write: WriteItem,
  separator: string,
): Generator<Text> {
  let isFirst = true;
  for (const stored of items) {
    const object = codec.decode(stored);
    const item = codec.itemsNameKind ? object : { ...object, kind: undefined, apiVersion: undefined };
    if (!isFirst) yield separator;
    yield write(item, stored);
    isFirst = false;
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
