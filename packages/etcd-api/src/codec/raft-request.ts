/**
 * Converts an entry of etcd's Raft log to a command of ours with the same keys, revisions and errors, for a
 * member that continues an etcd's log.
 *
 * api/etcdserverpb/raft_internal.proto: an entry is a message with one request and a header that names the
 * caller. As here, permissions are checked when the entry is applied.
 */
import { CodedError } from "@quorate/base";
import type { Caller, Command, PlainCommand } from "@quorate/mvcc";
import { deleteRangeRequest, putRequest, txnRequest } from "../kv/kv-messages.ts";
import { messageCodec } from "./message-codec.ts";
import { messageFields } from "./message-fields.ts";

/** Fields of the entry that don't affect our state: IDs, reads, logins, versions and member names. */
const WITHOUT_EFFECT = new Set([1, 2, 3, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302, 9900]);
const HEADER = 100;
const ACTIVATE = 1;
const ALARMS = [undefined, "no-space", "corrupt"] as const;

const puts = messageCodec("etcdserverpb.PutRequest");
const deletions = messageCodec("etcdserverpb.DeleteRangeRequest");
const txns = messageCodec("etcdserverpb.TxnRequest");
const compactions = messageCodec("etcdserverpb.CompactionRequest");
const grants = messageCodec("etcdserverpb.LeaseGrantRequest");
const revocations = messageCodec("etcdserverpb.LeaseRevokeRequest");
const alarms = messageCodec("etcdserverpb.AlarmRequest");
const checkpoints = messageCodec("etcdserverpb.LeaseCheckpointRequest");

type Reading = (message: Uint8Array) => PlainCommand;

/** By field number; those whose permission etcd checks run as the calling user. */
const IN_NAME: Readonly<Record<number, Reading>> = {
  4: (message) => ({ op: "put", request: putRequest(puts.decode(message)) }),
  5: (message) => ({ op: "delete-range", request: deleteRangeRequest(deletions.decode(message)) }),
  6: (message) => ({ op: "txn", request: txnRequest(txns.decode(message)) }),
  9: (message) => ({ op: "lease-revoke", id: revocations.decode(message).ID }),
};
const UNCHECKED: Readonly<Record<number, Reading>> = {
  7: (message) => ({ op: "compact", revision: compactions.decode(message).revision }),
  8: (message) => {
    const { ID: id, TTL: ttlSeconds } = grants.decode(message);
    return { op: "lease-grant", id, ttlSeconds };
  },
  10: (message) => {
    const { action, alarm, memberID: member } = alarms.decode(message);
    const type = ALARMS[alarm];
    return type ? { op: "alarm", alarm: type, member, raised: action === ACTIVATE } : { op: "noop" };
  },
  11: (message) => ({
    op: "lease-checkpoint",
    leases: checkpoints
      .decode(message)
      .checkpoints.map(({ ID: id, remaining_TTL: remainingSeconds }) => ({ id, remainingSeconds })),
  }),
};

/**
 * The command for an entry's data; undefined if it does not affect our state. Throws UNKNOWN_REQUEST for one
 * that can't be migrated: a change of users or roles, or a request of a later etcd.
 */
export function raftRequest(data: Uint8Array): Command | undefined {
  let caller: Caller = { user: "", authRevision: 0 };
  let found: Command | undefined;
  let isInName = false;
  for (const [field, message] of messageFields(data)) {
    if (typeof message === "bigint") continue;
    const reading = IN_NAME[field] ?? UNCHECKED[field];
    if (field === HEADER) caller = callerOf(message);
    else if (reading) {
      found = reading(message);
      isInName = field in IN_NAME;
    } else if (!WITHOUT_EFFECT.has(field)) {
      throw new CodedError("UNKNOWN_REQUEST", `an entry of etcd's log holds a request of kind ${field}`);
    }
  }
  return found && isInName ? { op: "as-user", caller, command: found as PlainCommand } : found;
}

function callerOf(header: Uint8Array): Caller {
  const fields = new Map(messageFields(header));
  const [user, authRevision] = [fields.get(2), fields.get(3)];
  return {
    user: user instanceof Uint8Array ? Buffer.from(user).toString() : "",
    authRevision: typeof authRevision === "bigint" ? Number(authRevision) : 0,
  };
}
