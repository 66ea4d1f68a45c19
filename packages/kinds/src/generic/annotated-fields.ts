/**
 * Fields of an earlier release's API version that the stored version lacks. They are stored as JSON in an
 * annotation, which conversion back to that version removes.
 */
import { isObject, type JsonObject, type ObjectMeta, objectJson, parseJson } from "@quorate/object";

/** The fields in the annotation `key`; none if it is absent or holds no JSON object. */
export function annotatedFields({ annotations }: ObjectMeta, key: string): JsonObject {
  try {
    const fields: unknown = parseJson(annotations?.[key] ?? "{}");
    return isObject(fields) ? (fields as JsonObject) : {};
  } catch {
    return {};
  }
}

/** A copy of the metadata with `fields` in the annotation `key`; without it if none of them is set. */
export function withAnnotatedFields(metadata: ObjectMeta, key: string, fields: JsonObject = {}): ObjectMeta {
  const { [key]: _, ...annotations } = metadata.annotations ?? {};
  const set = Object.entries(fields).filter(([, value]) => value !== undefined);
  if (set.length > 0) annotations[key] = objectJson(Object.fromEntries(set));
  return { ...metadata, annotations: Object.keys(annotations).length > 0 ? annotations : undefined };
}
