/**
 * Periodically reports to the leader that this member's disk is nearly full, and learns from it whether that
 * must stop the growth of the whole cluster (`space-quorum.ts`).
 */
import type { LeaderCall } from "../leader/leader-calls.ts";
import type { SpaceVerdict } from "./space-quorum.ts";

const REPORT_MS = 250;

/** What the report needs of the replica. */
export interface SpaceReportOptions {
  readonly callLeader: (call: LeaderCall) => Promise<unknown>;
  /** `needsAlarm` has changed by a response of the leader. */
  readonly changed: () => void;
  readonly note: (line: string) => void;
}

/** One member's report, one call at a time. */
export class SpaceReport {
  readonly #options: SpaceReportOptions;
  #isShort = false;
  #needsAlarm: boolean | undefined = false;
  #isAsking = false;
  #nextAt = 0;

  constructor(options: SpaceReportOptions) {
    this.#options = options;
  }

  /** Whether this member's disk calls for the alarm; undefined until the leader has responded. */
  get needsAlarm(): boolean | undefined {
    return this.#needsAlarm;
  }

  /** Called on every tick while there is a leader. */
  tick(now: number, isShort: boolean): void {
    const { callLeader, note } = this.#options;
    if (isShort !== this.#isShort) {
      if (!isShort && this.#needsAlarm !== undefined) note("the disk of this member has room again");
      this.#isShort = isShort;
      this.#needsAlarm = isShort ? undefined : false;
      this.#nextAt = now;
    }
    if (!isShort || this.#isAsking || now < this.#nextAt) return;
    this.#isAsking = true;
    this.#nextAt = now + REPORT_MS;
    callLeader({ op: "short-of-space" }).then(
      (verdict) => {
        this.#isAsking = false;
        // Compat: a leader of an earlier release gives no verdict, and any full disk raises the alarm there.
        this.#decided((verdict as SpaceVerdict | undefined)?.hasQuorumWithRoom !== true);
      },
      () => {
        this.#isAsking = false;
      },
    );
  }

  #decided(needsAlarm: boolean): void {
    if (!this.#isShort || needsAlarm === this.#needsAlarm) return;
    this.#needsAlarm = needsAlarm;
    const outcome = needsAlarm
      ? "no majority of the members has room, so the cluster refuses growth"
      : "a majority of the members has room, so writes go on, and this member stops if its disk fills up";
    this.#options.note(`the disk of this member is nearly full: ${outcome}`);
    this.#options.changed();
  }
}
