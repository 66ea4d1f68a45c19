/**
 * The Clock port: the only time source of pure packages and services. Durations use `now`, which never jumps;
 * `wallMs` is for timestamps. `SystemClock` is the real clock, `ManualClock` its twin for tests.
 */

/** A timer that can be cancelled; cancelling twice is harmless. */
export interface Timer {
  cancel(): void;
}

export interface Clock {
  /** Monotonic milliseconds since an arbitrary start; never goes back, unaffected by wall-clock jumps. */
  now(): number;
  /** Wall-clock milliseconds since the Unix epoch; may jump. */
  wallMs(): number;
  /** Calls `run` once, `delayMs` or more from now. A pending timer does not keep the process alive. */
  setTimer(delayMs: number, run: () => void): Timer;
}

/** Resolves `delayMs` from now. It can't be cancelled, and does not keep the process alive. */
export function sleepOn(clock: Pick<Clock, "setTimer">, delayMs: number): Promise<void> {
  return new Promise((resolve) => clock.setTimer(delayMs, resolve));
}

/** The process's clock. */
export class SystemClock implements Clock {
  now(): number {
    return performance.now();
  }

  wallMs(): number {
    return Date.now();
  }

  setTimer(delayMs: number, run: () => void): Timer {
    return startTimer(delayMs, run, false);
  }
}

/** Node treats a longer delay as 1 ms. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/**
 * Calls `run` once, `delayMs` from now, however long that is. User-configured durations use this instead of
 * `setTimeout`. `keepsAlive`: whether the process waits for it.
 */
export function startTimer(delayMs: number, run: () => void, keepsAlive = true): Timer {
  let handle: NodeJS.Timeout;
  const wait = (leftMs: number): void => {
    const ms = Math.min(leftMs, TIMEOUT_MS_MAX);
    handle = setTimeout(() => (leftMs > ms ? wait(leftMs - ms) : run()), ms);
    if (!keepsAlive) handle.unref();
  };
  // The time left of a deadline may be negative, of which Node would print a warning into the log.
  wait(Math.max(0, delayMs));
  return { cancel: () => clearTimeout(handle) };
}

interface ManualTimer {
  at: number;
  order: number;
  run: () => void;
}

/** A clock that is advanced manually; timers fire in order of their time, then of their creation. */
export class ManualClock implements Clock {
  #now = 0;
  #wallOffsetMs: number;
  #order = 0;
  readonly #timers = new Set<ManualTimer>();

  constructor(wallStartMs = Date.UTC(2026, 0, 1)) {
    this.#wallOffsetMs = wallStartMs;
  }

  now(): number {
    return this.#now;
  }

  wallMs(): number {
    return this.#wallOffsetMs + this.#now;
  }

  setTimer(delayMs: number, run: () => void): Timer {
    const timer = { at: this.#now + Math.max(0, delayMs), order: this.#order++, run };
    this.#timers.add(timer);
    return { cancel: () => void this.#timers.delete(timer) };
  }

  /** The number of pending timers: a test checks this instead of sleeping. */
  pendingTimers(): number {
    return this.#timers.size;
  }

  /** The time of the next timer, or undefined if none waits. */
  nextTimerAt(): number | undefined {
    let next: number | undefined;
    for (const timer of this.#timers) if (next === undefined || timer.at < next) next = timer.at;
    return next;
  }

  /** Moves the time on by `ms`, firing what falls due on the way, in order. */
  advance(ms: number): void {
    const until = this.#now + ms;
    for (;;) {
      let due: ManualTimer | undefined;
      for (const timer of this.#timers) {
        if (timer.at > until) continue;
        if (!due || timer.at < due.at || (timer.at === due.at && timer.order < due.order)) due = timer;
      }
      if (!due) break;
      this.#timers.delete(due);
      this.#now = Math.max(this.#now, due.at);
      due.run();
    }
    this.#now = until;
  }

  /** Makes the wall clock jump; `now` is unaffected. */
  jumpWall(ms: number): void {
    this.#wallOffsetMs += ms;
  }
}

/**
 * Calls `poll` `intervalMs` after the start and after the end of each call, so that calls never overlap.
 * `poll` must not reject; `isStopped` tells it to discard what it has read.
 */
export function startPolling(
  clock: Clock,
  intervalMs: number,
  poll: (isStopped: () => boolean) => Promise<void>,
): { stop(): void } {
  let timer: Timer;
  let isStopped = false;
  const schedule = () => {
    if (!isStopped) timer = clock.setTimer(intervalMs, () => void poll(() => isStopped).finally(schedule));
  };
  schedule();
  return {
    stop: () => {
      isStopped = true;
      timer.cancel();
    },
  };
}
