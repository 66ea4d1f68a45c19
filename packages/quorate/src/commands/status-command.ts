/** `quorate status`: the leader and the health of every member, as the members report it. */
import { CodedError, hasCode } from "@quorate/base";
import { type AdminFlags, openAdmin, withAdminFlags } from "@quorate/local-cluster/admin-flags";
import type { MemberState } from "@quorate/local-cluster/member-states";
import type { AdminStatus } from "@quorate/store-server/cluster-admin";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../terminal/output.ts";
import { renderBytes, renderTable } from "../terminal/render-table.ts";
import { clusterOf } from "./cluster-flags.ts";

const UNHEALTHY = "no member is ready: the cluster is stopped or has lost its quorum";

interface StatusFlags extends AdminFlags {
  readonly output: OutputForm;
}

/** A member as the command shows it: its store, and its API server where there is one. */
export interface ShownStatus extends AdminStatus {
  /** Entries that it has to apply until it is where the leader is. */
  readonly lag?: number;
  readonly api?: string;
  readonly isApiReady?: boolean;
}

/** Adds API server health and lag to the members' reports; sorted by name. */
export function completeStatus(
  members: readonly AdminStatus[],
  apiServers: readonly MemberState[],
): readonly ShownStatus[] {
  const known = members.map(({ lastIndex = 0 }) => lastIndex);
  const newest = members.find(({ role }) => role === "leader")?.lastIndex ?? Math.max(0, ...known);
  const byName = [...members].sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
  return byName.map((member) => {
    const apiServer = apiServers.find(({ name }) => name === member.name);
    const { appliedIndex } = member;
    const problem = member.problem ?? apiServer?.problem;
    return {
      ...member,
      lag: appliedIndex === undefined ? undefined : Math.max(0, newest - appliedIndex),
      ...(apiServer ? { api: apiServer.endpoint, isApiReady: apiServer.isReady } : undefined),
      ...(problem === undefined ? undefined : { problem }),
    };
  });
}

function cell(value: number | undefined, show: (value: number) => string = String): string {
  return value === undefined ? "-" : show(value);
}

function readiness({ api, isApiReady }: ShownStatus): string {
  if (api === undefined) return "-";
  return isApiReady ? "yes" : "no";
}

/** The backup as the leader sees it, and the problems that only other members have. */
function renderBackup(members: readonly ShownStatus[]): string {
  const reports = members.flatMap(({ name, backup }) => (backup ? [{ name, ...backup }] : []));
  const shown = reports.find(({ isUploading }) => isUploading) ?? reports[0];
  if (!shown) return "";
  const { url, until, revision, lagMs, problem } = shown;
  const reach =
    until === undefined
      ? "no restorable moment is known"
      : `${(lagMs / 1000).toFixed(1)} s behind, up to revision ${revision}`;
  const lines = [`Backup to ${url}: ${reach}${problem ? `; PROBLEM: ${problem}` : ""}`];
  for (const { name, role, backup } of members) {
    if (!backup && role !== "unknown")
      lines.push(`  ${name} has no --backup-url: nothing is backed up while it leads`);
    else if (backup && backup.url !== url) lines.push(`  ${name} has another --backup-url: ${backup.url}`);
    else if (backup?.problem && !problem) lines.push(`  ${name}: ${backup.problem}`);
  }
  return `\n${lines.join("\n")}\n`;
}

/** A line for each member. */
export function renderStatus(members: readonly ShownStatus[]): string {
  const hasApi = members.some(({ api }) => api !== undefined);
  const hasDisk = members.some(({ diskMsP99 }) => diskMsP99 !== undefined);
  const heading = ["MEMBER", "ID", "ENDPOINT", ...(hasApi ? ["API READY"] : []), "ROLE", "TERM", "INDEX"];
  return renderTable([
    [...heading, "APPLIED", "LAG", "DB SIZE", ...(hasDisk ? ["DISK P99"] : []), "ALARMS", "PROBLEM"],
    ...members.map((member) => [
      member.name || "-",
      member.id?.toString(16) ?? "-",
      member.api ?? member.endpoint,
      ...(hasApi ? [readiness(member)] : []),
      member.isArbiter ? `${member.role} (arbiter)` : member.role,
      cell(member.term),
      cell(member.lastIndex),
      cell(member.appliedIndex),
      cell(member.lag),
      cell(member.dbSizeBytes, renderBytes),
      ...(hasDisk ? [cell(member.diskMsP99, (ms) => `${ms} ms`)] : []),
      member.alarms.join(", ") || "none",
      member.problem ?? "",
    ]),
  ]);
}

async function apiServersOf(flags: StatusFlags, command: Command): Promise<readonly MemberState[]> {
  const { kubeconfig, context, dataDir, dataDirSource } = flags;
  if (flags.endpoints && !kubeconfig && !context) return [];
  const { readMemberStates } = await import("@quorate/local-cluster/member-states");
  const isByDataDir = command.getOptionValueSource("dataDir") === "cli" || !(dataDirSource || context);
  try {
    const cluster = await clusterOf({ kubeconfig, context, dataDir: isByDataDir ? dataDir : undefined });
    return await readMemberStates(cluster);
  } catch (error) {
    // A store alone has no API server.
    if (hasCode(error, "CLUSTER_NOT_FOUND")) return [];
    throw error;
  }
}

async function showStatus(flags: StatusFlags, command: Command): Promise<void> {
  const { output } = flags;
  const [admin, apiServers] = await Promise.all([
    openAdmin(flags).catch((error: unknown) => error as Error),
    apiServersOf(flags, command),
  ]);
  if (admin instanceof Error) {
    if (apiServers.length === 0) throw admin;
    await showApiServers(apiServers, output);
    return;
  }
  try {
    const members = completeStatus(await admin.status(), apiServers);
    await printOutput(members, output, () => renderStatus(members) + renderBackup(members));
    // A member that responds without a problem has a leader.
    if (members.some(({ role, problem }) => role !== "unknown" && problem === undefined)) return;
    const hasLeader = members.some(({ role }) => role === "leader");
    throw new CodedError("UNHEALTHY", hasLeader ? "no member is ready: see the column PROBLEM" : UNHEALTHY);
  } finally {
    admin.close();
  }
}

/** The status when only the API servers are known. */
async function showApiServers(apiServers: readonly MemberState[], output: OutputForm): Promise<void> {
  const { renderMemberStates } = await import("@quorate/local-cluster/member-states");
  await printOutput(apiServers, output, () => renderMemberStates(apiServers));
  if (!apiServers.some((state) => state.isReady)) throw new CodedError("UNHEALTHY", UNHEALTHY);
}

/** The command. */
export function statusCommand(): Command {
  return withAdminFlags(new Command("status").description("show the leader and the health of every member"))
    .addOption(outputOption("table"))
    .action(showStatus);
}
