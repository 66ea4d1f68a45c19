/** The labels of an object straight from its bytes, shared between the objects that have the same. */
import { parseJson } from "@quorate/object";
import type { StoredMessages } from "@quorate/schema";
import { pathOf, valueEnd } from "./json-bytes.ts";

const LABELS = pathOf("metadata.labels");

/** Undefined if the object has none. */
export function readLabels(json: Buffer): Readonly<Record<string, string>> | undefined {
  const at = LABELS.offsetIn(json);
  if (at < 0) return undefined;
  const text = json.toString("utf8", at, valueEnd(json, at));
  return shared(text, () => parseJson(text));
}

/** The same of a protobuf message. */
export function readMessageLabels(messages: StoredMessages, message: Buffer): ReturnType<typeof readLabels> {
  const bytes = messages.bytesAt(message, LABELS.text);
  return bytes && shared(`:${bytes.toString("latin1")}`, () => messages.valueAt(message, LABELS.text));
}

/** Bound: cached label sets, and the length of one. */
const CACHED_MAX = 1_000;
const CACHED_LENGTH_MAX = 1_024;
const known = new Map<string, Readonly<Record<string, string>>>();

/** Objects that one controller created have the same labels, and share them here. */
function shared(text: string, decode: () => unknown): Readonly<Record<string, string>> {
  if (text.length > CACHED_LENGTH_MAX) return decode() as Record<string, string>;
  let labels = known.get(text);
  if (labels === undefined) {
    if (known.size >= CACHED_MAX) known.clear();
    labels = decode() as Record<string, string>;
    known.set(text, labels);
  }
  return labels;
}
