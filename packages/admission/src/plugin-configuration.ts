/** Validation shared by plugin configurations: kind, versions, known fields, and one list of errors. */
import { CodedError } from "@quorate/base";
import type { JsonObject } from "@quorate/object";

/** A configuration as users write it. */
export interface ConfigurationShape {
  readonly plugin: string;
  readonly kind: string;
  readonly group: string;
  readonly versions: readonly string[];
  /** Fields beside `kind` and `apiVersion`. */
  readonly fields: readonly string[];
}

/** Throws CodedError `BadAdmissionConfiguration` unless the object is one of the shape. */
export function requireShape(given: JsonObject, shape: ConfigurationShape): void {
  const { plugin, kind, group, versions, fields } = shape;
  const isVersion = versions.some((version) => given.apiVersion === `${group}/${version}`);
  if (given.kind !== kind || !isVersion) {
    const found = `kind "${given.kind ?? ""}" of "${given.apiVersion ?? ""}"`;
    throw badConfiguration(plugin, [`expected a ${kind} of ${group}/${versions[0]}, got ${found}`]);
  }
  requireFields(plugin, given, ["kind", "apiVersion", ...fields]);
}

/** Throws if the object has other fields. */
export function requireFields(plugin: string, given: JsonObject, fields: readonly string[]): void {
  const unknown = Object.keys(given).filter((key) => !fields.includes(key));
  if (unknown.length === 0) return;
  throw badConfiguration(
    plugin,
    unknown.map((key) => `unknown field "${key}"; there are ${fields.join(", ")}`),
  );
}

/** An error that names all problems. */
export function badConfiguration(plugin: string, faults: readonly string[]): CodedError {
  return new CodedError("BadAdmissionConfiguration", `configuration of ${plugin}: ${faults.join("; ")}`);
}
