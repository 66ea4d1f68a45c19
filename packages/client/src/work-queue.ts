/**
 * A deduplicating work queue, like client-go's: a key that is added while it is processed is processed again
 * afterwards. A failed key is retried with exponential backoff. Bound: `concurrency` keys at a time; the
 * queue holds no key twice.
 *
 *   add(a) add(b) add(a)   ->  run(a) run(b)
 *   run(a) ... add(a) ...  ->  run(a) again once the first has ended
 */
import { type Clock, messageOf, QueueMap, type Timer } from "@quorate/base";

/** Receives the events of one queue, as client-go's MetricsProvider does. */
export interface WorkQueueMetrics {
  /** `state` is read at each scrape, until the queue stops. */
  opened(state: () => WorkQueueState): void;
  stopped(): void;
  /** A key that was not waiting has been added. */
  added(): void;
  /** A key has failed and will be retried. */
  retried(): void;
  began(waitedSeconds: number): void;
  ended(workedSeconds: number): void;
}

/** A queue at one moment. */
export interface WorkQueueState {
  /** Keys that wait. */
  readonly depth: number;
  /** For how long each key in progress has been processed. */
  readonly runningSeconds: readonly number[];
}

/** The worker function and the retry backoff. */
export interface WorkQueueOptions {
  readonly clock: Clock;
  /** Absent: it has no metrics. */
  readonly metrics?: WorkQueueMetrics | undefined;
  readonly concurrency: number;
  /** Processes a key. Returning a number requeues it after that many milliseconds. */
  readonly run: (key: string) => Promise<number | undefined>;
  /** Called on every failure; the key is retried automatically. */
  readonly failed: (key: string, message: string) => void;
  readonly firstPauseMs?: number;
  readonly longestPauseMs?: number;
}

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 60_000;
/** Bound: work that completes synchronously (from a cache) would otherwise starve the event loop. */
const STARTS_A_TURN = 50;

/** Keys that are requeued within this delay count as pending work. */
const SOON_MS = 100;

const queues = new WeakMap<Clock, Set<WorkQueue>>();

/**
 * The pending keys of all queues that use a clock. Each control plane has its own clock, so this is the
 * pending work of its controllers; empty: they are idle until something changes.
 */
export function keysAtWork(clock: Clock): readonly string[] {
  return [...(queues.get(clock) ?? [])].flatMap((queue) => queue.atWork());
}

/** Never processes a key twice concurrently; `stop` resolves once no work is in flight. */
export class WorkQueue {
  readonly #options: WorkQueueOptions;
  /** With the time at which each key was added, as in `#again`. */
  readonly #waiting = new QueueMap<string, number>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #startedAt = new Map<string, number>();
  readonly #again = new Map<string, number>();
  readonly #timers = new Map<string, Timer>();
  readonly #soon = new Set<string>();
  readonly #failures = new Map<string, number>();
  /** Runs that may still begin in this turn of the event loop. */
  #startsLeft = STARTS_A_TURN;
  #isTurnCounted = false;
  #stopped = false;

  constructor(options: WorkQueueOptions) {
    this.#options = options;
    const known = queues.get(options.clock);
    if (known === undefined) queues.set(options.clock, new Set([this]));
    else known.add(this);
    options.metrics?.opened(() => ({
      depth: this.#waiting.size + this.#again.size,
      runningSeconds: Array.from(this.#startedAt.values(), (at) => (options.clock.now() - at) / 1000),
    }));
  }

  /** Enqueues the key. */
  add(key: string): void {
    if (this.#stopped) return;
    this.#timers.get(key)?.cancel();
    this.#timers.delete(key);
    this.#soon.delete(key);
    const pending = this.#running.has(key) ? this.#again : this.#waiting;
    if (!pending.has(key)) {
      pending.set(key, this.#options.clock.now());
      this.#options.metrics?.added();
    }
    this.#fill();
  }

  /** Enqueues the key after `delayMs`; an earlier request for the same key wins. */
  addAfter(key: string, delayMs: number): void {
    if (this.#stopped || this.#timers.has(key) || this.#waiting.has(key)) return;
    if (delayMs <= SOON_MS) this.#soon.add(key);
    this.#timers.set(
      key,
      this.#options.clock.setTimer(delayMs, () => this.add(key)),
    );
  }

  /** How many keys wait, run or are due later. */
  get size(): number {
    return this.#waiting.size + this.#running.size + this.#timers.size;
  }

  /** Keys that wait, run, or are due in a moment. */
  atWork(): readonly string[] {
    return [...this.#waiting.keys(), ...this.#running.keys(), ...this.#soon];
  }

  /** Starts no more work and resolves once the work in flight has ended. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#waiting.clear();
    this.#again.clear();
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
    this.#soon.clear();
    queues.get(this.#options.clock)?.delete(this);
    this.#options.metrics?.stopped();
    await Promise.all(this.#running.values());
  }

  #fill(): void {
    while (this.#waiting.size > 0 && this.#running.size < this.#options.concurrency && this.#startsLeft > 0) {
      this.#startsLeft--;
      this.#countTurn();
      const [key, addedAt] = this.#waiting.shift()!;
      this.#running.set(key, this.#work(key, addedAt));
    }
  }

  #countTurn(): void {
    if (this.#isTurnCounted) return;
    this.#isTurnCounted = true;
    setImmediate(() => {
      this.#isTurnCounted = false;
      this.#startsLeft = STARTS_A_TURN;
      this.#fill();
    });
  }

  async #work(key: string, addedAt: number): Promise<void> {
    const { clock, metrics } = this.#options;
    const startedAt = clock.now();
    this.#startedAt.set(key, startedAt);
    metrics?.began((startedAt - addedAt) / 1000);
    let pauseMs: number | undefined;
    try {
      pauseMs = await this.#options.run(key);
      this.#failures.delete(key);
    } catch (error) {
      pauseMs = this.#pauseAfterFailure(key);
      metrics?.retried();
      if (!this.#stopped) this.#options.failed(key, messageOf(error));
    }
    this.#running.delete(key);
    this.#startedAt.delete(key);
    metrics?.ended((clock.now() - startedAt) / 1000);
    if (this.#stopped) return;
    const againAt = this.#again.get(key);
    this.#again.delete(key);
    if (againAt !== undefined) this.#waiting.set(key, againAt);
    else if (pauseMs !== undefined) this.addAfter(key, pauseMs);
    this.#fill();
  }

  #pauseAfterFailure(key: string): number {
    const { firstPauseMs = FIRST_PAUSE_MS, longestPauseMs = LONGEST_PAUSE_MS } = this.#options;
    const failures = this.#failures.get(key) ?? 0;
    this.#failures.set(key, failures + 1);
    return Math.min(firstPauseMs * 2 ** Math.min(failures, 30), longestPauseMs);
  }
}
