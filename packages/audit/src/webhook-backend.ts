/**
 * The audit webhook backend: sends batches of events (audit.k8s.io/v1 EventList). Bottleneck enforces the
 * rate limit, p-queue the concurrency. A failed batch is retried a few times with exponential backoff, and
 * holds up no other. Events that overflow the buffer are dropped and counted: in `batch` mode no request
 * waits for the webhook.
 */

import { type Clock, type Log, messageOf, sleepOn, type Timer } from "@quorate/base";
import { loadBottleneck, WebhookClient, type WebhookEndpoint } from "@quorate/webhook";
import type Bottleneck from "bottleneck";
import PQueue from "p-queue";
import type { Count } from "./audit-metrics.ts";
import type { AuditSink } from "./audit-record.ts";
import { type AuditEvent, CHUNK_LENGTH, eventBytes } from "./event-forms.ts";
import { LostEvents } from "./lost-events.ts";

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
/** Bound: 400 large lists in one call would be more than a webhook can take. */
const BATCH_BYTES_MAX = 64 << 20;
/** Bound: batches that are being sent or wait for a retry. Those beyond it count against the buffer. */
const SENDING_BYTES_MAX = 128 << 20;
/** At the default rate limit, enough for a webhook that takes six seconds. */
const CALLS_MAX = 64;
const TRIES_MAX = 5;
const TIMEOUT_MS = 30_000;
const CLOSE_MS = 5_000;

/** The body of a call: one string, or chunks if it is large. */
function eventList(batch: readonly AuditEvent[]): string | (string | Buffer)[] {
  const chunks: (string | Buffer)[] = [];
  let text = LIST_HEAD;
  for (const [index, event] of batch.entries()) {
    if (index > 0) text += ",";
    if (typeof event === "string") text += event;
    else {
      chunks.push(text + event.head, ...event.chunks);
      text = event.tail;
    }
    if (text.length < CHUNK_LENGTH) continue;
    chunks.push(text);
    text = "";
  }
  return chunks.length === 0 ? `${text}]}` : [...chunks, `${text}]}`];
}

/** Sends to one webhook. */
export class AuditWebhookBackend implements AuditSink {
  readonly #settings: AuditWebhookSettings;
  readonly #client: WebhookClient;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #calls = new PQueue({ concurrency: CALLS_MAX });
  readonly #pace: Bottleneck;
  #events: AuditEvent[] = [];
  #eventBytes = 0;
  #timer: Timer | undefined;
  /** The events of finished batches that count against the buffer. */
  #buffered = 0;
  #sendingBytes = 0;
  /** What is neither delivered nor given up, with its number of events. */
  readonly #deliveries = new Map<Promise<boolean>, number>();
  /** Each ends the pause before a retry. */
  readonly #pauses = new Set<() => void>();
  #isClosing = false;
  #isClosed = false;
  readonly #lost: LostEvents;

  constructor(settings: AuditWebhookSettings, clock: Clock, log: Log, lost: Count) {
    this.#lost = new LostEvents("webhook", lost, clock, log);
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

  write(event: AuditEvent, previous?: Promise<boolean>): boolean | Promise<boolean> {
    const { mode, bufferEvents, batchEvents, batchWaitMs, batchBytesMax = BATCH_BYTES_MAX } = this.#settings;
    if (mode !== "batch") {
      const post = () => this.#post([event]);
      return this.#track(previous ? previous.then(post) : post(), 1);
    }
    if (this.#buffered >= bufferEvents) {
      this.#lost.overflowed();
      return false;
    }
    const bytes = eventBytes(event);
    if (this.#eventBytes + bytes > batchBytesMax) this.#sendBatch();
    this.#eventBytes += bytes;
    this.#events.push(event);
    if (this.#events.length >= batchEvents) this.#sendBatch();
    else this.#timer ??= this.#clock.setTimer(batchWaitMs, () => this.#sendBatch());
    return true;
  }

  /** Flushes the buffer, for a few seconds at most; batches that wait for a retry get their last try now. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#sendBatch();
    for (const end of this.#pauses) end();
    await Promise.race([Promise.all(this.#deliveries.keys()), sleepOn(this.#clock, CLOSE_MS)]);
    this.#isClosed = true;
    this.#lost.leftAtStop([...this.#deliveries.values()].reduce((sum, events) => sum + events, 0));
    await this.#pace.disconnect();
    this.#client.close();
  }

  #sendBatch(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const batch = this.#events;
    if (batch.length === 0) return;
    void this.#track(this.#deliver(batch, this.#eventBytes), batch.length);
    this.#events = [];
    this.#eventBytes = 0;
  }

  #track(delivery: Promise<boolean>, events: number): Promise<boolean> {
    const tracked: Promise<boolean> = delivery.finally(() => this.#deliveries.delete(tracked));
    this.#deliveries.set(tracked, events);
    return tracked;
  }

  /** Compat: as in kube-apiserver, a batch leaves the buffer once the rate limit lets it go. */
  async #deliver(batch: readonly AuditEvent[], bytes: number): Promise<boolean> {
    this.#buffered += batch.length;
    await this.#pace.schedule(async () => {});
    this.#sendingBytes += bytes;
    const leavesBuffer = this.#sendingBytes <= SENDING_BYTES_MAX;
    if (leavesBuffer) this.#buffered -= batch.length;
    const isSent = await this.#sendWithTries(batch);
    if (!leavesBuffer) this.#buffered -= batch.length;
    this.#sendingBytes -= bytes;
    return isSent;
  }

  async #sendWithTries(batch: readonly AuditEvent[]): Promise<boolean> {
    for (let tries = 1; ; tries++) {
      const isLast = tries >= TRIES_MAX || (tries > 1 && this.#isClosing);
      if (await this.#calls.add(() => this.#post(batch, !isLast))) return true;
      if (isLast) return false;
      if (!this.#isClosing) await this.#pause(this.#settings.initialBackoffMs * 2 ** (tries - 1));
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        this.#pauses.delete(end);
        resolve();
      };
      const timer = this.#clock.setTimer(ms, end);
      this.#pauses.add(end);
    });
  }

  async #post(batch: readonly AuditEvent[], isTriedAgain = false): Promise<boolean> {
    if (this.#isClosed) return false;
    const list = eventList(batch);
    try {
      // Compat: collectors respond with "ok" or a page; the status alone says whether they have the events.
      const { status } = await this.#client.exchange(list, { timeoutMs: TIMEOUT_MS });
      if (status < 200 || status > 299) throw new Error(`${this.#client.origin} responded ${status}`);
      return true;
    } catch (error) {
      // `close` has counted them.
      if (this.#isClosed) return false;
      const what = isTriedAgain ? "will be sent again" : "are lost";
      this.#log("warn", `audit events ${what}`, { events: batch.length, error: messageOf(error) });
      if (!isTriedAgain) this.#lost.add(batch.length);
      return false;
    }
  }
}
