/** How long commands take to be applied, by their kind and outcome. */

import { Distribution } from "@quorate/metrics";
import type { Command } from "@quorate/mvcc";
import { type DurationSummary, summaryOf } from "../upkeep/duration-summary.ts";

/** etcd's buckets of `apply_duration_seconds`, and what it calls slow. */
const BUCKETS_MS = Array.from({ length: 20 }, (_, i) => 0.1 * 2 ** i);
const SLOW_MS = 100;

/** A copy of the timings for the metrics. */
export interface ApplyCounts {
  readonly slow: number;
  readonly kinds: readonly { readonly op: string; readonly ok: boolean; readonly times: DurationSummary }[];
}

/** Of one member since its start. */
export class ApplyTimes {
  readonly #done = new Map<string, Distribution>();
  readonly #refused = new Map<string, Distribution>();
  #slow = 0;

  add(command: Command, ok: boolean, ms: number): void {
    const { op } = command.op === "as-user" ? command.command : command;
    const kinds = ok ? this.#done : this.#refused;
    let times = kinds.get(op);
    if (!times) {
      times = new Distribution(BUCKETS_MS);
      kinds.set(op, times);
    }
    times.observe(ms);
    if (ms > SLOW_MS) this.#slow++;
  }

  get counts(): ApplyCounts {
    const of = (ok: boolean) =>
      [...(ok ? this.#done : this.#refused)].map(([op, times]) => ({ op, ok, times: summaryOf(times) }));
    return { slow: this.#slow, kinds: [...of(true), ...of(false)] };
  }
}
