/**
 * Events as lines of a file, or of the standard output (`-`). Events of a moment are one write. What can't be
 * written is tried again with the next lines, up to a bound, and counted where it is lost.
 */

import type { Clock, Log, Timer } from "@quorate/base";
import { messageOf } from "@quorate/base";
import type { Count } from "./audit-metrics.ts";
import type { AuditSink } from "./audit-record.ts";
import { legacyLine } from "./event-forms.ts";
import { RotatingFile, type RotationLimits } from "./rotating-file.ts";

/** Plain data: the flags --audit-log-*. */
export interface AuditLogSettings extends RotationLimits {
  /** `-` for the standard output. */
  readonly path: string;
  /** JSON where absent. */
  readonly format?: "json" | "legacy";
  /**
   * `batch`: a request never waits; `blocking`: the same, but nothing is dropped for being late;
   * `blocking-strict`: a request that can't be recorded fails before it does anything.
   */
  readonly mode: "batch" | "blocking" | "blocking-strict";
  /** Events that may wait in `batch` mode. */
  readonly bufferEvents: number;
  /** Larger events go without their bodies; absent: all are whole. */
  readonly eventBytesMax?: number;
}

/** Bound: bytes that wait for a disk that takes none. */
const WAITING_BYTES_MAX = 64 << 20;
const RETRY_MS = 1_000;
/** Bound: how long events that nobody waits for are gathered: a write costs as much as ten of them. */
const GATHER_MS = 10;

interface Waiting {
  readonly line: Buffer;
  readonly kept: ((isKept: boolean) => void) | undefined;
}

/** Writes in the order in which events come. */
export class AuditLogBackend implements AuditSink {
  readonly #settings: AuditLogSettings;
  readonly #file: RotatingFile | undefined;
  readonly #clock: Clock;
  readonly #log: Log;
  #waiting: Waiting[] = [];
  #waitingBytes = 0;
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
    if (settings.path !== "-") this.#file = new RotatingFile(settings.path, settings, clock);
  }

  write(event: string): boolean | Promise<boolean> {
    const { mode, bufferEvents, format } = this.#settings;
    const isFull = mode === "batch" && this.#waiting.length >= bufferEvents;
    if (isFull || this.#waitingBytes >= WAITING_BYTES_MAX) {
      this.#lost.value++;
      return false;
    }
    const line = Buffer.from(`${format === "legacy" ? legacyLine(event) : event}\n`);
    this.#waitingBytes += line.length;
    if (mode !== "blocking-strict") {
      this.#waiting.push({ line, kept: undefined });
      this.#start();
      return true;
    }
    return new Promise((kept) => {
      this.#waiting.push({ line, kept });
      this.#start();
    });
  }

  /** Resolves once all that waits is written, or can't be. */
  async close(): Promise<void> {
    this.#gathering?.cancel();
    this.#isDue = false;
    await this.#writing;
    await this.#flush();
    await this.#file?.close();
  }

  #start(): void {
    if (this.#isDue || this.#writing) return;
    this.#isDue = true;
    const write = () => {
      this.#isDue = false;
      this.#writing = this.#flush().finally(() => {
        this.#writing = undefined;
        if (this.#waiting.length > 0 && !this.#failed) this.#start();
      });
    };
    if (this.#settings.mode === "blocking-strict") setImmediate(write);
    else this.#gathering = this.#clock.setTimer(GATHER_MS, write);
  }

  async #flush(): Promise<void> {
    const batch = this.#waiting;
    if (batch.length === 0) return;
    this.#waiting = [];
    const lines = Buffer.concat(batch.map(({ line }) => line));
    try {
      await this.#append(lines);
      this.#waitingBytes -= lines.length;
      this.#failed = false;
      for (const { kept } of batch) kept?.(true);
    } catch (error) {
      this.#keepForLater(batch, error);
    }
  }

  #append(lines: Buffer): Promise<void> {
    if (this.#file) return this.#file.append(lines);
    return new Promise((resolve, reject) => {
      process.stdout.write(lines, (error) => (error ? reject(error) : resolve()));
    });
  }

  /** Who waits for an event is told; the others' events are tried again. */
  #keepForLater(batch: readonly Waiting[], error: unknown): void {
    if (!this.#failed) {
      const { path } = this.#settings;
      this.#log("error", "audit events can't be written", { path, error: messageOf(error) });
    }
    this.#failed = true;
    for (const { line, kept } of batch) {
      if (!kept) continue;
      this.#waitingBytes -= line.length;
      this.#lost.value++;
      kept(false);
    }
    this.#waiting.unshift(...batch.filter(({ kept }) => !kept));
    this.#clock.setTimer(RETRY_MS, () => {
      this.#failed = false;
      if (this.#waiting.length > 0) this.#start();
    });
  }
}
