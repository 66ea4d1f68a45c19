/** The output of `quorate cluster`: the summary after the start, and recovery instructions. */

import { shellWord, shownPath } from "@quorate/host/shown-path";
import type { LocalCluster } from "./local-cluster.ts";
import { hasLostData } from "./replace-local-member.ts";

const DEFAULT_DATA_DIRECTORY = ".quorate";

/** Through npx only if npm started this process: a machine with a release archive has no npx. */
function ownCommand(): string {
  return process.env.npm_execpath ? "npx quorate" : "quorate";
}

function count(cluster: LocalCluster): string {
  const all = cluster.members.length;
  const ready = cluster.members.filter(({ state }) => state === "ready").length;
  if (all === 1) return "one member";
  return ready === all ? `${all} members` : `${ready} of ${all} members`;
}

/** The commands that bring members back that have lost their data; none where no member has. */
function waysBack(cluster: LocalCluster): string[] {
  const place = shownPath(cluster.dataDirectory);
  const flag = place === DEFAULT_DATA_DIRECTORY ? "" : ` --data-dir ${shellWord(place)}`;
  return cluster.members
    .filter(({ state, failureCode }) => state === "failed" && hasLostData(failureCode))
    .map(({ name }) => `  bring back  quorate member replace ${name}${flag}`);
}

/** Where everything is, and what to type next. */
export function renderCluster(cluster: LocalCluster, nodes: readonly string[] = [], link?: string): string {
  const { layout, leader } = cluster;
  const width = Math.max(...layout.members.map((member) => member.endpoint.length));
  const rows = layout.members.map(({ name, endpoint, logFile }) => {
    const { state } = cluster.getMember(name);
    const role =
      name === leader ? "leader" : state === "ready" ? "follower" : `${state}, see ${shownPath(logFile)}`;
    return `  ${name}  ${endpoint.padEnd(width)}  ${role}`;
  });
  const kubeconfig = shownPath(layout.kubeconfigFile);
  const isUsual = shownPath(cluster.dataDirectory) === DEFAULT_DATA_DIRECTORY;
  const shown = nodes.length > 0 ? "nodes" : "namespaces";
  return [
    "",
    `Quorate is ready: ${count(cluster)}, ${leader ?? "nobody"} leads`,
    "",
    ...rows,
    "",
    `  kubeconfig  ${kubeconfig}`,
    ...(nodes.length > 0 ? [`  nodes       ${nodes.join(", ")}`] : []),
    `  try         kubectl --kubeconfig ${shellWord(kubeconfig)} get ${shown}`,
    `  live page   ${ownCommand()} ui${isUsual ? "" : ` --kubeconfig ${shellWord(kubeconfig)}`}`,
    ...(link ? [`  or, once    ${link}`] : []),
    ...waysBack(cluster),
    "",
    `Ctrl-C stops it; its data stays in ${shownPath(cluster.dataDirectory)}.`,
  ].join("\n");
}

/** Recovery instructions if a majority has lost its data; undefined for other failures. */
export function renderLostMajority(cluster: LocalCluster): string | undefined {
  const { members, layout, dataDirectory } = cluster;
  const isLost = (name: string) => hasLostData(cluster.getMember(name).failureCode);
  const left = layout.members.filter(({ name }) => !isLost(name));
  if (left.length === 0 || left.length * 2 > members.length) return undefined;
  const folders = left.map((member) => shellWord(shownPath(member.dataDirectory))).join(" ");
  return [
    "most members have lost their data. What the others hold comes back by",
    "",
    `  quorate snapshot recover --to backup.db --yes ${folders}`,
    `  quorate snapshot restore backup.db --data-dir ${shellWord(shownPath(dataDirectory))}`,
    "",
  ].join("\n");
}
