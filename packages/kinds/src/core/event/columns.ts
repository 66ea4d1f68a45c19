/** The row of an Event, in the form of v1 or of events.k8s.io/v1. */
import { ageOf } from "@quorate/object";
import { type AnyEvent, asCoreEvent } from "../../events/conversion.ts";
import { nameOf } from "../../generic/columns.ts";

/** Shared by core/v1 and events.k8s.io/v1. */
export const EVENT_COLUMNS =
  "Last_Seen Type Reason Object Subobject* Source* Message First_Seen* Count* Name/name*";

/** The cells of an Event, in the order of its columns. */
export function eventCells(given: AnyEvent, nowMs: number): unknown[] {
  const event = asCoreEvent(given);
  const { series, source, type = "", reason = "", message = "" } = event;
  const { kind = "", name, fieldPath = "" } = event.involvedObject ?? {};
  const firstSeen = ageOf(event.firstTimestamp || event.eventTime || "", nowMs);
  const lastTime = series ? (series.lastObservedTime ?? "") : event.lastTimestamp || undefined;
  const component = source?.component || event.reportingComponent || "";
  const instance = source?.host || event.reportingInstance;
  return [
    lastTime === undefined ? firstSeen : ageOf(lastTime, nowMs),
    type,
    reason,
    name ? `${kind.toLowerCase()}/${name}` : kind.toLowerCase(),
    fieldPath,
    instance ? `${component}, ${instance}` : component,
    message.trim(),
    firstSeen,
    series ? (series.count ?? 0) : event.count || 1,
    nameOf(event),
  ];
}
