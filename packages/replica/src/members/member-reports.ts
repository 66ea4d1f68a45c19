/**
 * What every member publishes about itself, by proposals that are retried until applied: its name and client
 * URLs, and raising or clearing its NOSPACE alarm (state over quota, or disk nearly full).
 */
import type { MemberId } from "@quorate/raft";
import type { LogCommand } from "../codec/command-codec.ts";
import type { AppliedState } from "../state/applier.ts";

/** The values to publish, and how to propose them. */
export interface MemberReportsOptions {
  readonly self: MemberId;
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly isArbiter: boolean;
  readonly directoryId: bigint;
  /** Whether the disk calls for the alarm; undefined while that is not decided. */
  readonly diskNeedsAlarm: () => boolean | undefined;
  readonly state: () => AppliedState;
  readonly propose: (command: LogCommand) => Promise<unknown>;
  readonly barrier: () => Promise<void>;
}

/** One member's reports, one proposal at a time. */
export class MemberReports {
  readonly #options: MemberReportsOptions;
  #underWay = false;
  /** The revision at which the alarm was last seen active. */
  #raisedAt = 0;

  constructor(options: MemberReportsOptions) {
    this.#options = options;
  }

  /** Proposes what is due; called on every tick while there is a leader. */
  tick(): void {
    if (this.#underWay) return;
    const report = this.#attributes() ? this.#publish() : this.#reportAlarm();
    if (!report) return;
    this.#underWay = true;
    const done = (): void => {
      this.#underWay = false;
    };
    report.then(done, done);
  }

  /** Safety: the command replaces the whole record, so stale peer URLs in it would undo their update. */
  async #publish(): Promise<void> {
    await this.#options.barrier();
    const command = this.#attributes();
    if (command) await this.#options.propose(command);
  }

  #reportAlarm(): Promise<unknown> | undefined {
    const command = this.#quotaAlarm();
    return command && this.#options.propose(command);
  }

  #attributes(): LogCommand | undefined {
    const { self, name, clientUrls, isArbiter, directoryId, state } = this.#options;
    const known = state().membership.find(self);
    if (!known) return undefined;
    // Never overwritten: it distinguishes this member from one that lost its data.
    if (known.directoryId && known.directoryId !== directoryId) return undefined;
    const isPublished =
      known.name === name && known.clientUrls.join() === clientUrls.join() && !known.isArbiter === !isArbiter;
    if (isPublished && (known.directoryId ?? 0n) === directoryId) return undefined;
    const directory = directoryId === 0n ? undefined : { directoryId };
    // As it is decoded on the other members: without the field unless it is set.
    const { isArbiter: _was, ...kept } = known;
    const member = { ...kept, name, clientUrls, ...(isArbiter && { isArbiter }), ...directory };
    return { op: "member-update", member };
  }

  #quotaAlarm(): LogCommand | undefined {
    const { self, state, diskNeedsAlarm } = this.#options;
    const { store } = state();
    const isRaised = store.alarms.has(`no-space/${self}`);
    if (isRaised) this.#raisedAt = store.revision;
    const isShort = diskNeedsAlarm() ?? isRaised;
    const isDue = isShort || (isRaised ? store.isNearQuota : store.isOverQuota);
    if (isDue === isRaised) return undefined;
    // Compat: an alarm that the operator disarms stays off until the next write.
    if (!isRaised && !isShort && store.revision === this.#raisedAt) return undefined;
    return { op: "alarm", alarm: "no-space", member: self, raised: !isRaised };
  }
}
