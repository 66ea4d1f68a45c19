/**
 * Lets other requests run between the stages of a large write: parsing, decoding, managed fields, admission,
 * validation, encoding. Each stage is linear, but at 3 MiB all of them in one go take seconds. A write is
 * large by its body or by the stored object; all others never pause, and never read the clock.
 *
 *   if (pacer.isLarge) await pacer.pause();
 */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { Steps } from "@quorate/object";

const LARGE_BYTES = 32 * 1024;
/** Stages that took less than this together run on without a pause. */
const SLICE_MS = 10;
/** Another request needs several iterations of the event loop: TLS handshake, body, the store's response. */
const PAUSE_MS_MAX = 25;

/** Resolves when the stage that was queued last may begin. Large writes of one thread take turns. */
let queue: Promise<unknown> = Promise.resolve();

/** One for each request. */
export class Pacer {
  isLarge = false;
  #resumedAt = 0;
  /** Whether the event loop has turned since then: the request has waited for a webhook or the store. */
  #hasWaited = false;

  /** Records the size of something that the request processes. */
  weigh(bytes: number): void {
    if (bytes < LARGE_BYTES || this.isLarge) return;
    this.isLarge = true;
    this.#resume();
  }

  /** Resolves when the next stage may begin. Anything may have changed by then. */
  async pause(): Promise<void> {
    const workedMs = performance.now() - this.#resumedAt;
    if (workedMs < SLICE_MS) return;
    if (this.#hasWaited) await nextTurn();
    else {
      // Yield first, so that the timer starts after the stage of the write before this one.
      queue = queue.then(() => nextTurn()).then(() => sleep(Math.min(workedMs / 2, PAUSE_MS_MAX)));
      await queue;
    }
    this.#resume();
  }

  /** Runs steps with a pause wherever one is due. */
  async run<Result>(steps: Steps<Result>): Promise<Result> {
    for (;;) {
      const step = steps.next();
      await this.pause();
      if (step.done) return step.value;
    }
  }

  #resume(): void {
    this.#resumedAt = performance.now();
    this.#hasWaited = false;
    setImmediate(() => {
      this.#hasWaited = true;
    });
  }
}
