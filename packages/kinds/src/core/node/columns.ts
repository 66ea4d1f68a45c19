/** Printer columns of Nodes. */
import type { Masked } from "@quorate/schema";
import type { Node } from "@quorate/schema/api/core/v1";
import { ageCell, type CellPrinter, NAME_AND_AGE, nameOf } from "../../generic/columns.ts";

/** All that a Node's row shows: none of its images and volumes. */
export const NODE_PRINTED_FIELDS = {
  ...NAME_AND_AGE,
  metadata: { ...NAME_AND_AGE.metadata, labels: true },
  spec: { unschedulable: true },
  status: {
    conditions: { type: true, status: true },
    addresses: true,
    nodeInfo: {
      kernelVersion: true,
      osImage: true,
      containerRuntimeVersion: true,
      kubeletVersion: true,
      architecture: true,
    },
  },
} as const;

type PrintedNode = Masked<Node, typeof NODE_PRINTED_FIELDS>;

/** The cells of a Node, in the order of its columns. */
export const nodeCells: CellPrinter<PrintedNode> = (node, nowMs) => {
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
export const nodeCellsWithoutArchitecture: CellPrinter<PrintedNode> = (node, nowMs) =>
  nodeCells(node, nowMs).with(-2, node.status?.nodeInfo?.kernelVersion || "<unknown>");

function nodeStatus({ spec, status }: PrintedNode): string {
  const ready = status?.conditions?.findLast(({ type }) => type === "Ready");
  const state = ready ? (ready.status === "True" ? "Ready" : "NotReady") : "Unknown";
  return spec?.unschedulable ? `${state},SchedulingDisabled` : state;
}

const ROLE_PREFIX = "node-role.kubernetes.io/";

function nodeRoles(node: PrintedNode): string[] {
  const roles = new Set<string>();
  const { labels = {} } = node.metadata;
  // Object.entries is several times slower on a map of many labels.
  for (const key of Object.keys(labels)) {
    if (key.startsWith(ROLE_PREFIX)) roles.add(key.slice(ROLE_PREFIX.length));
    else if (key === "kubernetes.io/role") roles.add(labels[key]!);
  }
  roles.delete("");
  return [...roles].sort();
}

function nodeAddress({ status }: PrintedNode, type: string): string {
  return status?.addresses?.find((address) => address.type === type)?.address ?? "<none>";
}
