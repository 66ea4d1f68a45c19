/**
 * Leader election: campaigns and votes (sections 5.2, 5.4.1, 9.6; dissertation 4.2.3 for the leader lease
 * against disruption).
 */
import type { Core } from "./core.ts";
import { type Message, NO_MEMBER } from "./message.ts";
import { allVoters, voteResult } from "./quorum.ts";
import { broadcastAppend } from "./replication.ts";

/** Why a member requests votes: a pre-vote, an election, or a leadership transfer. */
export type CampaignKind = "pre-vote" | "vote" | "transfer";

/** Starts a campaign where this member may: with a pre-vote unless this is a leadership transfer. */
export function hup(core: Core, kind: CampaignKind): void {
  if (core.role === "leader" || !core.isPromotable) return;
  if (hasUnappliedConfChange(core) || isBelowFloor(core)) return;
  campaign(core, kind);
}

/** Whether this member knows of committed entries that it does not have. */
function isBelowFloor({ floor, log }: Core): boolean {
  return !floor.admits(log.lastIndex, log.lastTerm);
}

/** A configuration change that is committed and not applied yet: this member may not know who votes. */
function hasUnappliedConfChange(core: Core): boolean {
  const { log } = core;
  for (let index = log.applied + 1; index <= log.committed; ) {
    const entries = log.entries(index, log.committed + 1, 1 << 20);
    if (entries.some((entry) => entry.type === "conf")) return true;
    index += entries.length;
  }
  return false;
}

function campaign(core: Core, kind: CampaignKind): void {
  if (core.hurriedCampaigns > 0) core.hurriedCampaigns--;
  if (kind === "pre-vote") core.becomePreCandidate();
  else core.becomeCandidate();
  const type = kind === "pre-vote" ? "pre-vote" : "vote";
  const term = kind === "pre-vote" ? core.term + 1 : core.term;
  for (const to of allVoters(core.conf)) {
    if (to === core.id) {
      // Its own pre-vote has no disk to wait for.
      if (kind !== "pre-vote") core.send({ type: "vote-resp", to, term });
      continue;
    }
    const { lastIndex: index, lastTerm: logTerm } = core.log;
    core.send({ type, to, term, index, logTerm, ...(kind === "transfer" ? { force: true } : {}) });
  }
  if (kind === "pre-vote") countVote(core, { type: "pre-vote-resp", from: core.id, to: core.id, term });
}

/** A vote came in; acts on the outcome once it is decided. */
export function countVote(core: Core, message: Message): void {
  const pre = message.type === "pre-vote-resp";
  if (core.role !== (pre ? "pre-candidate" : "candidate")) return;
  if (!core.votes.has(message.from)) core.votes.set(message.from, message.reject !== true);
  const result = voteResult(core.conf, core.votes);
  if (result === "won") {
    if (pre) campaign(core, "vote");
    else {
      core.becomeLeader();
      broadcastAppend(core);
    }
  } else if (result === "lost") {
    core.becomeFollower(core.term, NO_MEMBER);
  }
}

/** Whether a vote request is to be ignored because a leader was heard from within the election timeout. */
export function holdsLease(core: Core): boolean {
  return core.leader !== NO_MEMBER && core.electionElapsed < core.config.electionTicks;
}

/** How long a pre-candidate claims precedence: about as long as pre-votes can cross, plus the round trip. */
const CROSSING_TICKS = 2;

/**
 * Whether a pre-vote crosses our own of equal right, so that granting it would split the vote: the lower id goes
 * first. Only for a moment, since we might never win and the other might.
 */
function crosses(core: Core, message: Message): boolean {
  return (
    message.type === "pre-vote" &&
    core.role === "pre-candidate" &&
    core.electionElapsed < CROSSING_TICKS + core.roundTripTicks &&
    core.id < message.from &&
    core.log.lastIndex === message.index &&
    core.log.lastTerm === message.logTerm
  );
}

/** Whether the candidate's log holds all that this member has, or knows to be committed. */
function mayLead(core: Core, message: Message): boolean {
  if (isBelowFloor(core) && !core.floor.admits(message.index ?? 0, message.logTerm ?? 0)) return false;
  return core.log.isUpToDate(message.index ?? 0, message.logTerm ?? 0);
}

/** Responds to a vote or pre-vote request of our term or a later one. */
export function handleVoteRequest(core: Core, message: Message): void {
  const pre = message.type === "pre-vote";
  const type = pre ? "pre-vote-resp" : "vote-resp";
  // Safety: a term that has had a leader needs no vote, and this member may have forgotten that it gave one.
  const isFree =
    core.vote === message.from ||
    (core.vote === NO_MEMBER && core.termLeader === NO_MEMBER) ||
    (pre && message.term > core.term);
  if (isFree && mayLead(core, message) && !crosses(core, message)) {
    // A pre-vote response carries the requested term: ours may be lower and would be ignored.
    core.send({ type, to: message.from, term: message.term });
    if (!pre) {
      core.vote = message.from;
      core.electionElapsed = 0;
      core.leaveTimeToCandidate();
    } else core.leaveTimeToPreCandidate();
    return;
  }
  core.send({ type, to: message.from, term: core.term, reject: true });
  // It would never get this member's vote, and nobody leads: no need to wait for the timeout.
  if (pre && isFree && core.leader === NO_MEMBER && core.role === "follower") hup(core, "pre-vote");
}
