/**
 * The body of one object from its JSON: as it is with a newline, indented, or as YAML with sorted keys.
 */
import { jsonToYaml, LARGE_YAML_BYTES, yamlText } from "@quorate/codec/yaml";
import { parseJson } from "@quorate/object";
import { indentJson } from "./indent-json.ts";
import type { MediaType } from "./media-type.ts";

const NEWLINE = 0x0a;

/** `json` is compact JSON without a newline at its end; it is not changed. Not for protobuf. */
export function objectBody(json: Buffer, media: MediaType): Buffer {
  if (media.encoding === "yaml") return Buffer.from(yamlText(parseJson(json.toString("utf8"))));
  if (media.pretty) return indentJson(json);
  const body = Buffer.allocUnsafe(json.length + 1);
  body.set(json);
  body[json.length] = NEWLINE;
  return body;
}

/** Whether `objectBody` would hold up other requests, so that `largeYamlBody` is to be used. */
export function isLargeYaml(json: Buffer, { encoding }: MediaType): boolean {
  return encoding === "yaml" && json.length >= LARGE_YAML_BYTES;
}

/** The same bytes as `objectBody` returns for YAML, built in a worker thread. */
export async function largeYamlBody(json: Buffer): Promise<Buffer> {
  return Buffer.from(await jsonToYaml(json.toString("utf8")));
}
