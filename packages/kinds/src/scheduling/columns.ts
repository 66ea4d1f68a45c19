/** Printer columns of PriorityClasses and pod groups. */
import type { PriorityClass } from "@quorate/schema/api/scheduling/v1";
import type { CompositePodGroup } from "@quorate/schema/api/scheduling/v1alpha3";
import type { PodGroup } from "@quorate/schema/api/scheduling/v1beta1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a PriorityClass, in the order of its columns. */
export const priorityClassCells: CellPrinter<PriorityClass> = (object, nowMs) => [
  nameOf(object),
  object.value,
  object.globalDefault ?? false,
  ageCell(object, nowMs),
  object.preemptionPolicy ?? "",
];

function groupCells(group: PodGroup | CompositePodGroup): string[] {
  const { schedulingPolicy, workloadRef } = group.spec;
  return [nameOf(group), schedulingPolicy.gang ? "Gang" : "Basic", workloadRef?.workloadName ?? "<none>"];
}

/** The cells of a PodGroup, in the order of its columns. */
export const podGroupCells: CellPrinter<PodGroup> = (group, nowMs) => {
  const find = (type: string) => group.status.conditions?.find((condition) => condition.type === type);
  const scheduled = find("PodGroupInitiallyScheduled");
  const state = scheduled && (scheduled.status === "True" ? "Scheduled" : "Unschedulable");
  return [
    ...groupCells(group),
    find("DisruptionTarget")?.reason ?? state ?? "Pending",
    ageCell(group, nowMs),
  ];
};

/** The cells of a CompositePodGroup, in the order of its columns. */
export const compositePodGroupCells: CellPrinter<CompositePodGroup> = (group, nowMs) => [
  ...groupCells(group),
  ageCell(group, nowMs),
];
