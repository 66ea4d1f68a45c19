/** The labels of an object straight from its bytes, shared between the objects that have the same. */
import { parseJson } from "@quorate/object";
import { pathOf, valueEnd } from "./json-bytes.ts";

const LABELS = pathOf("metadata.labels");

/** Undefined if the object has none. */
export function readLabels(json: Buffer): Readonly<Record<string, string>> | undefined {
  const at = LABELS.offsetIn(json);
  return at < 0 ? undefined : labelsOf(json.toString("utf8", at, valueEnd(json, at)));
}

/** Bound: cached label sets, and the length of one. */
const CACHED_MAX = 1_000;
const CACHED_LENGTH_MAX = 1_024;
const known = new Map<string, Readonly<Record<string, string>>>();

/** Objects that one controller created have the same labels, and share them here. */
function labelsOf(text: string): Readonly<Record<string, string>> {
  if (text.length > CACHED_LENGTH_MAX) return parseJson(text) as Record<string, string>;
  let labels = known.get(text);
  if (labels === undefined) {
    if (known.size >= CACHED_MAX) known.clear();
    labels = parseJson(text) as Record<string, string>;
    known.set(text, labels);
  }
  return labels;
}
