/** Printer columns of FlowSchemas and PriorityLevelConfigurations (APF). */
import type { FlowSchema, PriorityLevelConfiguration } from "@quorate/schema/api/flowcontrol/v1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a FlowSchema, in the order of its columns. */
export const flowSchemaCells: CellPrinter<FlowSchema> = (schema, nowMs) => {
  const { spec, status } = schema;
  const dangling = status.conditions?.find(({ type }) => type === "Dangling");
  return [
    nameOf(schema),
    spec.priorityLevelConfiguration.name,
    spec.matchingPrecedence,
    spec.distinguisherMethod?.type ?? "<none>",
    ageCell(schema, nowMs),
    dangling ? (dangling.status ?? "") : "?",
  ];
};

/** The cells of a PriorityLevelConfiguration, in the order of its columns. */
export const priorityLevelCells: CellPrinter<PriorityLevelConfiguration> = (level, nowMs) => {
  const { type, limited } = level.spec;
  const queuing = limited?.limitResponse.queuing;
  const numbers = [
    limited?.nominalConcurrencyShares,
    queuing?.queues,
    queuing?.handSize,
    queuing?.queueLengthLimit,
  ];
  return [nameOf(level), type, ...numbers.map((number) => number ?? "<none>"), ageCell(level, nowMs)];
};

/** FlowSchemas are listed by matching precedence, then by name. */
export function printFlowSchemas(schemas: readonly FlowSchema[], nowMs: number) {
  const objects = [...schemas].sort(
    (a, b) => a.spec.matchingPrecedence - b.spec.matchingPrecedence || (nameOf(a) < nameOf(b) ? -1 : 1),
  );
  return { objects, cells: objects.map((object) => flowSchemaCells(object, nowMs)) };
}
