/** The status of a kubeconfig's members, from their API servers, so that it works remotely. */
import { messageOf } from "@quorate/base";
import { ApiClient, type ApiEndpoint } from "@quorate/client/api-client";
import type { FoundCluster } from "@quorate/client/find-cluster";

const TIMEOUT_MS = 3_000;

/** The status of one member. */
export interface MemberState {
  readonly name: string;
  readonly endpoint: string;
  readonly isReady: boolean;
  readonly isLeader: boolean;
  /** Its applied Raft index; absent if it is unreachable. */
  readonly appliedIndex?: number;
  readonly dbSizeBytes?: number;
  /** Why it is unreachable or not ready. */
  readonly problem?: string;
}

function metric(body: string, name: string): number | undefined {
  const value = new RegExp(`^${name}(?:\\{[^}]*\\})? ([0-9.e+]+)$`, "m").exec(body)?.[1];
  return value === undefined ? undefined : Number(value);
}

async function readState(name: string, server: ApiEndpoint): Promise<MemberState> {
  const endpoint = server.url;
  const client = new ApiClient(server, { headers: {}, timeoutMs: TIMEOUT_MS, backoffMs: [] });
  try {
    const [ready, metrics] = await Promise.all([
      client.request({ path: "/readyz?verbose" }),
      // They take longer than the probe on a busy member, and don't decide whether it is ready.
      client.request({ path: "/metrics" }).catch(() => ({ text: "" })),
    ]);
    const isReady = ready.status === 200;
    const failing = ready.text.split("\n").find((line) => line.startsWith("[-]"));
    const appliedIndex = metric(metrics.text, "etcd_server_proposals_applied_total");
    const dbSizeBytes = metric(metrics.text, "etcd_mvcc_db_total_size_in_bytes");
    return {
      name,
      endpoint,
      isReady,
      isLeader: metric(metrics.text, "etcd_server_is_leader") === 1,
      appliedIndex,
      dbSizeBytes,
      problem: isReady ? undefined : (failing ?? `/readyz returns ${ready.status}`),
    };
  } catch (error) {
    return { name, endpoint, isReady: false, isLeader: false, problem: messageOf((error as Error).cause) };
  } finally {
    client.close();
  }
}

/** Queries the API server of every member. */
export function readMemberStates({ endpoint, members }: FoundCluster): Promise<readonly MemberState[]> {
  return Promise.all(members.map(({ name, url }) => readState(name, { ...endpoint, url })));
}

/** A table with a line for each member. */
export function renderMemberStates(states: readonly MemberState[]): string {
  const rows = [
    ["MEMBER", "ENDPOINT", "READY", "ROLE", "APPLIED", "DB SIZE", "PROBLEM"],
    ...states.map((state) => [
      state.name,
      state.endpoint,
      state.isReady ? "yes" : "no",
      state.isLeader ? "leader" : state.problem ? "-" : "follower",
      state.appliedIndex === undefined ? "-" : String(state.appliedIndex),
      state.dbSizeBytes === undefined ? "-" : `${(state.dbSizeBytes / 1024 / 1024).toFixed(1)} MiB`,
      state.problem ?? "",
    ]),
  ];
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const line = (row: readonly string[]) => row.map((cell, column) => cell.padEnd(widths[column]!)).join("  ");
  return `${rows.map((row) => line(row).trimEnd()).join("\n")}\n`;
}
