/**
 * kubectl's upgrade from client-side to server-side apply: fields whose values still match the
 * last-applied-configuration annotation can be taken over without force, and the annotation is kept up to
 * date. Other managers are not affected.
 */
import { goJson } from "../go-quote.ts";
import { fieldOf, objectIn } from "../json-read.ts";
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { parseJson } from "../parse-json.ts";
import { isObject } from "../patch/json-equal.ts";
import { compareFields } from "./compare-fields.ts";
import { differenceOf, type FieldSet } from "./field-set.ts";
import type { MergeVersion } from "./field-tracker.ts";
import { appliedFields } from "./fields-of.ts";
import { ItemError } from "./path-element.ts";

/** The manager that takes over from client-side apply. */
export const KUBECTL = "kubectl";
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
/** Bound: keys and values of an object's annotations. */
const ANNOTATIONS_BYTES_MAX = 256 * 1024;

/** The fields that client-side apply has set and that are unchanged since; undefined where there are none. */
export function lastAppliedFields(live: JsonObject, version: MergeVersion): FieldSet | undefined {
  const text = fieldOf(objectIn(live.metadata, "annotations"), LAST_APPLIED);
  if (typeof text !== "string" || text === "") return undefined;
  try {
    const applied = parseJson(text) as JsonValue;
    if (!isObject(applied) || applied.apiVersion !== version.apiVersion) return undefined;
    const fields = appliedFields(applied, version.type);
    const changes = compareFields(applied, live, version.type);
    const unchanged = fields && differenceOf(fields, changes?.changed);
    return unchanged && differenceOf(unchanged, changes?.removed);
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof ItemError) return undefined;
    throw error;
  }
}

/** Updates the annotation if the object has one; removes it if it would exceed the size limit. */
export function withLastApplied(object: JsonObject, config: JsonObject): JsonObject {
  const annotations = objectIn(object.metadata, "annotations");
  if (!annotations[LAST_APPLIED]) return object;
  const { [LAST_APPLIED]: _former, ...others } = annotations;
  const value = `${goJson(sortedCopy(withoutLastApplied(config)))}\n`;
  if (value === annotations[LAST_APPLIED]) return object;
  const all = { ...others, [LAST_APPLIED]: value };
  const metadata = {
    ...(object.metadata as JsonObject),
    annotations: sizeOf(all) > ANNOTATIONS_BYTES_MAX ? others : all,
  };
  return { ...object, metadata };
}

function withoutLastApplied(config: JsonObject): JsonObject {
  const annotations = objectIn(config.metadata, "annotations");
  if (annotations[LAST_APPLIED] === undefined) return config;
  const { [LAST_APPLIED]: _former, ...others } = annotations;
  return { ...config, metadata: { ...(config.metadata as JsonObject), annotations: others } };
}

function sizeOf(annotations: JsonObject): number {
  let bytes = 0;
  for (const key in annotations)
    bytes += Buffer.byteLength(key) + Buffer.byteLength(String(annotations[key]));
  return bytes;
}

function sortedCopy(value: JsonValue | undefined): JsonValue | undefined {
  if (Array.isArray(value)) return value.map((item) => sortedCopy(item)!);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, sortedCopy(value[key])]),
  );
}
