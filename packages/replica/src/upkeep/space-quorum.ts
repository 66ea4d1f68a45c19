/**
 * The leader's view of the members' disks. A member whose disk is nearly full raises the NOSPACE alarm only
 * if the cluster can't do without it: while the connected voters that have room are a quorum, writes
 * continue. The leader also clears the alarm of a member that is stopped or removed, which can't do so
 * itself.
 *
 * Safety: this only decides which alarm commands are proposed. The state machine applies them unchanged, so
 * members of any release, and any replay of a log, reject the same writes.
 */
import { type MemberId, quorumIndex } from "@quorate/raft";
import type { LogCommand } from "../codec/command-codec.ts";
import type { AppliedState } from "../state/applier.ts";

/** A member counts as short of space for this long after its last report, which it keeps repeating. */
const REPORT_LASTS_MS = 3000;
/** A member that is disconnected for this long counts as stopped. */
const STOPPED_MS = 3000;

/** What the view needs of the replica. */
export interface SpaceQuorumOptions {
  readonly self: MemberId;
  readonly now: () => number;
  readonly state: () => AppliedState;
  readonly isConnected: (member: MemberId) => boolean;
  readonly propose: (command: LogCommand) => Promise<unknown>;
  readonly note: (line: string) => void;
}

/** The leader's response to a member that is short of space. */
export interface SpaceVerdict {
  readonly hasQuorumWithRoom: boolean;
}

/** One member's view while it leads. */
export class SpaceQuorum {
  readonly #options: SpaceQuorumOptions;
  readonly #shortUntil = new Map<MemberId, number>();
  /** Tracked for members with an active alarm. */
  #absentSince = new Map<MemberId, number>();
  #isEnding = false;

  constructor(options: SpaceQuorumOptions) {
    this.#options = options;
  }

  /** A member reports that its disk is nearly full. */
  reportShort(member: MemberId): SpaceVerdict {
    const { now, state } = this.#options;
    for (const [other, until] of this.#shortUntil) if (until <= now()) this.#shortUntil.delete(other);
    this.#shortUntil.set(member, now() + REPORT_LASTS_MS);
    const hasRoom = (voter: MemberId): number => (this.#isUp(voter) && !this.#shortUntil.has(voter) ? 1 : 0);
    return { hasQuorumWithRoom: quorumIndex(state().membership.conf, hasRoom) >= 1 };
  }

  /** Clears the alarms of members that are gone; called on every tick. */
  tick(isLeading: boolean): void {
    const { store, membership } = this.#options.state();
    if (store.alarms.size === 0 && this.#absentSince.size === 0) return;
    const before = this.#absentSince;
    this.#absentSince = new Map();
    // Compat: as in etcd, a quota alarm stays active whatever becomes of the member that raised it.
    if (!isLeading || store.isNearQuota) return;
    const now = this.#options.now();
    for (const alarm of store.alarms) {
      const [type, id] = alarm.split("/");
      if (type !== "no-space") continue;
      const member = BigInt(id!);
      if (membership.isRemoved(member)) this.#end(member, "was removed");
      // Compat: etcd's API can raise an alarm under any id, and that is left to whoever raised it.
      if (!membership.find(member) || this.#isUp(member)) continue;
      const since = before.get(member) ?? now;
      this.#absentSince.set(member, since);
      if (now - since >= STOPPED_MS) this.#end(member, "can't be reached");
    }
  }

  #isUp(member: MemberId): boolean {
    return member === this.#options.self || this.#options.isConnected(member);
  }

  #end(member: MemberId, reason: string): void {
    if (this.#isEnding) return;
    this.#isEnding = true;
    const { propose, note } = this.#options;
    note(`ending the NOSPACE alarm of member ${member.toString(16)}, which ${reason}`);
    const done = (): void => {
      this.#isEnding = false;
    };
    propose({ op: "alarm", alarm: "no-space", member, raised: false }).then(done, done);
  }
}
