/** Printer columns of Nodes. */

import { isTrueIn, type KubernetesObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, conditionOf, nameOf, or } from "../../generic/columns.ts";

/** The cells of a Node, in the order of its columns. */
export const nodeCells: CellPrinter = (object, nowMs) => {
  const info = objectIn(object.status, "nodeInfo");
  const architecture = stringIn(info, "architecture");
  const kernel = or(stringIn(info, "kernelVersion"), "<unknown>");
  return [
    nameOf(object),
    nodeStatus(object),
    nodeRoles(object).join(",") || "<none>",
    ageCell(object, nowMs),
    stringIn(info, "kubeletVersion"),
    nodeAddress(object, "InternalIP"),
    nodeAddress(object, "ExternalIP"),
    or(stringIn(info, "osImage"), "<unknown>"),
    architecture === "" ? kernel : `${kernel} (${architecture})`,
    or(stringIn(info, "containerRuntimeVersion"), "<unknown>"),
  ];
};

function nodeStatus(node: KubernetesObject): string {
  const ready = conditionOf(node, "Ready");
  const state = ready ? (stringIn(ready, "status") === "True" ? "Ready" : "NotReady") : "Unknown";
  return isTrueIn(node.spec, "unschedulable") ? `${state},SchedulingDisabled` : state;
}

const ROLE_PREFIX = "node-role.kubernetes.io/";

function nodeRoles(node: KubernetesObject): string[] {
  const roles = new Set<string>();
  for (const [key, value] of Object.entries(node.metadata.labels ?? {})) {
    if (key.startsWith(ROLE_PREFIX)) roles.add(key.slice(ROLE_PREFIX.length));
    else if (key === "kubernetes.io/role") roles.add(value);
  }
  roles.delete("");
  return [...roles].sort();
}

function nodeAddress(node: KubernetesObject, type: string): string {
  const address = objectsIn(node.status, "addresses").find((item) => item.type === type);
  return address ? stringIn(address, "address") : "<none>";
}
