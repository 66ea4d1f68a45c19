/**
 * The audit log backend: events as lines of a file, or of stdout (`-`). Events close in time share one write.
 * Failed writes are retried with the next lines, up to a bound; lost events are counted.
 */

import type { Clock, Log, Timer } from "@quorate/base";
import { escapeControlCharacters, messageOf } from "@quorate/base";
import type { Count } from "./audit-metrics.ts";
import type { AuditSink } from "./audit-record.ts";
import { legacyLine } from "./event-forms.ts";
import { PendingLines } from "./pending-lines.ts";
import { RotatingFile, type RotationLimits } from "./rotating-file.ts";

/** Plain data: the flags --audit-log-*. */
export interface AuditLogSettings extends RotationLimits {
  /** `-` for the standard output. */
  readonly path: string;
  /** JSON where absent. */
  readonly format?: "json" | "legacy";
  /**
   * `batch`: a request never waits; `blocking`: events are written in the same event loop turn, before the
   * response; `blocking-strict`: besides, a request that can't be recorded fails before it does anything.
   */
  readonly mode: "batch" | "blocking" | "blocking-strict";
  /** Events that may wait in `batch` mode. */
  readonly bufferEvents: number;
  /** Larger events lose their bodies; absent: no truncation. */
  readonly eventBytesMax?: number;
}

/** Bound: bytes buffered while the disk accepts no writes. */
const WAITING_BYTES_MAX = 64 << 20;
const RETRY_MS = 1_000;
/** Bound: how long events are gathered in `batch` mode; one write costs as much as ten events. */
const GATHER_MS = 10;

type Kept = (isKept: boolean) => void;

/** Writes in the order in which events come. */
export class AuditLogBackend implements AuditSink {
  readonly #settings: AuditLogSettings;
  readonly #file: RotatingFile | undefined;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #lines = new PendingLines();
  /** Buffered events that are not being written, and in strict mode the waiter of each. */
  #waiting = 0;
  #kept: Kept[] = [];
  #isDue = false;
  #gathering: Timer | undefined;
  #writing: Promise<void> | undefined;
  #failed = false;
  readonly #lost: Count;

  constructor(settings: AuditLogSettings, clock: Clock, log: Log, lost: Count) {
    this.#lost = lost;
    this.#settings = settings;
    this.#clock = clock;
    this.#log = log;
    if (settings.path === "-") return;
    this.#file = new RotatingFile(settings.path, settings, clock);
    // Opens the file for the first event, which also reports a failure.
    this.#track(this.#file.append(Buffer.alloc(0)).catch(() => {}));
  }

  write(event: string): boolean | Promise<boolean> {
    const { mode, bufferEvents, format } = this.#settings;
    const isFull = mode === "batch" && this.#waiting >= bufferEvents;
    if (isFull || this.#lines.length >= WAITING_BYTES_MAX) {
      this.#lost.value++;
      return false;
    }
    this.#lines.add(format === "legacy" ? legacyLine(event) : escapeControlCharacters(event, "json"));
    this.#waiting++;
    this.#start();
    return mode !== "blocking-strict" || new Promise((kept) => this.#kept.push(kept));
  }

  /** Resolves once the buffer is flushed, or can't be. */
  async close(): Promise<void> {
    while (this.#writing) await this.#writing;
    this.#gathering?.cancel();
    this.#isDue = false;
    await this.#flush();
    await this.#file?.close();
  }

  #start(): void {
    if (this.#isDue || this.#writing) return;
    this.#isDue = true;
    if (this.#settings.mode === "batch") this.#gathering = this.#clock.setTimer(GATHER_MS, this.#writeDue);
    else process.nextTick(this.#writeDue);
  }

  readonly #writeDue = (): void => {
    if (!this.#isDue) return;
    this.#isDue = false;
    if (this.#settings.mode !== "batch" && this.#file?.appendNow(this.#lines.view())) {
      this.#lines.drop(this.#lines.length);
      this.#waiting = 0;
      for (const tell of this.#kept.splice(0)) tell(true);
      return;
    }
    this.#track(this.#flush());
  };

  #track(writing: Promise<void>): void {
    this.#writing = writing.finally(() => {
      this.#writing = undefined;
      if (this.#waiting > 0 && !this.#failed) this.#start();
    });
  }

  async #flush(): Promise<void> {
    const events = this.#waiting;
    if (events === 0) return;
    const kept = this.#kept;
    const lines = this.#lines.view();
    this.#waiting = 0;
    this.#kept = [];
    try {
      await this.#append(lines);
      this.#failed = false;
    } catch (error) {
      this.#tryLater(error);
      // Waiters are notified of the failure; events without a waiter are retried.
      if (kept.length === 0) {
        this.#waiting += events;
        return;
      }
      this.#lost.value += events;
    }
    this.#lines.drop(lines.length);
    for (const tell of kept) tell(!this.#failed);
  }

  #append(lines: Buffer): Promise<void> {
    if (this.#file) return this.#file.append(lines);
    return new Promise((resolve, reject) => {
      process.stdout.write(lines, (error) => (error ? reject(error) : resolve()));
    });
  }

  #tryLater(error: unknown): void {
    if (!this.#failed) {
      const { path } = this.#settings;
      this.#log("error", "audit events can't be written", { path, error: messageOf(error) });
    }
    this.#failed = true;
    this.#clock.setTimer(RETRY_MS, () => {
      this.#failed = false;
      if (this.#waiting > 0) this.#start();
    });
  }
}
