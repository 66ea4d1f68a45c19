/**
 * The body of one object from its JSON: as it is with a newline, indented, or as YAML with sorted keys.
 */
import { goJson, type JsonValue } from "@quorate/object";
import { DEFAULT_SCALAR_STYLE_RULES, dump, SCALAR_STYLE, type ScalarLayout, strTag } from "js-yaml";
import { yamlScalar } from "../body/yaml-scalar.ts";
import type { MediaType } from "./media-type.ts";

const NEWLINE = 0x0a;
const END_MARK = "...\n";
const YAML_STYLE = {
  sortKeys: true,
  lineWidth: -1,
  seqNoIndent: true,
  noRefs: true,
  quoteStyle: "double",
  scalarStyleRules: [quoteForGo, ...Object.values(DEFAULT_SCALAR_STYLE_RULES)],
} as const;

/** Go takes more texts for numbers than any version of YAML does: `0X1F`, `-_1`. */
function quoteForGo(layout: ScalarLayout): void {
  const { tag, value } = layout.node;
  if (tag === strTag.tagName && yamlScalar(value) !== value) layout.style = SCALAR_STYLE.DOUBLE_QUOTED;
}

/** `json` is compact JSON without a newline at its end; it is not changed. Not for protobuf. */
export function objectBody(json: Buffer, media: MediaType): Buffer {
  if (media.encoding === "yaml") return Buffer.from(yamlText(parsed(json)));
  if (media.pretty) return Buffer.from(goJson(parsed(json), 2));
  const body = Buffer.allocUnsafe(json.length + 1);
  body.set(json);
  body[json.length] = NEWLINE;
  return body;
}

function parsed(json: Buffer): JsonValue {
  return JSON.parse(json.toString("utf8")) as JsonValue;
}

/** YAML as the reference writes it, with a newline at its end. */
export function yamlText(value: unknown): string {
  const text = dump(value, YAML_STYLE);
  // The mark of a document's end follows a last text with empty lines; in a list it would stand inside.
  return text.endsWith(`\n${END_MARK}`) ? text.slice(0, -END_MARK.length) : text;
}
