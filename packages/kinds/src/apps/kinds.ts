/** The kinds of the apps API group. */
import type {
  ControllerRevision,
  DaemonSet,
  Deployment,
  ReplicaSet,
  StatefulSet,
} from "@quorate/schema/api/apps/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import { REPLICA_COLUMNS, WORKLOAD_COLUMNS } from "../generic/workload/columns.ts";
import { withDelegationKept } from "../generic/workload/delegation.ts";
import { validateReplicaSetStatus } from "../generic/workload/status.ts";
import { workloadWarnings } from "../generic/workload/warnings.ts";
import {
  controllerRevisionCells,
  daemonSetCells,
  deploymentCells,
  replicaSetCells,
  statefulSetCells,
} from "./columns.ts";
import { appsDefaults } from "./defaults.ts";
import { daemonSetStrategy, deploymentStrategy, statefulSetStrategy } from "./strategy.ts";
import { validateControllerRevision } from "./validation/controller-revision.ts";
import { validateDaemonSet, validateDaemonSetStatus } from "./validation/daemon-set.ts";
import { validateDeployment, validateDeploymentStatus, validateReplicaSet } from "./validation/deployment.ts";
import { validateStatefulSet, validateStatefulSetStatus } from "./validation/stateful-set.ts";
import { daemonSetWarnings, statefulSetWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const appsGroup: ApiGroup = {
  name: "apps",
  kinds: {
    ControllerRevision: defineKind<ControllerRevision>({
      ...onCreateAndUpdate(validateControllerRevision),
      columns: "Name/name Controller Revision Age",
      cells: controllerRevisionCells,
    }),
    DaemonSet: defineKind<DaemonSet>({
      ...daemonSetStrategy,
      ...onCreateAndUpdate(validateDaemonSet),
      validateStatus: validateDaemonSetStatus,
      warnings: daemonSetWarnings,
      columns:
        "Name/name Desired:integer Current:integer Ready:integer Up-to-date:integer Available:integer " +
        `Node_Selector Age ${WORKLOAD_COLUMNS}`,
      cells: daemonSetCells,
    }),
    Deployment: defineKind<Deployment>({
      ...deploymentStrategy,
      ...onCreateAndUpdate(validateDeployment),
      validateStatus: withDelegationKept<Deployment>(validateDeploymentStatus),
      warnings: workloadWarnings,
      columns: `Name/name Ready Up-to-date Available Age ${WORKLOAD_COLUMNS}`,
      cells: deploymentCells,
    }),
    ReplicaSet: defineKind<ReplicaSet>({
      generationOf: ["spec"],
      ...onCreateAndUpdate(validateReplicaSet),
      validateStatus: withDelegationKept<ReplicaSet>(validateReplicaSetStatus),
      warnings: workloadWarnings,
      columns: REPLICA_COLUMNS,
      cells: replicaSetCells,
    }),
    StatefulSet: defineKind<StatefulSet>({
      ...statefulSetStrategy,
      ...onCreateAndUpdate(validateStatefulSet),
      validateStatus: validateStatefulSetStatus,
      warnings: statefulSetWarnings,
      columns: "Name/name Ready Age Containers* Images*",
      cells: statefulSetCells,
    }),
  },
  defaults: appsDefaults,
};
