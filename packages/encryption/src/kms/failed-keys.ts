/**
 * Retries the DEK sources that a plugin has failed to decrypt. Their values lie unreadable in the watch
 * cache, which never asks again by itself, and the plugin's status need not show that Decrypt has failed.
 */
import { BoundedCache, type Clock, type Timer } from "@quorate/base";
import { isTransient } from "./kms-unreachable.ts";

/** Bound: calls of one round. The relist that follows a success finds those that were evicted. */
const KEYS_MAX = 100;
const FIRST_DELAY_MS = 1_000;
const DELAY_MS_MAX = 10_000;

/** Has a timer only while a key is failing. */
export class FailedKeys {
  readonly #clock: Clock;
  readonly #recovered: () => void;
  readonly #retries = new BoundedCache<string, () => unknown>(KEYS_MAX);
  /** Set until its round has ended. */
  #timer: Timer | undefined;
  #hasRecovered = false;
  #isStopped = false;

  /** `recovered` is called after a round of retries if keys have become available. */
  constructor(clock: Clock, recovered: () => void) {
    this.#clock = clock;
    this.#recovered = recovered;
  }

  /** Calls `retry` with backoff until it does not reject. */
  add(id: string, retry: () => unknown): void {
    if (!this.#retries.has(id)) this.#retries.set(id, retry);
    if (!this.#timer) this.#schedule(FIRST_DELAY_MS);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer = this.#clock.setTimer(delayMs, async () => {
      await this.#retryAll();
      this.#timer = undefined;
      if (this.#retries.size > 0) this.#schedule(Math.min(2 * delayMs, DELAY_MS_MAX));
    });
  }

  async #retryAll(): Promise<void> {
    for (const [id, retry] of [...this.#retries]) {
      try {
        await retry();
        this.#retries.delete(id);
        this.#hasRecovered = true;
      } catch (error) {
        // Safety: a relist waits for a plugin that does not respond, and all requests wait for the relist.
        if (isTransient(error)) return;
      }
      if (this.#isStopped) return;
    }
    if (this.#hasRecovered) this.#recovered();
    this.#hasRecovered = false;
  }
}
