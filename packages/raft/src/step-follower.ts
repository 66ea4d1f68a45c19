/** What a follower or a candidate does with a message. */
import { CodedError } from "@quorate/base";
import type { Core } from "./core.ts";
import { countVote, hup } from "./election.ts";
import { type Message, NO_MEMBER, type SnapshotMeta } from "./message.ts";
import { allMembers, isVoter } from "./quorum.ts";

/** Handles a message as a candidate or pre-candidate. */
export function stepCandidate(core: Core, message: Message): void {
  switch (message.type) {
    case "app":
    case "heartbeat":
    case "snap":
      // A leader of our term exists: a candidate becomes its follower.
      core.becomeFollower(message.term, message.from);
      stepFollower(core, message);
      break;
    case "vote-resp":
    case "pre-vote-resp":
      countVote(core, message);
      break;
    default:
      break;
  }
}

/** Handles a message as a follower. */
export function stepFollower(core: Core, message: Message): void {
  switch (message.type) {
    case "app":
      followLeader(core, message);
      append(core, message);
      break;
    case "heartbeat":
      followLeader(core, message);
      heartbeat(core, message);
      break;
    case "snap":
      followLeader(core, message);
      receiveSnapshot(core, message.from, message.snapshot!);
      break;
    case "prop":
    case "read-index":
    case "transfer-leader":
      // Forwarded once: the leader accepts it, or its sender times out.
      if (core.leader !== NO_MEMBER && core.leader !== message.from) forward(core, message);
      break;
    case "timeout-now":
      hup(core, "transfer");
      break;
    case "read-index-resp":
      core.readStates.push({ index: message.index ?? 0, context: message.context ?? 0n });
      break;
    default:
      break;
  }
}

function forward(core: Core, message: Message): void {
  core.messages.push({ ...message, to: core.leader });
}

function followLeader(core: Core, message: Message): void {
  core.electionElapsed = 0;
  core.leader = message.from;
  core.termLeader = message.from;
  core.floor.raise(message);
  core.hurriedCampaigns = 0;
  // The short timeout of a hurry must not outlive it.
  if (core.electionTimeout < core.config.electionTicks) core.resetElectionTimeout();
  core.earlyPreVote = undefined;
}

/** A heartbeat's commit is at most what this member has acknowledged to its sender. */
function heartbeat(core: Core, message: Message): void {
  const { log } = core;
  const commit = message.commit ?? 0;
  core.lostIndex = 0;
  if (commit > log.committed) {
    // Safety: an older copy of the log may hold another entry there. Only one of the leader's own term is
    // certainly the leader's; the commit of others comes with appends, which compare the logs.
    if (log.matches(commit, message.term)) log.commitTo(commit);
    else if (commit > log.lastIndex || commit === core.rejectedIndex) core.lostIndex = commit;
  }
  const reject = core.lostIndex > 0 || undefined;
  core.send({ type: "heartbeat-resp", to: message.from, context: message.context, reject });
}

/**
 * Throws LOG_DIVERGED if the leader has another entry than one that is committed here. That takes a majority
 * without the entry, so members that lost what they had acknowledged.
 */
function checkCommitted({ log }: Core, message: Message): void {
  const previous = { index: message.index ?? 0, term: message.logTerm ?? 0 };
  for (const { index, term } of [previous, ...(message.entries ?? [])]) {
    if (index > log.committed) return;
    if ((log.term(index) ?? term) === term) continue;
    throw new CodedError(
      "LOG_DIVERGED",
      `entry ${index} is committed here, but the leader ${message.from.toString(16)} has another: a member ` +
        "that voted for it had lost acknowledged entries, as on an older copy of its data directory. " +
        'Save what this member holds with "quorate snapshot recover", then restore that or replace it',
    );
  }
}

function append(core: Core, message: Message): void {
  const index = message.index ?? 0;
  if (index < core.log.committed) {
    checkCommitted(core, message);
    core.send({ type: "app-resp", to: message.from, index: core.log.committed });
    return;
  }
  const last = core.log.maybeAppend(index, message.logTerm ?? 0, message.commit ?? 0, message.entries ?? []);
  core.rejectedIndex = last === undefined ? index : 0;
  if (last !== undefined) {
    if (message.entries) core.send({ type: "app-resp", to: message.from, index: last });
    return;
  }
  checkCommitted(core, message);
  const hint = core.log.findConflictByTerm(Math.min(index, core.log.lastIndex), message.logTerm ?? 0);
  core.send({
    type: "app-resp",
    to: message.from,
    index,
    reject: true,
    rejectHint: hint.index,
    logTerm: hint.term,
  });
}

function receiveSnapshot(core: Core, from: bigint, snapshot: SnapshotMeta): void {
  if (!restores(core, snapshot)) {
    core.send({ type: "app-resp", to: from, index: core.log.committed });
    return;
  }
  core.log.restore(snapshot);
  core.conf = snapshot.conf;
  core.send({ type: "app-resp", to: from, index: snapshot.index });
}

/** Whether the snapshot is newer than what is here, and meant for a member of its configuration. */
function restores(core: Core, snapshot: SnapshotMeta): boolean {
  if (snapshot.index <= core.log.committed) return false;
  if (!allMembers(snapshot.conf).includes(core.id)) return false;
  if (core.log.matches(snapshot.index, snapshot.term)) {
    // We have the entries: only the commit moves. A member that is not a voter here yet accepts the snapshot
    // anyway.
    if (isVoter(core.conf, core.id) || !isVoter(snapshot.conf, core.id)) {
      core.log.commitTo(snapshot.index);
      return false;
    }
  }
  return true;
}
