/**
 * Linearizable reads by ReadIndex. Reads that arrive while a round is in flight share the next one, so any
 * number of reads costs one round at a time. A round is retried if its response does not come: the leader may
 * have changed, or the message was lost. The response to any try confirms the round, since all tries began
 * after its reads; so a round may take longer than the retry interval.
 */
import { kvError } from "@quorate/mvcc";
import type { ReadState } from "@quorate/raft";
import { onAbort } from "./kv/abort-listener.ts";

/** Bound: reads waiting; more are rejected with TOO_MANY_REQUESTS. */
const READS_MAX = 50_000;
const RETRY_MS = 200;

interface ReadOptions {
  readonly deadline: number;
  /** Replaces `deadline` once the leader has confirmed the read, which then only waits for the apply. */
  readonly applyDeadline?: number;
  readonly signal?: AbortSignal | undefined;
}

interface Read {
  deadline: number;
  readonly applyDeadline: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  over: boolean;
  /** Stops listening to the caller's signal. */
  release: (() => void) | undefined;
}

interface Confirmed {
  readonly index: number;
  readonly reads: readonly Read[];
}

/** The reads of one member. */
export class ReadBarrier {
  readonly #ask: (context: bigint) => void;
  readonly #onConfirmed: (askedAt: number) => void;
  #waiting: Read[] = [];
  #asked: Read[] = [];
  #context: bigint;
  /** When each try of the current round began; the last one has `#context`. Bound: the reads' deadlines. */
  #tries: number[] = [];
  #confirmed: Confirmed[] = [];
  #count = 0;
  #closed: Error | undefined;
  #failures = 0;
  /** Rounds that were retried for lack of a response. */
  slowRounds = 0;

  /**
   * `ask` starts a ReadIndex round, or does nothing if there is no leader. Contexts must not repeat over
   * restarts. `onConfirmed` is called for each round that is confirmed, before its read index is applied.
   */
  constructor(firstContext: bigint, ask: (context: bigint) => void, onConfirmed = (_askedAt: number) => {}) {
    this.#onConfirmed = onConfirmed;
    this.#context = firstContext;
    this.#ask = ask;
  }

  /** Reads that timed out. */
  get failures(): number {
    return this.#failures;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0 && this.#asked.length === 0;
  }

  /** Resolves when this member has applied every write acknowledged before the call. */
  add(options: ReadOptions): Promise<void> {
    if (this.#closed) return Promise.reject(this.#closed);
    if (this.#count >= READS_MAX) {
      return Promise.reject(kvError("TOO_MANY_REQUESTS"));
    }
    const { deadline, applyDeadline = deadline, signal } = options;
    if (signal?.aborted) return Promise.reject(signal.reason as Error);
    return new Promise((resolve, reject) => {
      const read: Read = { deadline, applyDeadline, resolve, reject, over: false, release: undefined };
      this.#count++;
      read.release = onAbort(signal, (reason) => this.#fail(read, reason));
      this.#waiting.push(read);
    });
  }

  /** Starts a round for the reads that wait, unless one is in progress. */
  flush(now: number): void {
    if (this.#asked.length > 0 || this.#waiting.length === 0) return;
    this.#asked = this.#waiting;
    this.#waiting = [];
    this.#tries = [];
    this.#start(now);
  }

  /** The leader's ReadIndex response. */
  confirmed(state: ReadState): void {
    const triesSince = Number(BigInt.asUintN(64, this.#context - state.context));
    if (triesSince >= this.#tries.length || this.#asked.length === 0) return;
    for (const read of this.#asked) read.deadline = read.applyDeadline;
    this.#confirmed.push({ index: state.index, reads: this.#asked });
    this.#asked = [];
    // Safety: leases count from the start of the try that was confirmed, not from a later one.
    this.#onConfirmed(this.#tries.at(-1 - triesSince)!);
  }

  /** Releases the reads whose read index has been applied. */
  applied(index: number): void {
    if (this.#confirmed.length === 0) return;
    const ready = this.#confirmed.filter((one) => one.index <= index);
    if (ready.length === 0) return;
    this.#confirmed = this.#confirmed.filter((one) => one.index > index);
    for (const one of ready) for (const read of one.reads) this.#finish(read);
  }

  /** The leader changed or is unknown: requests to the old one will get no response. */
  leaderChanged(now: number): void {
    this.#tries = [];
    if (this.#asked.length > 0) this.#start(now);
  }

  /** Fails reads that timed out, and retries an overdue round. */
  tick(now: number): void {
    for (const reads of [this.#waiting, this.#asked, ...this.#confirmed.map((one) => one.reads)]) {
      for (const read of reads) {
        if (read.over || read.deadline > now) continue;
        this.#failures++;
        this.#fail(read, kvError("NO_LEADER"));
      }
    }
    this.#waiting = this.#waiting.filter((read) => !read.over);
    this.#asked = this.#asked.filter((read) => !read.over);
    if (this.#asked.length > 0 && now - this.#tries.at(-1)! >= RETRY_MS) {
      this.slowRounds++;
      this.#start(now);
    }
  }

  close(error: Error): void {
    this.#closed = error;
    const all = [this.#waiting, this.#asked, ...this.#confirmed.map((one) => one.reads)];
    this.#waiting = [];
    this.#asked = [];
    this.#confirmed = [];
    for (const reads of all) for (const read of reads) this.#fail(read, error);
  }

  #start(now: number): void {
    this.#tries.push(now);
    this.#context = BigInt.asUintN(64, this.#context + 1n);
    this.#ask(this.#context);
  }

  #finish(read: Read): void {
    if (read.over) return;
    read.over = true;
    read.release?.();
    this.#count--;
    read.resolve();
  }

  #fail(read: Read, error: Error): void {
    if (read.over) return;
    read.over = true;
    read.release?.();
    this.#count--;
    read.reject(error);
  }
}
