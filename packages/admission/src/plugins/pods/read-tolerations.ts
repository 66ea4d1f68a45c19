/**
 * Decodes tolerations from an annotation or a configuration. Safety: they are copied into pods that are not
 * decoded again, so they must have the types and the form that decoding gives, or the stored pod could be
 * neither read by typed clients nor updated.
 */
import { isInt64, isObject, type JsonObject } from "@quorate/object";

/** The result of `readTolerations`. */
export interface ReadTolerations {
  /** Without empty and unknown fields; not to be used if there are faults. */
  readonly tolerations: JsonObject[];
  readonly faults: string[];
  /** A message for each field that was left out because it is unknown. */
  readonly unknown: string[];
}

const FIELDS = ["key", "operator", "value", "effect", "tolerationSeconds"];
const CHOICES: ReadonlyMap<string, readonly string[]> = new Map([
  ["operator", ["Equal", "Exists", "Gt", "Lt"]],
  ["effect", ["NoSchedule", "PreferNoSchedule", "NoExecute"]],
]);

/** `path` names the list in messages. */
export function readTolerations(list: unknown, path: string): ReadTolerations {
  const read: ReadTolerations = { tolerations: [], faults: [], unknown: [] };
  if (!Array.isArray(list)) return { ...read, faults: [`${path} must be a list of tolerations`] };
  for (const [index, item] of list.entries()) {
    if (isObject(item)) read.tolerations.push(readToleration(item, `${path}[${index}]`, read));
    else read.faults.push(`${path}[${index}] must be an object`);
  }
  return read;
}

function readToleration(item: JsonObject, path: string, { faults, unknown }: ReadTolerations): JsonObject {
  const given: JsonObject = {};
  for (const [name, value] of Object.entries(item)) {
    // Compat: Go reads the annotations without regard to case; a missed `Key` would match every taint.
    const field = FIELDS.find((known) => known.toLowerCase() === name.toLowerCase());
    if (field === undefined) unknown.push(`${path}: unknown field "${name}"; there are ${FIELDS.join(", ")}`);
    else given[field] = value;
  }
  const toleration: JsonObject = {};
  for (const field of FIELDS) {
    const value = given[field] ?? null;
    if (value === null || (value === "" && field !== "tolerationSeconds")) continue;
    const expected = expectedOf(field, value);
    if (expected === undefined) toleration[field] = value;
    else faults.push(`${path}.${field} must be ${expected}`);
  }
  return toleration;
}

/** What the field must be; undefined if the value is that. */
function expectedOf(field: string, value: unknown): string | undefined {
  if (field === "tolerationSeconds") return isInt64(value) ? undefined : "an integer";
  if (typeof value !== "string") return "a string";
  const choices = CHOICES.get(field);
  return choices === undefined || choices.includes(value) ? undefined : `one of ${choices.join(", ")}`;
}
