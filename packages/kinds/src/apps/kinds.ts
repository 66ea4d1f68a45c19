/** The kinds of the apps API group. */
import type { ControllerRevision } from "@quorate/schema/api/apps/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { REPLICA_COLUMNS, WORKLOAD_COLUMNS } from "../generic/workload/columns.ts";
import { validateReplicaSetStatus } from "../generic/workload/validation.ts";
import { templateOf, templateWarnings, workloadWarnings } from "../generic/workload/warnings.ts";
import {
  controllerRevisionCells,
  daemonSetCells,
  deploymentCells,
  replicaSetCells,
  statefulSetCells,
} from "./columns.ts";
import { appsDefaults } from "./defaults.ts";
import { daemonSetStrategy, deploymentStrategy, statefulSetStrategy } from "./strategy.ts";
import {
  validateControllerRevision,
  validateControllerRevisionUpdate,
  validateDaemonSet,
  validateDaemonSetStatus,
  validateDeployment,
  validateDeploymentStatus,
  validateReplicaSet,
  validateStatefulSet,
  validateStatefulSetStatus,
  validateStatefulSetUpdate,
  withImmutableSelector,
} from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const appsGroup: ApiGroup = {
  name: "apps",
  kinds: {
    ControllerRevision: defineKind<ControllerRevision>({
      validate: validateControllerRevision,
      validateUpdate: validateControllerRevisionUpdate,
      columns: "Name/name Controller Revision Age",
      cells: controllerRevisionCells,
    }),
    DaemonSet: {
      ...daemonSetStrategy,
      validate: validateDaemonSet,
      validateUpdate: withImmutableSelector(validateDaemonSet),
      validateStatus: validateDaemonSetStatus,
      warnings: templateWarnings(templateOf, "spec.template.", false),
      columns:
        "Name/name Desired:integer Current:integer Ready:integer Up-to-date:integer Available:integer Node_Selector " +
        `Age ${WORKLOAD_COLUMNS}`,
      cells: daemonSetCells,
    },
    Deployment: {
      ...deploymentStrategy,
      validate: validateDeployment,
      validateUpdate: withImmutableSelector(validateDeployment),
      validateStatus: validateDeploymentStatus,
      warnings: workloadWarnings,
      columns: `Name/name Ready Up-to-date Available Age ${WORKLOAD_COLUMNS}`,
      cells: deploymentCells,
    },
    ReplicaSet: {
      generationOf: ["spec"],
      validate: validateReplicaSet,
      validateUpdate: withImmutableSelector(validateReplicaSet),
      validateStatus: validateReplicaSetStatus,
      warnings: workloadWarnings,
      columns: REPLICA_COLUMNS,
      cells: replicaSetCells,
    },
    StatefulSet: {
      ...statefulSetStrategy,
      validate: validateStatefulSet,
      validateUpdate: validateStatefulSetUpdate,
      validateStatus: validateStatefulSetStatus,
      warnings: workloadWarnings,
      columns: "Name/name Ready Age Containers* Images*",
      cells: statefulSetCells,
    },
  },
  defaults: appsDefaults,
};
