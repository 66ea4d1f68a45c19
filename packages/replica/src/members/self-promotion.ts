/**
 * Automatic learner promotion, if enabled: the learner retries its promotion until the leader finds that it
 * has caught up.
 */
import type { MemberId } from "@quorate/raft";
import type { LeaderCall } from "../leader/leader-calls.ts";
import type { MemberBook } from "./member-book.ts";

/** What the promotion needs of the replica. */
export interface SelfPromotionOptions {
  readonly self: MemberId;
  readonly membership: () => MemberBook;
  readonly ask: (call: LeaderCall) => Promise<unknown>;
  readonly note: (line: string) => void;
}

const RETRY_MS = 1000;

/** One learner's promotion attempts. */
export class SelfPromotion {
  readonly #options: SelfPromotionOptions;
  #nextAt = 0;
  #underWay = false;

  constructor(options: SelfPromotionOptions) {
    this.#options = options;
  }

  /** Sends the request if one is due; called on every tick while there is a leader. */
  tick(now: number): void {
    const { self, membership, ask, note } = this.#options;
    if (this.#underWay || now < this.#nextAt || !membership().isLearner(self)) return;
    this.#underWay = true;
    this.#nextAt = now + RETRY_MS;
    ask({ op: "change-members", change: "promote", member: self, peerUrls: [] }).then(
      () => {
        this.#underWay = false;
        note("this member has caught up and votes from now on");
      },
      () => {
        this.#underWay = false;
      },
    );
  }
}
