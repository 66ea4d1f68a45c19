/**
 * The audit webhook backend: sends batches of events (audit.k8s.io/v1 EventList). Bottleneck enforces the
 * rate limit, p-queue the concurrency. A failed batch is retried a few times with exponential backoff. Events
 * that overflow the buffer are dropped and counted: in `batch` mode no request waits for the webhook.
 */

import { type Clock, type Log, messageOf } from "@quorate/base";
import { loadBottleneck, WebhookClient, type WebhookEndpoint } from "@quorate/webhook";
import type Bottleneck from "bottleneck";
import PQueue from "p-queue";
import type { Count } from "./audit-metrics.ts";
import type { AuditSink } from "./audit-record.ts";

/** Plain data: the flags --audit-webhook-*. */
export interface AuditWebhookSettings {
  readonly endpoint: WebhookEndpoint;
  readonly mode: "batch" | "blocking" | "blocking-strict";
  readonly bufferEvents: number;
  /** Larger events lose their bodies; absent: no truncation. */
  readonly eventBytesMax?: number;
  readonly batchEvents: number;
  /** Of the events of a batch together. */
  readonly batchBytesMax?: number;
  readonly batchWaitMs: number;
  /** The rate limit in batches per second; 0: none. */
  readonly batchesPerSecond: number;
  readonly batchBurst: number;
  readonly initialBackoffMs: number;
}

const LIST_HEAD = '{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[';
/** Bound: a batch is one string, and 400 large lists would be more than a string can hold. */
const BATCH_BYTES_MAX = 64 << 20;
const CALLS_MAX = 4;
const TRIES_MAX = 5;
const TIMEOUT_MS = 30_000;
const CLOSE_MS = 5_000;

/** Sends to one webhook. */
export class AuditWebhookBackend implements AuditSink {
  readonly #settings: AuditWebhookSettings;
  readonly #client: WebhookClient;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #calls = new PQueue({ concurrency: CALLS_MAX });
  readonly #pace: Bottleneck;
  #events: string[] = [];
  #eventBytes = 0;
  #timer: { cancel(): void } | undefined;
  /** Events that were accepted and not yet sent or dropped. */
  #held = 0;
  readonly #lost: Count;

  constructor(settings: AuditWebhookSettings, clock: Clock, log: Log, lost: Count) {
    this.#lost = lost;
    this.#settings = settings;
    this.#client = new WebhookClient(settings.endpoint);
    this.#clock = clock;
    this.#log = log;
    const { batchesPerSecond, batchBurst } = settings;
    this.#pace = new (loadBottleneck())(
      batchesPerSecond > 0
        ? {
            reservoir: batchBurst,
            reservoirIncreaseAmount: batchesPerSecond,
            reservoirIncreaseInterval: 1_000,
            reservoirIncreaseMaximum: Math.max(batchBurst, batchesPerSecond),
          }
        : {},
    );
  }

  write(event: string): boolean | Promise<boolean> {
    const { mode, bufferEvents, batchEvents, batchWaitMs, batchBytesMax = BATCH_BYTES_MAX } = this.#settings;
    if (mode !== "batch") return this.#post([event]);
    if (this.#held >= bufferEvents) {
      this.#lost.value++;
      return false;
    }
    const bytes = Buffer.byteLength(event);
    if (this.#eventBytes + bytes > batchBytesMax) this.#sendBatch();
    this.#eventBytes += bytes;
    this.#held++;
    this.#events.push(event);
    if (this.#events.length >= batchEvents) this.#sendBatch();
    else this.#timer ??= this.#clock.setTimer(batchWaitMs, () => this.#sendBatch());
    return true;
  }

  /** Flushes the buffer, for a few seconds at most. */
  async close(): Promise<void> {
    this.#sendBatch();
    await Promise.race([
      this.#calls.onIdle(),
      new Promise<void>((resolve) => this.#clock.setTimer(CLOSE_MS, resolve)),
    ]);
    await this.#pace.disconnect();
    this.#client.close();
  }

  #sendBatch(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const batch = this.#events;
    if (batch.length === 0) return;
    this.#events = [];
    this.#eventBytes = 0;
    void this.#calls.add(async () => {
      await this.#pace.schedule(() => this.#sendWithTries(batch));
      this.#held -= batch.length;
    });
  }

  async #sendWithTries(batch: readonly string[]): Promise<void> {
    let pauseMs = this.#settings.initialBackoffMs;
    for (let tries = 1; !(await this.#post(batch, tries < TRIES_MAX)); tries++) {
      if (tries >= TRIES_MAX) return;
      await new Promise<void>((resolve) => this.#clock.setTimer(pauseMs, resolve));
      pauseMs *= 2;
    }
  }

  async #post(batch: readonly string[], isTriedAgain = false): Promise<boolean> {
    const list = `${LIST_HEAD}${batch.join(",")}]}`;
    try {
      // Compat: collectors respond with "ok" or a page; the status alone says whether they have the events.
      const { status } = await this.#client.exchange(list, { timeoutMs: TIMEOUT_MS });
      if (status < 200 || status > 299) throw new Error(`${this.#client.origin} responded ${status}`);
      return true;
    } catch (error) {
      const what = isTriedAgain ? "will be sent again" : "are lost";
      this.#log("warn", `audit events ${what}`, { events: batch.length, error: messageOf(error) });
      if (!isTriedAgain) this.#lost.value += batch.length;
      return false;
    }
  }
}
