/**
 * The audit flags of `quorate serve`, with kube-apiserver's names and defaults. Also combines them with the
 * authentication, authorization and encryption flags, and reads the files that they name.
 */
import { appendFile, mkdir } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { AccessSettings } from "@quorate/apiserver";
import type { AuditSettings } from "@quorate/audit";
import { CodedError, messageOf } from "@quorate/base";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import { readYamlFile } from "@quorate/host/read-yaml-file";
import { type AuthorizationFlags, readAuthorizationSettings } from "./authorization-flags.ts";
import { type EncryptionFlags, readEncryptionSettings } from "./encryption-flags.ts";
import type { FlagRow } from "./flag-rows.ts";
import { boolean, duration, integer, oneOf, positive } from "./flag-values.ts";

/** The parsed flags, as commander returns them. */
export interface AccessFlags extends AuthorizationFlags, EncryptionFlags {
  readonly auditPolicyFile?: string;
  readonly auditLogPath?: string;
  readonly auditLogMode: "batch" | "blocking" | "blocking-strict";
  readonly auditLogMaxage: number;
  readonly auditLogMaxbackup: number;
  readonly auditLogMaxsize: number;
  readonly auditLogCompress: boolean;
  readonly auditLogFormat: "json" | "legacy";
  readonly auditLogTruncateEnabled: boolean;
  readonly auditLogTruncateMaxEventSize: number;
  readonly auditLogBatchBufferSize: number;
  readonly auditWebhookConfigFile?: string;
  readonly auditWebhookMode: "batch" | "blocking" | "blocking-strict";
  readonly auditWebhookInitialBackoff: number;
  readonly auditWebhookBatchBufferSize: number;
  readonly auditWebhookBatchMaxSize: number;
  readonly auditWebhookBatchMaxWait: number;
  readonly auditWebhookBatchThrottleEnable: boolean;
  readonly auditWebhookBatchThrottleQps: number;
  readonly auditWebhookBatchThrottleBurst: number;
  readonly auditWebhookTruncateEnabled: boolean;
  readonly auditWebhookTruncateMaxEventSize: number;
  readonly auditWebhookTruncateMaxBatchSize: number;
}

const MEGABYTE = 1 << 20;
const EVENT_BYTES = 102_400;
const mode = oneOf("batch", "blocking", "blocking-strict");

/** Listed under a heading of their own. */
export const AUDIT_FLAGS: readonly FlagRow[] = [
  [
    "--audit-policy-file <file>",
    "audit policy: which requests are logged at which level (audit.k8s.io/v1 Policy)",
  ],
  ["--audit-log-path <file>", "audit log file, one event per line; - for stdout"],
  [
    "--audit-log-mode <mode>",
    "batch, blocking, or blocking-strict (a request fails if it can't be logged)",
    mode,
    "blocking",
  ],
  ["--audit-log-maxage <days>", "days to retain rotated audit logs (0: forever)", integer(0), 366],
  ["--audit-log-maxbackup <number>", "number of rotated audit logs to retain (0: all)", integer(0), 100],
  ["--audit-log-maxsize <megabytes>", "size at which the audit log is rotated (0: never)", integer(0), 100],
  ["--audit-log-compress [boolean]", "gzip rotated audit logs", boolean, false],
  [
    "--audit-log-format <format>",
    "json, or legacy (one line of text, without bodies)",
    oneOf("json", "legacy"),
    "json",
  ],
  ["--audit-log-truncate-enabled [boolean]", "drop the bodies of oversized events", boolean, false],
  [
    "--audit-log-truncate-max-event-size <bytes>",
    "largest event that is not truncated",
    integer(0),
    EVENT_BYTES,
  ],
  ["--audit-log-batch-buffer-size <events>", "events buffered in batch mode", integer(1), 10_000],
  ["--audit-webhook-config-file <file>", "kubeconfig of the audit webhook"],
  ["--audit-webhook-mode <mode>", "batch, blocking or blocking-strict", mode, "batch"],
  [
    "--audit-webhook-initial-backoff <duration>",
    "backoff before the first retry of a failed batch",
    duration,
    10_000,
  ],
  ["--audit-webhook-batch-buffer-size <events>", "events buffered in batch mode", integer(1), 10_000],
  ["--audit-webhook-batch-max-size <events>", "maximum events per batch", integer(1), 400],
  ["--audit-webhook-batch-max-wait <duration>", "maximum wait for a batch to fill", duration, 30_000],
  ["--audit-webhook-batch-throttle-enable [boolean]", "rate limit batches", boolean, true],
  ["--audit-webhook-batch-throttle-qps <number>", "rate limit in batches per second", positive, 10],
  ["--audit-webhook-batch-throttle-burst <number>", "burst of that rate limit", integer(1), 15],
  ["--audit-webhook-truncate-enabled [boolean]", "drop the bodies of oversized events", boolean, false],
  [
    "--audit-webhook-truncate-max-event-size <bytes>",
    "largest event that is not truncated",
    integer(0),
    EVENT_BYTES,
  ],
  [
    "--audit-webhook-truncate-max-batch-size <bytes>",
    "maximum batch size when truncating",
    integer(0),
    10 * MEGABYTE,
  ],
];

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** Reads the files; throws BAD_FLAGS that names flag, file and fix. */
export async function readAccessSettings(
  flags: AccessFlags,
  warn: (text: string) => void,
): Promise<AccessSettings> {
  return {
    audit: await readAudit(flags, warn),
    authorization: await readAuthorizationSettings(flags),
    encryption: await readEncryptionSettings(flags),
  };
}

