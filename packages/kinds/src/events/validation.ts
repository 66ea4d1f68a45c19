/**
 * Validation of Events. core/v1 events are validated leniently; events.k8s.io events strictly, and after
 * creation only their series may change. Errors name the fields of core/v1.
 */
import { type FieldError, jsonEqual } from "@quorate/object";
import { exceedsBytes, FieldErrors } from "@quorate/schema";
import type { Event } from "@quorate/schema/api/core/v1";
import { type AnyEvent, asCoreEvent } from "./conversion.ts";

const TEXT_BYTES_MAX = 128;
const NOTE_BYTES_MAX = 1024;

/** Checks common to all events; `reporter` is the name of the controller field in the request's version. */
function validateAnyEvent(event: Event, reporter: string): FieldErrors {
  const errors = new FieldErrors();
  const involved = event.involvedObject?.namespace ?? "";
  const { namespace = "" } = event.metadata;
  const ofClusterScoped = event.eventTime ? ["default", "kube-system"] : ["", "default"];
  // An event with an eventTime may be in another namespace than its object.
  const isApart =
    involved === "" ? !ofClusterScoped.includes(namespace) : !event.eventTime && involved !== namespace;
  if (isApart) errors.invalid("involvedObject.namespace", involved, "does not match event.namespace");
  if (event.eventTime) validateReport(event, reporter, errors);
  return errors;
}

/** Events with an eventTime need a reporter, an action and a reason. Their limits count bytes. */
function validateReport(event: Event, reporter: string, errors: FieldErrors): void {
  const limit = (key: "reportingInstance" | "action" | "reason" | "message", bytesMax: number) => {
    if (!exceedsBytes(event[key] ?? "", bytesMax)) return;
    errors.invalid(key, "", `can have at most ${bytesMax} characters`);
  };
  if (!event.reportingComponent) errors.required(reporter);
  errors.qualifiedName(reporter, event.reportingComponent ?? "");
  for (const key of ["reportingInstance", "action", "reason"] as const) {
    if (!event[key]) errors.required(key);
    limit(key, TEXT_BYTES_MAX);
  }
  limit("message", NOTE_BYTES_MAX);
}

/** An event of the core group, new or changed. */
export function validateCoreEvent(event: Event): FieldError[] {
  return validateAnyEvent(event, "reportingComponent").list;
}

function validateSeries({ series }: Event, errors: FieldErrors): void {
  if (!series) return;
  if ((series.count ?? 0) < 2) errors.invalid("series.count", "", "should be at least 2");
  if (!series.lastObservedTime) errors.required("series.lastObservedTime");
}

/** A new event of events.k8s.io: the deprecated fields may not be set. */
export function validateNewEvent(given: AnyEvent): FieldError[] {
  const event = asCoreEvent(given);
  const errors = validateAnyEvent(event, "reportingController");
  validateSeries(event, errors);
  if (!event.eventTime) errors.required("eventTime");
  const { type = "", source } = event;
  if (type !== "Normal" && type !== "Warning") errors.invalid("type", "", `has invalid value: ${type}`);
  for (const key of ["firstTimestamp", "lastTimestamp", "count"] as const) {
    if (event[key]) errors.invalid(key, "", "needs to be unset");
  }
  if (source?.component || source?.host) errors.invalid("source", "", "needs to be unset");
  return errors.list;
}

/** The immutable fields, as errors name and show them. */
function fixedFields(event: Event): Record<string, unknown> {
  const { reason = "", message = "", count = 0, type = "", action = "", source, related } = event;
  return {
    involvedObject: referenceFields(event.involvedObject),
    reason,
    message,
    source: { Component: source?.component ?? "", Host: source?.host ?? "" },
    firstTimestamp: event.firstTimestamp,
    lastTimestamp: event.lastTimestamp,
    count,
    type,
    eventTime: event.eventTime,
    action,
    related: related && referenceFields(related),
    reportingController: event.reportingComponent ?? "",
    reportingInstance: event.reportingInstance ?? "",
  };
}

function referenceFields(reference: Event["involvedObject"] = {}): Record<string, string> {
  return {
    Kind: reference.kind ?? "",
    Namespace: reference.namespace ?? "",
    Name: reference.name ?? "",
    UID: reference.uid ?? "",
    APIVersion: reference.apiVersion ?? "",
    ResourceVersion: reference.resourceVersion ?? "",
    FieldPath: reference.fieldPath ?? "",
  };
}

/** Of an event of events.k8s.io only the series changes. */
export function validateNewEventUpdate(given: AnyEvent, stored: AnyEvent): FieldError[] {
  const [next, current] = [asCoreEvent(given), asCoreEvent(stored)];
  const errors = validateAnyEvent(next, "reportingController");
  if (!jsonEqual(next.series, current.series)) validateSeries(next, errors);
  const before = fixedFields(current);
  for (const [field, value] of Object.entries(fixedFields(next)))
    errors.immutable(value, before[field], field);
  return errors.list;
}
