/**
 * The Raft leader runs the controllers, so nobody does while its API server waits to start, as for a KMS
 * plugin. Such a leader transfers the leadership once the store is written to, which shows that another
 * member serves. If all of them wait, nothing moves.
 */
import { type Clock, type Log, messageOf, type Timer } from "@quorate/base";
import type { MemberView, ReplicaStatus } from "@quorate/replica";

/** Longer than an ordinary start. */
const PATIENCE_MS = 10_000;
const CHECK_MS = 2_000;

type Status = Pick<ReplicaStatus, "id" | "leader" | "term" | "revision" | "commitIndex" | "progress"> & {
  readonly members: readonly Pick<MemberView, "id" | "name" | "isLearner" | "isArbiter">[];
};

/** The part of a RunningReplica that is needed. */
export interface YieldingReplica {
  status(): Promise<Status>;
  readonly membership: { moveLeader(id: bigint): Promise<unknown> };
}

/** The next live voter in the order of IDs, so that two waiting members can't pass it back and forth. */
function successorOf({ id: self, members, progress }: Status, sinceIndex: number) {
  const live = new Set(progress.filter(({ match }) => match > sinceIndex).map(({ id }) => id));
  const voters = members
    .filter(({ id, isLearner, isArbiter }) => id !== self && !isLearner && !isArbiter && live.has(id))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  return voters.find(({ id }) => id > self) ?? voters[0];
}

/** Runs until it is cancelled, which is due once the API server has started. */
export function yieldLeadership(replica: YieldingReplica, clock: Clock, log: Log): Timer {
  let isCancelled = false;
  let since: { readonly status: Status; readonly atMs: number } | undefined;
  const check = async (): Promise<void> => {
    const status = await replica.status();
    if (isCancelled || status.leader !== status.id) return;
    if (since?.status.term !== status.term) since = { status, atMs: clock.now() };
    if (clock.now() - since.atMs < PATIENCE_MS || status.revision === since.status.revision) return;
    const successor = successorOf(status, since.status.commitIndex);
    since = undefined;
    if (!successor) return;
    log("warn", "transferring the leadership: this member can't run the controllers before it has started", {
      to: successor.name,
    });
    await replica.membership.moveLeader(successor.id);
  };
  const run = async (): Promise<void> => {
    await check().catch((error: unknown) => {
      if (!isCancelled) log("warn", "the leadership transfer failed", { why: messageOf(error) });
    });
    if (!isCancelled) timer = clock.setTimer(CHECK_MS, run);
  };
  let timer = clock.setTimer(CHECK_MS, run);
  return {
    cancel: () => {
      isCancelled = true;
      timer.cancel();
    },
  };
}