async function readAudit(flags: AccessFlags, warn: (text: string) => void): Promise<AccessSettings["audit"]> {
  const { auditPolicyFile, auditLogPath, auditWebhookConfigFile } = flags;
  const hasBackend = auditLogPath !== undefined || auditWebhookConfigFile !== undefined;
  if (auditPolicyFile === undefined) {
    const given = auditLogPath === undefined ? "--audit-webhook-config-file" : "--audit-log-path";
    if (hasBackend) warn(`no audit events are recorded: ${given} needs --audit-policy-file beside it`);
    return undefined;
  }
  const policy = await readYamlFile("--audit-policy-file", auditPolicyFile);
  const { AuditPolicy } = await import("@quorate/audit");
  try {
    AuditPolicy.from(policy);
  } catch (error) {
    fail(`--audit-policy-file ${auditPolicyFile}: ${messageOf(error)}`);
  }
  if (!hasBackend) {
    const backends = "--audit-log-path or --audit-webhook-config-file";
    warn(`no audit events are recorded: --audit-policy-file needs ${backends} beside it`);
    return undefined;
  }
  return {
    policy,
    webhook: await webhookSettings(flags),
    log: await logSettings(flags),
  };
}

async function webhookSettings(flags: AccessFlags): Promise<AuditSettings["webhook"]> {
  const { auditWebhookConfigFile: file, auditWebhookTruncateEnabled: truncates } = flags;
  if (file === undefined) return undefined;
  return {
    endpoint: await readKubeconfig("--audit-webhook-config-file", file),
    mode: flags.auditWebhookMode,
    bufferEvents: flags.auditWebhookBatchBufferSize,
    eventBytesMax: truncates ? flags.auditWebhookTruncateMaxEventSize : undefined,
    batchBytesMax: truncates ? flags.auditWebhookTruncateMaxBatchSize : undefined,
    batchEvents: flags.auditWebhookBatchMaxSize,
    batchWaitMs: flags.auditWebhookBatchMaxWait,
    batchesPerSecond: flags.auditWebhookBatchThrottleEnable ? flags.auditWebhookBatchThrottleQps : 0,
    batchBurst: flags.auditWebhookBatchThrottleBurst,
    initialBackoffMs: flags.auditWebhookInitialBackoff,
  };
}

/**
 * A server whose log can't be written does not start. The file is created at once, so that `tail -f` finds
 * it.
 */
async function makeLogFile(path: string): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true });
    await appendFile(path, "", { mode: 0o600 });
  } catch (error) {
    fail(`--audit-log-path ${path} can't be written: ${messageOf(error)}`);
  }
}

async function logSettings(flags: AccessFlags): Promise<AuditSettings["log"]> {
  const { auditLogPath: path } = flags;
  if (path === undefined) return undefined;
  if (path !== "-") await makeLogFile(path);
  return {
    path: path === "-" ? path : resolve(path),
    mode: flags.auditLogMode,
    format: flags.auditLogFormat,
    eventBytesMax: flags.auditLogTruncateEnabled ? flags.auditLogTruncateMaxEventSize : undefined,
    bufferEvents: flags.auditLogBatchBufferSize,
    bytesMax: flags.auditLogMaxsize * MEGABYTE,
    filesMax: flags.auditLogMaxbackup,
    daysMax: flags.auditLogMaxage,
    compress: flags.auditLogCompress,
  };
}
