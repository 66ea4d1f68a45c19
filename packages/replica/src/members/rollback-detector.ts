/**
 * Reports a member that has lost entries which it had acknowledged, as one does that is started on an older
 * copy of its data directory. Raft sends them again and keeps its vote safe meanwhile (`commit-floor.ts`).
 *
 * Compat: a leader of an earlier release never sends acknowledged entries again. Its follower can't catch up,
 * and stops instead of lagging forever.
 */
import { CodedError } from "@quorate/base";
import type { MemberId, Raft } from "@quorate/raft";

/** A leader that sends the entries again begins within two round trips. */
const RESEND_MS = 10_000;

/** What the watch needs of the replica. */
export interface RollbackDetectorOptions {
  readonly raft: Pick<Raft, "head" | "lostIndex" | "takeLostEntries">;
  readonly heartbeatMs: number;
  readonly isConnected: (member: MemberId) => boolean;
  readonly note: (line: string) => void;
}

/** One member's rollback detection, as a leader and as a follower. */
export class RollbackDetector {
  readonly #options: RollbackDetectorOptions;
  /** Counted in ticks, so that a stall of this process is not held against the leader. */
  #waitedMs = 0;
  #isReported = false;

  constructor(options: RollbackDetectorOptions) {
    this.#options = options;
  }

  /** After each heartbeat of the leader: logs the loss, which may be repaired before the next tick. */
  check(): void {
    const { raft, note } = this.#options;
    const isLost = raft.lostIndex > 0;
    if (isLost && !this.#isReported) note(`${this.#loss()}: catching up from the leader`);
    this.#isReported = isLost;
  }

  /** Throws LOG_ROLLED_BACK if the leader does not send the lost entries. */
  tick(): void {
    const { raft, heartbeatMs, isConnected, note } = this.#options;
    for (const { member, acknowledgedIndex } of raft.takeLostEntries()) {
      note(
        `member ${member.toString(16)} no longer has entry ${acknowledgedIndex}, which it had acknowledged ` +
          "(an older copy of its data directory?): sending what it lacks",
      );
    }
    const { leader } = raft.head;
    this.#waitedMs = raft.lostIndex > 0 && isConnected(leader) ? this.#waitedMs + heartbeatMs : 0;
    if (this.#waitedMs < RESEND_MS) return;
    throw new CodedError(
      "LOG_ROLLED_BACK",
      `${this.#loss()}, and the leader ${leader.toString(16)} does not resend it: upgrade or restart ` +
        'the leader and start this member again, or replace it with "quorate member replace"',
    );
  }

  #loss(): string {
    const { lostIndex } = this.#options.raft;
    return `this member had acknowledged entry ${lostIndex}, but its data directory is an older copy`;
  }
}
