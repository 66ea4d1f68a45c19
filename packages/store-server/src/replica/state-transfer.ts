/**
 * State transfer to a member that rebuilds its applied state: both ends of the `state` call on the peer port.
 * The requester takes no part in Raft meanwhile. Any member can respond, leader or not and with or without a
 * quorum, since all that it has applied is committed.
 */
import { crc32 } from "node:zlib";
import { CodedError } from "@quorate/base";
import { type ControlClient, encodeState, type Replica } from "@quorate/replica";
import type { MemberIdentity } from "./member-identity.ts";

/** The requester, and the index after which its log begins: an older state is of no use to it. */
export interface StateRequest extends MemberIdentity {
  readonly op: "state";
  readonly fromIndex: number;
}

const CHECKSUM_BYTES = 4;

function refusalOf(replica: Replica, request: StateRequest): CodedError | undefined {
  const { membership, store } = replica.state;
  if (request.clusterId !== replica.options.clusterId) {
    return new CodedError("CLUSTER_MISMATCH", "it belongs to another cluster");
  }
  if (membership.isRemoved(request.id)) {
    return new CodedError("MEMBER_REMOVED", "this member was removed from the cluster");
  }
  if (membership.isReplaced(request.id, request.directoryId)) {
    return new CodedError("DIRECTORY_REPLACED", "it knows this member with another data directory");
  }
  if (membership.find(request.id) && store.appliedIndex >= request.fromIndex) return undefined;
  return new CodedError("UNAVAILABLE", `it has applied only entry ${store.appliedIndex}`);
}

/** The state as of the first chunk; each chunk is prefixed with its CRC-32. */
export async function* sendState(replica: Replica, request: StateRequest): AsyncGenerator<Uint8Array> {
  const refusal = refusalOf(replica, request);
  if (refusal) throw refusal;
  const history = await replica.withWrittenState(({ store }) => {
    const to = `member ${request.id.toString(16)}, which rebuilds its own`;
    replica.note(`sending the state at index ${store.appliedIndex} to ${to}`);
    return store.freeze();
  });
  try {
    for await (const chunk of encodeState(history)) {
      const checked = Buffer.allocUnsafe(CHECKSUM_BYTES + chunk.length);
      checked.writeUInt32BE(crc32(chunk));
      checked.set(chunk, CHECKSUM_BYTES);
      yield checked;
    }
  } finally {
    history.release();
  }
}

/** The chunks for `decodeState`. Rejects with the other member's error, UNAVAILABLE or SNAPSHOT_BROKEN. */
export async function* receiveState(
  client: ControlClient,
  request: StateRequest,
): AsyncGenerator<Uint8Array> {
  for await (const checked of client.chunks(request)) {
    const chunk = checked.subarray(CHECKSUM_BYTES);
    if (chunk.length === 0 || crc32(chunk) !== checked.readUInt32BE()) {
      throw new CodedError("SNAPSHOT_BROKEN", "a chunk does not match its checksum");
    }
    yield chunk;
  }
}
