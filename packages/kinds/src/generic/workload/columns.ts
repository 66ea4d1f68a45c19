/** Printer columns that the kinds with a pod template share. */
import type { ReplicaSet } from "@quorate/schema/api/apps/v1";
import type { PodTemplateSpec, ReplicationController } from "@quorate/schema/api/core/v1";
import { ageCell, containerCells, nameOf } from "../columns.ts";

/** The `-o wide` columns of a workload. */
export const WORKLOAD_COLUMNS = "Containers* Images* Selector*";
/** Shared by ReplicaSets and ReplicationControllers. */
export const REPLICA_COLUMNS = `Name/name Desired:integer Current:integer Ready:integer Age ${WORKLOAD_COLUMNS}`;

/** The Containers and Images cells. */
export function templateCells(template: PodTemplateSpec | undefined): [string, string] {
  return containerCells(template?.spec);
}

/** The cells of `REPLICA_COLUMNS`, without the selector. */
export function replicaCells(object: ReplicaSet | ReplicationController, nowMs: number): unknown[] {
  const { spec, status } = object;
  return [
    nameOf(object),
    spec.replicas ?? 0,
    status.replicas,
    status.readyReplicas ?? 0,
    ageCell(object, nowMs),
    ...templateCells(spec.template),
  ];
}
