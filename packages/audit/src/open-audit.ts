/** Starts the audit backends from their settings. */

import type { Clock, Log } from "@quorate/base";
import type { Meter } from "@quorate/metrics";
import { Audit } from "./audit.ts";
import { AuditMetrics } from "./audit-metrics.ts";
import { AuditPolicy } from "./audit-policy.ts";
import type { AuditSink } from "./audit-record.ts";
import { type AuditEvent, truncatedEvent } from "./event-forms.ts";
import { AuditLogBackend, type AuditLogSettings } from "./log-backend.ts";
import { AuditWebhookBackend, type AuditWebhookSettings } from "./webhook-backend.ts";

/** Plain data: the policy as parsed from its file, and where events go. */
export interface AuditSettings {
  readonly policy: unknown;
  readonly log?: AuditLogSettings;
  readonly webhook?: AuditWebhookSettings;
}

/** Recording that runs until it is closed. */
export interface OpenAudit {
  readonly audit: Audit;
  /** Flushes the backends. */
  close(): Promise<void>;
}

/** Throws CodedError `BAD_AUDIT_POLICY`. */
export function openAudit(settings: AuditSettings, clock: Clock, say: Log, meter: Meter): OpenAudit {
  const { log, webhook } = settings;
  const policy = AuditPolicy.from(settings.policy);
  for (const warning of policy.warnings) say("warn", `--audit-policy-file: ${warning} is ignored`);
  const metrics = new AuditMetrics(meter);
  const toLog = log && new AuditLogBackend(log, clock, say, metrics.lostBy("log"));
  const toWebhook = webhook && new AuditWebhookBackend(webhook, clock, say, metrics.lostBy("webhook"));
  const sinks = [
    toLog && sinkOf(toLog, log, metrics),
    toWebhook && sinkOf(toWebhook, webhook, metrics),
  ].filter((one) => one !== undefined);
  const write: AuditSink["write"] = (event, previous) => {
    metrics.events.value++;
    return sinks.length === 1 ? sinks[0]!.write(event, previous) : writeToAll(sinks, event, previous);
  };
  const bodyBytesMax = Math.max(
    log && log.format !== "legacy" ? (log.eventBytesMax ?? Number.POSITIVE_INFINITY) : 0,
    webhook ? (webhook.eventBytesMax ?? Number.POSITIVE_INFINITY) : 0,
  );
  const holdsResponses = webhook !== undefined && webhook.mode !== "batch";
  return {
    audit: new Audit(policy, { write, bodyBytesMax, holdsResponses }, clock, metrics),
    close: async () => {
      await Promise.all([toLog?.close(), toWebhook?.close()]);
    },
  };
}

/** Safety: only in `blocking-strict` mode does a lost event count against its request. */
function sinkOf(
  backend: AuditSink,
  { mode, eventBytesMax }: AuditLogSettings | AuditWebhookSettings,
  metrics: AuditMetrics,
): AuditSink {
  return {
    write: (whole, previous) => {
      const event = eventBytesMax === undefined ? whole : truncatedEvent(whole, eventBytesMax);
      if (event === undefined) metrics.lostBy("truncate").value++;
      const kept = event !== undefined && backend.write(event, previous);
      if (mode === "blocking-strict") return kept;
      return kept instanceof Promise ? kept.then(() => true) : true;
    },
  };
}

function writeToAll(
  backends: readonly AuditSink[],
  event: AuditEvent,
  previous: Promise<boolean> | undefined,
): boolean | Promise<boolean> {
  const kept = backends.map((backend) => backend.write(event, previous));
  if (kept.every((one) => typeof one === "boolean")) return kept.every(Boolean);
  return Promise.all(kept).then((all) => all.every(Boolean));
}
