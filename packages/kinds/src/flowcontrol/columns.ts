/** Printer columns of FlowSchemas and PriorityLevelConfigurations (APF). */

import { hasField, type KubernetesObject, numberIn, objectIn, stringIn } from "@quorate/object";
import type { PrintedList } from "@quorate/schema";
import { ageCell, type CellPrinter, conditionOf, nameOf } from "../generic/columns.ts";

/** The cells of a FlowSchema, in the order of its columns. */
export const flowSchemaCells: CellPrinter = (object, nowMs) => {
  const { spec } = object;
  const dangling = conditionOf(object, "Dangling");
  return [
    nameOf(object),
    stringIn(objectIn(spec, "priorityLevelConfiguration"), "name"),
    numberIn(spec, "matchingPrecedence"),
    hasField(spec, "distinguisherMethod")
      ? stringIn(objectIn(spec, "distinguisherMethod"), "type")
      : "<none>",
    ageCell(object, nowMs),
    dangling ? stringIn(dangling, "status") : "?",
  ];
};

/** The cells of a PriorityLevelConfiguration, in the order of its columns. */
export const priorityLevelCells: CellPrinter = (object, nowMs) => {
  const limited = objectIn(object.spec, "limited");
  const response = objectIn(limited, "limitResponse");
  const queuing = objectIn(response, "queuing");
  const number = (holder: boolean, value: unknown, key: string) => (holder ? numberIn(value, key) : "<none>");
  const hasQueues = hasField(response, "queuing");
  return [
    nameOf(object),
    stringIn(object.spec, "type"),
    number(hasField(object.spec, "limited"), limited, "nominalConcurrencyShares"),
    number(hasQueues, queuing, "queues"),
    number(hasQueues, queuing, "handSize"),
    number(hasQueues, queuing, "queueLengthLimit"),
    ageCell(object, nowMs),
  ];
};

/** FlowSchemas are listed by matching precedence, then by name. */
export function printFlowSchemas(schemas: readonly KubernetesObject[], nowMs: number): PrintedList {
  const objects = [...schemas].sort(
    (a, b) =>
      numberIn(a.spec, "matchingPrecedence") - numberIn(b.spec, "matchingPrecedence") ||
      ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1),
  );
  return { objects, cells: objects.map((object) => flowSchemaCells(object, nowMs)) };
}
