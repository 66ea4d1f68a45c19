/**
 * Handles admin requests on the peer port: all replica requests except `stop`, backups, and state transfers
 * to a member that rebuilds its state.
 */
import type { AppendTimesRequest } from "@quorate/backup/continuous-backup";
import { CodedError } from "@quorate/base";
import type { ControlResponse } from "@quorate/replica";
import type { MemberPki, PkiRequest } from "./handle-pki-request.ts";
import { handleControlRequest, type OpenReplica, type ReplicaRequest } from "./replica-control.ts";
import type { StateRequest } from "./state-transfer.ts";

/** A call; ids are member ids. */
export type AdminRequest =
  | Exclude<ReplicaRequest, { op: "stop" }>
  /** Streams a backup in chunks. */
  | { readonly op: "backup" }
  | AppendTimesRequest
  | StateRequest
  | PkiRequest;

const OPS: readonly AdminRequest["op"][] = [
  "status",
  "members",
  "member-add",
  "member-remove",
  "member-replace",
  "member-promote",
  "member-update",
  "move-leader",
  "backup",
  "append-times",
  "state",
  "invite",
  "ca-rotation",
];

/** Executes a request. Rejects with UNKNOWN_REQUEST for an unknown one. */
export async function handleAdminRequest(
  open: OpenReplica,
  request: unknown,
  pki?: MemberPki,
): Promise<ControlResponse> {
  const asked = request as AdminRequest;
  if (!OPS.includes(asked?.op)) throw new CodedError("UNKNOWN_REQUEST", "unknown request");
  if (asked.op === "invite" || asked.op === "ca-rotation") {
    const { handlePkiRequest } = await import("./handle-pki-request.ts");
    return { result: await handlePkiRequest(open.replica, asked, pki) };
  }
  if (asked.op === "state") {
    const { sendState } = await import("./state-transfer.ts");
    return { result: null, chunks: sendState(open.replica, asked) };
  }
  if (asked.op === "append-times") {
    return { result: open.replica.options.backup?.appendTimes(asked.first, asked.terms) ?? [] };
  }
  if (asked.op !== "backup") return { result: await handleControlRequest(open, asked) };
  const { replica } = open;
  // Everything that was acknowledged before the call is in the backup.
  await replica.barrier();
  const { etcdSnapshot } = await import("@quorate/backup/etcd-snapshot");
  const { chunks } = await replica.withWrittenState(({ store }) => etcdSnapshot(store.freeze()));
  return { result: null, chunks };
}
