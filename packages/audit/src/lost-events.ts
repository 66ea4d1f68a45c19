/** Counts the events that a backend loses, and logs that without a line for each. */
import type { Clock, Log } from "@quorate/base";
import { throttledLog } from "@quorate/config";
import type { Count } from "./audit-metrics.ts";

/** Of one backend. */
export class LostEvents {
  readonly #backend: string;
  readonly #count: Count;
  readonly #log: Log;
  readonly #throttledLog: Log;

  constructor(backend: "log" | "webhook", count: Count, clock: Clock, log: Log) {
    this.#backend = backend;
    this.#count = count;
    this.#throttledLog = throttledLog(log, clock);
    this.#log = log;
  }

  /** One event found the buffer full. */
  overflowed(): void {
    this.#count.value++;
    this.#throttledLog("error", "audit events are dropped: the buffer is full", { backend: this.#backend });
  }

  /** Events whose failure is logged already. */
  add(events: number): void {
    this.#count.value += events;
  }

  /** Events that are left when the server stops; nobody reads the metric after that. */
  leftAtStop(events: number): void {
    if (events === 0) return;
    this.add(events);
    this.#log("error", "audit events are lost", { backend: this.#backend, events, why: "the server stops" });
  }
}
