/** Printer columns of all kinds with a pod template. */
import {
  fieldOf,
  formatLabelSelector,
  type JsonObject,
  type KubernetesObject,
  type LabelSelectorSpec,
  numberIn,
  objectIn,
} from "@quorate/object";
import { ageCell, nameOf } from "../columns.ts";

/** The `-o wide` columns of a workload. */
export const WORKLOAD_COLUMNS = "Containers* Images* Selector*";
/** Shared by ReplicaSets and ReplicationControllers. */
export const REPLICA_COLUMNS = `Name/name Desired:integer Current:integer Ready:integer Age ${WORKLOAD_COLUMNS}`;

/** The pod spec of a template. */
export function podSpecOf(template: JsonObject): JsonObject {
  return objectIn(template, "spec");
}

/** The cell of a workload's label selector. */
export function selectorText(spec: unknown): string {
  return formatLabelSelector(fieldOf(spec, "selector") as LabelSelectorSpec | undefined);
}

/** The Name, Desired, Current, Ready and Age cells. */
export function replicaCounts(object: KubernetesObject, nowMs: number): unknown[] {
  return [
    nameOf(object),
    numberIn(object.spec, "replicas"),
    numberIn(object.status, "replicas"),
    numberIn(object.status, "readyReplicas"),
    ageCell(object, nowMs),
  ];
}
