/** Printer columns of Deployments, ReplicaSets, StatefulSets, DaemonSets and ControllerRevisions. */

import {
  fieldOf,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  numberIn,
  objectIn,
  stringMapIn,
} from "@quorate/object";
import { ageCell, type CellPrinter, containerCells, formatLabels, nameOf } from "../generic/columns.ts";
import { podSpecOf, replicaCounts, selectorText } from "../generic/workload/columns.ts";

/** The cells of a ReplicaSet, in the order of its columns. */
export const replicaSetCells: CellPrinter = (object, nowMs) => [
  ...replicaCounts(object, nowMs),
  ...containerCells(podSpecOf(objectIn(object.spec, "template"))),
  selectorText(object.spec),
];

/** The cells of a Deployment, in the order of its columns. */
export const deploymentCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  `${numberIn(object.status, "readyReplicas")}/${numberIn(object.spec, "replicas")}`,
  numberIn(object.status, "updatedReplicas"),
  numberIn(object.status, "availableReplicas"),
  ageCell(object, nowMs),
  ...containerCells(podSpecOf(objectIn(object.spec, "template"))),
  deploymentSelector(object),
];

/** Deployments print an empty selector as nothing, other kinds as `<none>`. */
function deploymentSelector(object: KubernetesObject): string {
  try {
    return labelSelectorFrom(fieldOf(object.spec, "selector") as LabelSelectorSpec | undefined).toString();
  } catch {
    return "<invalid>";
  }
}

/** The cells of a StatefulSet, in the order of its columns. */
export const statefulSetCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  `${numberIn(object.status, "readyReplicas")}/${numberIn(object.spec, "replicas")}`,
  ageCell(object, nowMs),
  ...containerCells(podSpecOf(objectIn(object.spec, "template"))),
];

/** The cells of a DaemonSet, in the order of its columns. */
export const daemonSetCells: CellPrinter = (object, nowMs) => {
  const { status } = object;
  const podSpec = podSpecOf(objectIn(object.spec, "template"));
  return [
    nameOf(object),
    numberIn(status, "desiredNumberScheduled"),
    numberIn(status, "currentNumberScheduled"),
    numberIn(status, "numberReady"),
    numberIn(status, "updatedNumberScheduled"),
    numberIn(status, "numberAvailable"),
    formatLabels(stringMapIn(podSpec, "nodeSelector")),
    ageCell(object, nowMs),
    ...containerCells(podSpec),
    selectorText(object.spec),
  ];
};

/** The cells of a ControllerRevision, in the order of its columns. */
export const controllerRevisionCells: CellPrinter = (object, nowMs) => {
  const owner = object.metadata.ownerReferences?.find((reference) => reference.controller);
  let controller = "<none>";
  if (owner) {
    const slash = owner.apiVersion.indexOf("/");
    const kind = slash < 0 ? owner.kind : `${owner.kind}.${owner.apiVersion.slice(0, slash)}`;
    controller = `${kind.toLowerCase()}/${owner.name}`;
  }
  return [nameOf(object), controller, numberIn(object, "revision"), ageCell(object, nowMs)];
};
