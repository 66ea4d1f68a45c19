/** Audit metrics, under kube-apiserver's names. */
import type { Meter } from "@quorate/metrics";

/** A counter. */
export interface Count {
  value: number;
}

/** One per server. */
export class AuditMetrics {
  readonly events: Count;
  /** Requests that were rejected because they could not be recorded. */
  readonly rejected: Count;
  readonly #meter: Meter;
  readonly #levels: Record<string, Count> = {};

  constructor(meter: Meter) {
    this.#meter = meter;
    this.events = meter.counter("apiserver_audit_event_total", "Audit events generated.").child({});
    this.rejected = meter
      .counter(
        "apiserver_audit_requests_rejected_total",
        "Requests rejected because they could not be audited.",
      )
      .child({});
  }

  /** Counts requests by their audit level. */
  atLevel(level: string): Count {
    this.#levels[level] ??= this.#meter
      .counter("apiserver_audit_level_total", "Requests by the level that the audit policy gives them.")
      .child({ level });
    return this.#levels[level];
  }

  /** Counts the events that a backend dropped. */
  lostBy(plugin: "log" | "webhook" | "truncate"): Count {
    return this.#meter
      .counter("apiserver_audit_error_total", "Audit events that were lost.")
      .child({ plugin });
  }
}
