/**
 * The audit log backend: events as lines of a file, or of stdout (`-`). Events close in time share one write.
 * Lines that could not be written are retried every second, up to a bound; lost events are counted.
 */

import type { Clock, Log, Timer } from "@quorate/base";
import { escapeControlCharacters, messageOf } from "@quorate/base";
import type { Count } from "./audit-metrics.ts";
import type { AuditSink } from "./audit-record.ts";
import { type AuditEvent, type ChunkedEvent, chunkOf, legacyLine } from "./event-forms.ts";
import { LostEvents } from "./lost-events.ts";
import { PendingLines } from "./pending-lines.ts";
import { RotatingFile, type RotationLimits } from "./rotating-file.ts";
import { StandardOutput } from "./standard-output.ts";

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
/** Bound: the same for events with large lists, several of which may be finished at once. */
const LONG_BYTES_MAX = 512 << 20;
const RETRY_MS = 1_000;
/** Bound: how long events are gathered in `batch` mode; one write costs as much as ten events. */
const GATHER_MS = 10;

type Kept = (isKept: boolean) => void;

/** The line of a ChunkedEvent. */
interface LongLine {
  readonly chunks: readonly Buffer[];
  readonly bytes: number;
  readonly kept: Kept;
}

/** Writes in the order in which events come, but one with a large list after the others that wait. */
export class AuditLogBackend implements AuditSink {
  readonly #settings: AuditLogSettings;
  readonly #file: RotatingFile | StandardOutput;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #lines = new PendingLines();
  /** How many of the lines a write has taken: they do not count against the buffer. */
  #beingWritten = 0;
  /** In strict mode, the waiter of each line. */
  readonly #kept: Kept[] = [];
  /** Never copied, and never written synchronously. */
  readonly #longLines: LongLine[] = [];
  #isDue = false;
  /** Ends the gathering, or the pause after a failure. */
  #timer: Timer | undefined;
  #writing: Promise<void> | undefined;
  /** The last write failed. */
  #failed = false;
  readonly #lost: LostEvents;

  constructor(settings: AuditLogSettings, clock: Clock, log: Log, lost: Count) {
    this.#lost = new LostEvents("log", lost, clock, log);
    this.#settings = settings;
    this.#clock = clock;
    this.#log = log;
    this.#file =
      settings.path === "-" ? new StandardOutput() : new RotatingFile(settings.path, settings, clock, log);
    if (this.#file instanceof StandardOutput) return;
    // Opens the file for the first event, which also reports a failure.
    this.#track(this.#file.append(Buffer.alloc(0)).catch(() => {}));
  }

  write(event: AuditEvent): boolean | Promise<boolean> {
    if (this.#settings.format === "legacy") return this.#writeLine(legacyLine(event));
    if (typeof event !== "string") return this.#writeLongLine(event);
    return this.#writeLine(escapeControlCharacters(event, "json"));
  }

  /** Resolves once the buffer is flushed, or can't be. */
  async close(): Promise<void> {
    while (this.#writing) await this.#writing;
    this.#timer?.cancel();
    this.#isDue = false;
    this.#track(this.#flush());
    while (this.#writing) await this.#writing;
    if (this.#failed) this.#lost.leftAtStop(this.#giveUp(this.#lines.length, this.#longLines.length));
    await this.#file.close();
  }

  get #isWaiting(): boolean {
    return this.#lines.count > 0 || this.#longLines.length > 0;
  }

  #writeLine(line: string): boolean | Promise<boolean> {
    const { mode, bufferEvents } = this.#settings;
    const isFull = mode === "batch" && this.#lines.count - this.#beingWritten >= bufferEvents;
    if (isFull || this.#lines.length >= WAITING_BYTES_MAX) {
      this.#lost.overflowed();
      return false;
    }
    this.#lines.add(line);
    this.#start();
    return mode !== "blocking-strict" || new Promise((kept) => this.#kept.push(kept));
  }

  #writeLongLine({ head, chunks: items, tail }: ChunkedEvent): boolean | Promise<boolean> {
    if (this.#longLines.reduce((sum, { bytes }) => sum + bytes, 0) >= LONG_BYTES_MAX) {
      this.#lost.overflowed();
      return false;
    }
    const chunks = [chunkOf(head), ...items, chunkOf(`${tail}\n`)];
    const bytes = chunks.reduce((sum, { length }) => sum + length, 0);
    const outcome = new Promise<boolean>((kept) => this.#longLines.push({ chunks, bytes, kept }));
    this.#start();
    return this.#settings.mode !== "blocking-strict" || outcome;
  }

  #start(): void {
    if (this.#isDue || this.#writing) return;
    this.#isDue = true;
    const { mode } = this.#settings;
    // In strict mode requests wait for the outcome, so each is tried at once.
    const isPaused = this.#failed && mode !== "blocking-strict";
    if (isPaused) this.#timer = this.#clock.setTimer(RETRY_MS, this.#writeDue);
    else if (mode === "batch") this.#timer = this.#clock.setTimer(GATHER_MS, this.#writeDue);
    else process.nextTick(this.#writeDue);
  }

  readonly #writeDue = (): void => {
    if (!this.#isDue) return;
    this.#isDue = false;
    if (this.#settings.mode !== "batch" && !this.#failed && this.#file instanceof RotatingFile) {
      this.#release(this.#file.appendNow(this.#lines.view()), true);
    }
    if (this.#isWaiting) this.#track(this.#flush());
  };

  #track(writing: Promise<unknown>): void {
    this.#writing = writing.then(() => {
      this.#writing = undefined;
      if (this.#isWaiting) this.#start();
    });
  }

  /** Writes the lines that are there now. */
  async #flush(): Promise<void> {
    if (!this.#isWaiting) return;
    let left = this.#lines.length;
    let longLeft = this.#longLines.length;
    this.#beingWritten = this.#lines.count;
    try {
      while (left > 0) {
        const bytes = await this.#file.append(this.#lines.view().subarray(0, left));
        this.#beingWritten -= this.#release(bytes, true);
        left -= bytes;
      }
      for (; longLeft > 0; longLeft--) {
        const { chunks, bytes } = this.#longLines[0]!;
        await this.#file.appendChunks(chunks, bytes);
        this.#longLines.shift()!.kept(true);
      }
      if (this.#failed) this.#log("info", "audit events are written again", { path: this.#settings.path });
      this.#failed = false;
    } catch (error) {
      const { path, mode } = this.#settings;
      if (!this.#failed)
        this.#log("error", "audit events can't be written", { path, error: messageOf(error) });
      this.#failed = true;
      // Waiters are notified of the failure; events without a waiter are retried.
      if (mode === "blocking-strict") this.#lost.add(this.#giveUp(left, longLeft));
    }
    this.#beingWritten = 0;
  }

  /** Forgets the first bytes and notifies their waiters; returns the number of events. */
  #release(bytes: number, isKept: boolean): number {
    const events = this.#lines.drop(bytes);
    for (const tell of this.#kept.splice(0, events)) tell(isKept);
    return events;
  }

  /** Releases the first bytes and the first long lines as lost; returns the number of events. */
  #giveUp(bytes: number, longLines: number): number {
    for (const { kept } of this.#longLines.splice(0, longLines)) kept(false);
    return this.#release(bytes, false) + longLines;
  }
}
