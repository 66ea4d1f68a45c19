/** What became of audit events, under the reference's names. */
import type { Meter } from "@quorate/metrics";

/** A number that its holder adds to. */
export interface Count {
  value: number;
}

/** Of one server. */
export class AuditMetrics {
  readonly events: Count;
  /** Requests that were refused because they could not be recorded. */
  readonly rejected: Count;
  readonly #meter: Meter;
  readonly #levels: Record<string, Count> = {};

  constructor(meter: Meter) {
    this.#meter = meter;
    this.events = meter.counter("apiserver_audit_event_total", "Audit events that were made.").child({});
    this.rejected = meter
      .counter("apiserver_audit_requests_rejected_total", "Requests refused for want of their audit event.")
      .child({});
  }

  /** Requests for which the policy has asked for this level. */
  atLevel(level: string): Count {
    this.#levels[level] ??= this.#meter
      .counter("apiserver_audit_level_total", "Requests by the level that the audit policy gives them.")
      .child({ level });
    return this.#levels[level];
  }

  /** Events that were thrown away there. */
  lostBy(plugin: "log" | "webhook" | "truncate"): Count {
    return this.#meter
      .counter("apiserver_audit_error_total", "Audit events that were lost.")
      .child({ plugin });
  }
}
