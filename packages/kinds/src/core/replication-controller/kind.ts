/** The rules and columns of ReplicationControllers. */
import type { ReplicationController } from "@quorate/schema/api/core/v1";
import { defineKind } from "../../api-group.ts";
import { formatLabels } from "../../generic/columns.ts";
import { onCreateAndUpdate } from "../../generic/on-create-and-update.ts";
import { REPLICA_COLUMNS, replicaCells } from "../../generic/workload/columns.ts";
import { validateReplicaSetStatus } from "../../generic/workload/status.ts";
import { workloadWarnings } from "../../generic/workload/warnings.ts";
import { validateReplicationController } from "./validation.ts";

/** Deleting a ReplicationController orphans its pods by default. */
export const replicationControllerKind = defineKind<ReplicationController>({
  generationOf: ["spec"],
  defaultPropagation: "Orphan",
  ...onCreateAndUpdate(validateReplicationController),
  validateStatus: validateReplicaSetStatus,
  // Compat: on update earlier releases warn of the template that is being replaced.
  warnings: (object, current, { gates }) => {
    const { spec } = gates.hasChange("NewTemplateWarnings") ? object : (current ?? object);
    return workloadWarnings({ ...object, spec }, current);
  },
  columns: REPLICA_COLUMNS,
  cells: (object, nowMs) => [...replicaCells(object, nowMs), formatLabels(object.spec.selector ?? {})],
});
