/** The kinds of the events.k8s.io API group. */
import { type ApiGroup, defineKind } from "../api-group.ts";
import { EVENT_COLUMNS, eventCells } from "../core/event/columns.ts";
import { type AnyEvent, CORE_TO_EVENTS, coreToEvents, eventsToCore } from "./conversion.ts";
import { validateNewEvent, validateNewEventUpdate } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const eventsGroup: ApiGroup = {
  name: "events.k8s.io",
  kinds: {
    Event: defineKind<AnyEvent>({
      defaultPropagation: "Unsupported",
      validate: validateNewEvent,
      validateUpdate: validateNewEventUpdate,
      columns: EVENT_COLUMNS,
      cells: eventCells,
    }),
  },
  conversions: {
    "Event v1 events.k8s.io/v1": (_schema, object) => coreToEvents(object),
    "Event events.k8s.io/v1 v1": (_schema, object) => eventsToCore(object),
  },
  renamedFields: { "Event v1 events.k8s.io/v1": CORE_TO_EVENTS },
};
