/** A replica's incremental background work: compaction, syncing unsynced watchers, progress notifications. */
import type { Clock } from "@quorate/base";
import type { Applier } from "../state/applier.ts";
import { CompactionTimes } from "./compaction-times.ts";

/** Compacted history is dropped so many keys at a time. */
const COMPACTION_KEYS = 32;
/** Bound: how long a slice of it may take. */
const COMPACTION_MS = 2;
/** Bound: steps after which it waits until the ordered store has written their deletions. */
const UNWRITTEN_STEPS_MAX = 64;
/** About as often as etcd does. */
const PROGRESS_NOTIFY_MS = 600_000;

/** The background work of one replica. */
export class BackgroundWork {
  readonly compactions: CompactionTimes;
  readonly #applier: Applier;
  readonly #notifyMs: number;
  readonly #clock: Clock;
  readonly #wake: () => void;
  #unwrittenSteps = 0;
  #notifyAt: number;
  #compactionWaiters: (() => void)[] = [];

  /** `notifyMs`: the interval of progress notifications; default: about etcd's. */
  constructor(applier: Applier, clock: Clock, wake: () => void, notifyMs: number = PROGRESS_NOTIFY_MS) {
    this.#applier = applier;
    this.#notifyMs = notifyMs;
    this.#clock = clock;
    this.#wake = wake;
    this.#notifyAt = clock.now() + notifyMs;
    this.compactions = new CompactionTimes(clock);
  }

  /** Whether another `pump` is due. */
  get hasWork(): boolean {
    const { store } = this.#applier.state;
    return this.#canCompact || store.watches.hasBacklog;
  }

  /** Does a slice. */
  pump(): void {
    const { store } = this.#applier.state;
    if (store.watches.hasBacklog) store.watches.pump();
    if (this.#canCompact) this.#compact();
    if (!store.isCompacting) this.close();
  }

  /** Flushes what was applied, and sends periodic progress notifications to watches that request them. */
  tick(now: number): void {
    this.#applier.writer.writeStaged();
    if (now < this.#notifyAt) return;
    this.#notifyAt = Math.max(this.#notifyAt + this.#notifyMs, now);
    this.#applier.state.store.watches.notifyProgress();
  }

  /** Resolves when no compacted history is left to be dropped. */
  async compactionDone(): Promise<void> {
    if (!this.#applier.state.store.isCompacting) return;
    await new Promise<void>((resolve) => this.#compactionWaiters.push(resolve));
  }

  /** Releases all waiters. */
  close(): void {
    if (this.#compactionWaiters.length === 0) return;
    for (const resolve of this.#compactionWaiters.splice(0)) resolve();
  }

  get #canCompact(): boolean {
    return this.#applier.state.store.canCompact && this.#unwrittenSteps < UNWRITTEN_STEPS_MAX;
  }

  #compact(): void {
    const { store, disk } = this.#applier.state;
    const end = this.#clock.now() + COMPACTION_MS;
    this.compactions.measure(() => {
      do {
        store.pumpCompaction(COMPACTION_KEYS);
        this.#unwrittenSteps++;
      } while (this.#canCompact && this.#clock.now() < end);
      return store.isCompacting;
    });
    this.#applier.writer.write();
    if (this.#unwrittenSteps < UNWRITTEN_STEPS_MAX) return;
    const goOn = (): void => {
      this.#unwrittenSteps = 0;
      this.#wake();
    };
    // A write that fails stops the member through the applier.
    this.#applier.writer.writeStaged();
    disk.write([]).then(goOn, goOn);
  }
}
