/** Printer columns of Deployments, ReplicaSets, StatefulSets, DaemonSets and ControllerRevisions. */
import { formatLabelSelector, labelSelectorFrom } from "@quorate/object";
import type {
  ControllerRevision,
  DaemonSet,
  Deployment,
  ReplicaSet,
  StatefulSet,
} from "@quorate/schema/api/apps/v1";
import { ageCell, type CellPrinter, formatLabels, nameOf } from "../generic/columns.ts";
import { replicaCells, templateCells } from "../generic/workload/columns.ts";

/** The cells of a ReplicaSet, in the order of its columns. */
export const replicaSetCells: CellPrinter<ReplicaSet> = (set, nowMs) => [
  ...replicaCells(set, nowMs),
  formatLabelSelector(set.spec.selector),
];

function readyCell({ spec, status }: Deployment | StatefulSet): string {
  return `${status.readyReplicas ?? 0}/${spec.replicas ?? 0}`;
}

/** The cells of a Deployment, in the order of its columns. */
export const deploymentCells: CellPrinter<Deployment> = (deployment, nowMs) => [
  nameOf(deployment),
  readyCell(deployment),
  deployment.status.updatedReplicas ?? 0,
  deployment.status.availableReplicas ?? 0,
  ageCell(deployment, nowMs),
  ...templateCells(deployment.spec.template),
  deploymentSelector(deployment),
];

/** Deployments print an empty selector as nothing, other kinds as `<none>`. */
function deploymentSelector({ spec }: Deployment): string {
  try {
    return labelSelectorFrom(spec.selector).toString();
  } catch {
    return "<invalid>";
  }
}

/** The cells of a StatefulSet, in the order of its columns. */
export const statefulSetCells: CellPrinter<StatefulSet> = (set, nowMs) => [
  nameOf(set),
  readyCell(set),
  ageCell(set, nowMs),
  ...templateCells(set.spec.template),
];

/** The cells of a DaemonSet, in the order of its columns. */
export const daemonSetCells: CellPrinter<DaemonSet> = (set, nowMs) => {
  const { spec, status } = set;
  return [
    nameOf(set),
    status.desiredNumberScheduled,
    status.currentNumberScheduled,
    status.numberReady,
    status.updatedNumberScheduled ?? 0,
    status.numberAvailable ?? 0,
    formatLabels(spec.template.spec.nodeSelector ?? {}),
    ageCell(set, nowMs),
    ...templateCells(spec.template),
    formatLabelSelector(spec.selector),
  ];
};

/** The cells of a ControllerRevision, in the order of its columns. */
export const controllerRevisionCells: CellPrinter<ControllerRevision> = (object, nowMs) => {
  const owner = object.metadata.ownerReferences?.find((reference) => reference.controller);
  let controller = "<none>";
  if (owner) {
    const slash = owner.apiVersion.indexOf("/");
    const kind = slash < 0 ? owner.kind : `${owner.kind}.${owner.apiVersion.slice(0, slash)}`;
    controller = `${kind.toLowerCase()}/${owner.name}`;
  }
  return [nameOf(object), controller, object.revision, ageCell(object, nowMs)];
};
