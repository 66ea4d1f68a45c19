/** For APF metrics: waiting and executing requests, read-only and mutating, as a fraction of their limit. */
import { TimedRatio } from "@quorate/flow";

const BOUNDS = [0, 0.001, 0.01, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 0.95, 0.99, 1];

/** The sampling interval: of changes within it, only one state is recorded. */
const MEASURED_MS = 1;

/** Whether a request is queued or running. */
export type FlowPhase = "waiting" | "executing";

/** Requests of one kind in one phase. */
export class KindUse {
  readonly phase: FlowPhase;
  readonly kind: "readOnly" | "mutating";
  readonly ratio = new TimedRatio(BOUNDS);
  readonly #mostOf: () => number;
  #at: number;
  #count = 0;

  /** `mostOf` returns the limit. */
  constructor(phase: FlowPhase, kind: "readOnly" | "mutating", nowMs: number, mostOf: () => number) {
    this.phase = phase;
    this.kind = kind;
    this.#mostOf = mostOf;
    this.#at = nowMs;
  }

  get count(): number {
    return this.#count;
  }

  /** Changes the number of requests by `delta`. */
  add(delta: number, nowMs: number): void {
    if (nowMs - this.#at >= MEASURED_MS) this.passTo(nowMs);
    this.#count += delta;
  }

  /** Records the current utilization for the time up to `nowMs`. */
  passTo(nowMs: number): void {
    this.ratio.lasted(Math.max(0, nowMs - this.#at), this.#count, this.#mostOf());
    this.#at = nowMs;
  }
}

/** Both kinds in both phases. */
export class ReadWriteUse {
  readonly waiting: readonly [reading: KindUse, writing: KindUse];
  readonly executing: readonly [reading: KindUse, writing: KindUse];

  constructor(nowMs: number, waitingMax: () => number, executingMax: () => number) {
    this.waiting = [
      new KindUse("waiting", "readOnly", nowMs, waitingMax),
      new KindUse("waiting", "mutating", nowMs, waitingMax),
    ];
    this.executing = [
      new KindUse("executing", "readOnly", nowMs, executingMax),
      new KindUse("executing", "mutating", nowMs, executingMax),
    ];
  }
}
