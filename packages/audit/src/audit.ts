/** The audit policy and its sink; the API server calls it at the start of each request. */

import type { Clock } from "@quorate/base";
import { internalError } from "@quorate/object";
import type { AuditMetrics } from "./audit-metrics.ts";
import type { AuditPolicy } from "./audit-policy.ts";
import { type AuditedRequest, AuditRecord, type AuditSink } from "./audit-record.ts";

/** Recording of requests. */
export class Audit {
  readonly #policy: AuditPolicy;
  readonly #sink: AuditSink;
  readonly #clock: Clock;
  readonly #metrics: AuditMetrics | undefined;

  constructor(policy: AuditPolicy, sink: AuditSink, clock: Clock, metrics?: AuditMetrics) {
    this.#metrics = metrics;
    this.#policy = policy;
    this.#sink = sink;
    this.#clock = clock;
  }

  /** undefined where the policy records nothing of such a request. */
  begin(request: AuditedRequest): AuditRecord | undefined {
    const rule = this.#policy.ruleFor(request.user, request.attributes);
    if (this.#metrics) this.#metrics.atLevel(rule.level).value++;
    return rule.level === "None" ? undefined : new AuditRecord(rule, this.#sink, this.#clock, request);
  }

  /** Throws a 500 if the request's first event could not be stored, in `blocking-strict` mode. */
  requireAuditStored(isKept: boolean): void {
    if (isKept) return;
    if (this.#metrics) this.#metrics.rejected.value++;
    throw internalError("failed to store audit event");
  }
}
