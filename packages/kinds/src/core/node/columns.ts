/** Printer columns of Nodes. */
import type { Node } from "@quorate/schema/api/core/v1";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";

/** The cells of a Node, in the order of its columns. */
export const nodeCells: CellPrinter<Node> = (node, nowMs) => {
  const info = node.status?.nodeInfo;
  const kernel = info?.kernelVersion || "<unknown>";
  return [
    nameOf(node),
    nodeStatus(node),
    nodeRoles(node).join(",") || "<none>",
    ageCell(node, nowMs),
    info?.kubeletVersion ?? "",
    nodeAddress(node, "InternalIP"),
    nodeAddress(node, "ExternalIP"),
    info?.osImage || "<unknown>",
    info?.architecture ? `${kernel} (${info.architecture})` : kernel,
    info?.containerRuntimeVersion || "<unknown>",
  ];
};

/** The cells of earlier releases, whose Kernel-Version is that alone. */
export const nodeCellsWithoutArchitecture: CellPrinter<Node> = (node, nowMs) =>
  nodeCells(node, nowMs).with(-2, node.status?.nodeInfo?.kernelVersion || "<unknown>");

function nodeStatus({ spec, status }: Node): string {
  const ready = status?.conditions?.findLast(({ type }) => type === "Ready");
  const state = ready ? (ready.status === "True" ? "Ready" : "NotReady") : "Unknown";
  return spec?.unschedulable ? `${state},SchedulingDisabled` : state;
}

const ROLE_PREFIX = "node-role.kubernetes.io/";

function nodeRoles(node: Node): string[] {
  const roles = new Set<string>();
  for (const [key, value] of Object.entries(node.metadata.labels ?? {})) {
    if (key.startsWith(ROLE_PREFIX)) roles.add(key.slice(ROLE_PREFIX.length));
    else if (key === "kubernetes.io/role") roles.add(value);
  }
  roles.delete("");
  return [...roles].sort();
}

function nodeAddress({ status }: Node, type: string): string {
  return status?.addresses?.find((address) => address.type === type)?.address ?? "<none>";
}
