/** Events: core/v1 and events.k8s.io/v1 are one object under two sets of names. */
import { lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type { Event as CoreEvent } from "@quorate/schema/api/core/v1";
import type { Event } from "@quorate/schema/api/events/v1";

/** An Event of either API group. */
export type AnyEvent = CoreEvent | Event;

/** The fields of core/v1 that have another name in events.k8s.io/v1. */
export const CORE_TO_EVENTS: Readonly<Record<string, string>> = lookupTable({
  involvedObject: "regarding",
  message: "note",
  source: "deprecatedSource",
  firstTimestamp: "deprecatedFirstTimestamp",
  lastTimestamp: "deprecatedLastTimestamp",
  count: "deprecatedCount",
  reportingComponent: "reportingController",
});
const EVENTS_TO_CORE = Object.fromEntries(
  Object.entries(CORE_TO_EVENTS).map(([core, events]) => [events, core]),
);

/** core/v1 to events.k8s.io/v1. */
export const coreToEvents = (object: JsonObject): JsonObject => renamed(object, CORE_TO_EVENTS);
/** events.k8s.io/v1 to core/v1. */
export const eventsToCore = (object: JsonObject): JsonObject => renamed(object, EVENTS_TO_CORE);

/** The Event with the field names of core/v1, whichever it has. */
export function asCoreEvent(event: AnyEvent): CoreEvent {
  return "involvedObject" in event ? event : (eventsToCore(event) as CoreEvent);
}

function renamed(object: JsonObject, names: Readonly<Record<string, string>>): JsonObject {
  const out: JsonObject = {};
  for (const key in object) out[names[key] ?? key] = object[key];
  return out;
}
