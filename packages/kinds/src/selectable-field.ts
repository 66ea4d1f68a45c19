/**
 * The values that field selectors compare: read from the stored form by the field's path, with the text that
 * Go's zero value has where the field is absent, and the few names that are no paths.
 */

import { lookupTable } from "@quorate/base";
import type { JsonValue } from "@quorate/object";

const ZERO_TEXTS: Readonly<Record<string, string>> = lookupTable({
  "spec.unschedulable": "false",
  "spec.hostNetwork": "false",
  "status.replicas": "0",
  "status.successful": "0",
});

/** events.k8s.io names the parts of an event otherwise than core/v1, in which events are stored. */
const CORE_NAMES: readonly (readonly [string, string])[] = [
  ["regarding.", "involvedObject."],
  ["reportingController", "reportingComponent"],
];

type ValueAt = (path: string) => JsonValue | undefined;

const SPECIAL: Readonly<Record<string, (valueAt: ValueAt) => string>> = lookupTable({
  "Event source": (at) => textOf(at("source.component"), "") || textOf(at("reportingComponent"), ""),
  "Job status.successful": (at) => textOf(at("status.succeeded"), "0"),
  // Compat: kube-apiserver accepts this field, but never gives it a value.
  "Pod status.podIPs": () => "",
});

/** The text of a selectable field of a stored object; "" where it is absent. */
export function selectableField(kind: string, valueAt: ValueAt, field: string): string {
  const special = SPECIAL[`${kind} ${field}`];
  return special ? special(valueAt) : textOf(valueAt(storedPath(kind, field)), ZERO_TEXTS[field] ?? "");
}

function storedPath(kind: string, field: string): string {
  if (kind !== "Event") return field;
  for (const [name, core] of CORE_NAMES) if (field.startsWith(name)) return core + field.slice(name.length);
  return field;
}

function textOf(value: JsonValue | undefined, zero: string): string {
  if (value === undefined || value === null) return zero;
  return typeof value === "object" ? "" : String(value);
}
