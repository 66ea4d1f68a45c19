/**
 * Validation of Events. core/v1 events are validated leniently; events.k8s.io events strictly, and after
 * creation only their series may change. Both are validated in the stored (core/v1) form.
 */
import { lookupTable } from "@quorate/base";
import {
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  stringIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";

const LIMITS = ["reportingInstance", "action", "reason"];
const TEXT_MAX = 128;
const NOTE_MAX = 1024;

/** The names of fields in the core group, and what events.k8s.io calls them. */
const NEW_NAMES: Readonly<Record<string, string>> = lookupTable({
  involvedObject: "regarding",
  message: "note",
  source: "deprecatedSource",
  firstTimestamp: "deprecatedFirstTimestamp",
  lastTimestamp: "deprecatedLastTimestamp",
  count: "deprecatedCount",
  reportingComponent: "reportingController",
});

function read(event: KubernetesObject, key: string): unknown {
  return fieldOf(event, key) ?? fieldOf(event, NEW_NAMES[key] ?? key);
}

function textOf(event: KubernetesObject, key: string): string {
  const value = read(event, key);
  return typeof value === "string" ? value : "";
}

/** Checks common to all events; `reporter` is the name of the controller field in the request's version. */
function validateAnyEvent(event: KubernetesObject, reporter: string): FieldErrors {
  const errors = new FieldErrors();
  const involved = stringIn(read(event, "involvedObject"), "namespace");
  const { namespace = "" } = event.metadata;
  const isNew = hasField(event, "eventTime");
  const own = isNew ? ["default", "kube-system"] : ["", "default"];
  // A new-style event may be in another namespace than its object.
  const isApart = involved === "" ? !own.includes(namespace) : !isNew && involved !== namespace;
  if (isApart) {
    errors.invalid("involvedObject.namespace", involved, "does not match event.namespace");
  }
  if (isNew) validateReport(event, reporter, errors);
  return errors;
}

/** Events with an eventTime are of the new kind: reporter, action and reason are needed. */
function validateReport(event: KubernetesObject, reporter: string, errors: FieldErrors): void {
  const component = textOf(event, "reportingComponent");
  if (component === "") errors.required(reporter);
  errors.qualifiedName(reporter, component);
  for (const key of LIMITS) {
    const value = textOf(event, key);
    if (value === "") errors.required(key);
    if (value.length > TEXT_MAX) errors.invalid(key, "", `can have at most ${TEXT_MAX} characters`);
  }
  const tooLong = textOf(event, "message").length > NOTE_MAX;
  if (tooLong) errors.invalid("message", "", `can have at most ${NOTE_MAX} characters`);
}

/** An event of the core group, new or changed. */
export function validateCoreEvent(event: KubernetesObject): FieldError[] {
  return validateAnyEvent(event, "reportingComponent").list;
}

function validateSeries(event: KubernetesObject, errors: FieldErrors): void {
  if (!hasField(event, "series")) return;
  const series = objectIn(event, "series");
  if (numberIn(series, "count") < 2) errors.invalid("series.count", "", "should be at least 2");
  if (!hasField(series, "lastObservedTime")) errors.required("series.lastObservedTime");
}

function isGiven(value: unknown): boolean {
  if (value === undefined || value === null || value === 0) return false;
  return typeof value !== "object" || Object.keys(value).length > 0;
}

/** A new event of events.k8s.io: the deprecated fields may not be set. */
export function validateNewEvent(event: KubernetesObject): FieldError[] {
  const errors = validateAnyEvent(event, "reportingController");
  validateSeries(event, errors);
  if (!hasField(event, "eventTime")) errors.required("eventTime");
  const type = stringIn(event, "type");
  if (type !== "Normal" && type !== "Warning") {
    errors.invalid("type", "", `has invalid value: ${type}`);
  }
  for (const key of ["firstTimestamp", "lastTimestamp", "count", "source"]) {
    if (isGiven(read(event, key))) errors.invalid(key, "", "needs to be unset");
  }
  return errors.list;
}

const FIXED = [
  "involvedObject",
  "reason",
  "message",
  "source",
  "firstTimestamp",
  "lastTimestamp",
  "count",
  "type",
  "eventTime",
  "action",
  "related",
  "reportingController",
  "reportingInstance",
];

/** Of an event of events.k8s.io only the series changes. */
export function validateNewEventUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = validateAnyEvent(next, "reportingController");
  if (!jsonEqual(fieldOf(next, "series") ?? null, fieldOf(current, "series") ?? null)) {
    validateSeries(next, errors);
  }
  for (const name of FIXED) {
    const key = name === "reportingController" ? "reportingComponent" : name;
    const [now, before] = [read(next, key), read(current, key)];
    if (isGiven(now) || isGiven(before)) errors.immutable(plain(now), plain(before), name);
  }
  return errors.list;
}

/** Empty objects are written by some and left out by others. */
function plain(value: unknown): unknown {
  return isGiven(value) ? (value as JsonObject) : null;
}
