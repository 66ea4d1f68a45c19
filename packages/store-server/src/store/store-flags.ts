/**
 * The flags of `quorate store`: etcd 3.7's names, kinds and defaults. Flags for features that Quorate lacks
 * (bbolt's freelist, the v2 store) are accepted and have no effect, so that scripts which set them keep
 * working; `EFFECTLESS` lists them, and the member logs a line for each that was given.
 */

import { BACKUP_FLAG_HELP } from "@quorate/backup/backup-settings";
import { ETCD_DEFAULTS, lookupTable } from "@quorate/base";
import type { FlagKind, FlagSpec } from "./go-flags.ts";

type Row = readonly [kind: FlagKind, initial: string, description: string, choices?: readonly string[]];

const MEMBER: Readonly<Record<string, Row>> = lookupTable({
  name: ["text", "default", "name of this member"],
  "data-dir": ["text", "", "directory for the WAL and the state (default: <name>.etcd)"],
  "wal-dir": ["text", "", "separate directory for the WAL"],
  "config-file": ["text", "", "YAML configuration file; flags and environment variables are then ignored"],
  "snapshot-count": ["uint", "10000", "applied entries between two Raft log compactions"],
  "snapshot-catchup-entries": ["uint", "5000", "entries retained after a log compaction for slow followers"],
  "heartbeat-interval": ["uint", `${ETCD_DEFAULTS.heartbeatMs}`, "leader heartbeat interval in milliseconds"],
  "election-timeout": [
    "uint",
    `${ETCD_DEFAULTS.electionMs}`,
    "election timeout in milliseconds; unless set, adaptive from 350 up to this",
  ],
  "initial-election-tick-advance": ["bool", "true", "shorten the first election timeout at startup"],
  "listen-peer-urls": ["urls", "http://localhost:2380", "URLs to listen on for peer traffic"],
  "listen-client-urls": ["urls", "http://localhost:2379", "URLs to listen on for client traffic"],
  "listen-client-http-urls": ["urls", "", "URLs to serve HTTP on, separately from gRPC"],
  "listen-metrics-urls": ["urls", "", "additional URLs for the metrics and health endpoints"],
  "max-snapshots": ["uint", "5", "snapshot files to retain"],
  "max-wals": ["uint", "5", "WAL files to retain"],
  "quota-backend-bytes": [
    "int",
    "0",
    "storage quota; above it the NOSPACE alarm is raised (0: 2 GiB, below 0: no limit)",
  ],
  "backend-bbolt-freelist-type": ["text", "map", "bbolt freelist type: array or map"],
  "backend-batch-interval": ["duration", "0s", "maximum time between two backend commits"],
  "backend-batch-limit": ["int", "0", "maximum operations between two backend commits"],
  "max-txn-ops": ["uint", `${ETCD_DEFAULTS.txnOpsMax}`, "maximum operations in a transaction"],
  "max-request-bytes": ["uint", `${ETCD_DEFAULTS.requestBytesMax}`, "maximum request size"],
  "max-concurrent-streams": [
    "uint",
    `${ETCD_DEFAULTS.concurrentStreamsMax}`,
    "maximum concurrent streams per client connection",
  ],
  "grpc-keepalive-min-time": ["duration", "5s", "minimum interval between a client's keepalive pings"],
  "grpc-keepalive-interval": ["duration", "2h0m0s", "interval of the server's keepalive pings (0: off)"],
  "grpc-keepalive-timeout": ["duration", "20s", "timeout for the response to a keepalive ping"],
  "socket-reuse-port": ["bool", "false", "listen with SO_REUSEPORT"],
  "socket-reuse-address": ["bool", "false", "listen with SO_REUSEADDR"],
  "enable-grpc-gateway": ["bool", "true", "serve the JSON gateway"],
  "raft-read-timeout": ["duration", "5s", "read timeout of peer connections"],
  "raft-write-timeout": ["duration", "5s", "write timeout of peer connections"],
  "feature-gates": ["text", "", "feature gates, as Name=true|false,..."],
  "memory-mlock": ["bool", "false", "lock the state in memory"],
});

const CLUSTERING: Readonly<Record<string, Row>> = lookupTable({
  "initial-advertise-peer-urls": [
    "urls",
    "http://localhost:2380",
    "peer URLs advertised to the other members",
  ],
  "initial-cluster": ["text", "default=http://localhost:2380", "members of a new cluster, name=url,..."],
  "initial-cluster-state": ["text", "new", "new to bootstrap a cluster, existing to join one"],
  "initial-cluster-token": ["text", "etcd-cluster", "token that makes the cluster and member IDs unique"],
  "advertise-client-urls": ["urls", "http://localhost:2379", "URLs advertised to clients"],
  "discovery-endpoints": ["list", "", "endpoints of the discovery service"],
  "discovery-token": ["text", "", "token of the cluster at the discovery service"],
  "discovery-dial-timeout": ["duration", "2s", "dial timeout of discovery"],
  "discovery-request-timeout": ["duration", "5s", "request timeout of discovery"],
  "discovery-keepalive-time": ["duration", "2s", "keepalive time of discovery"],
  "discovery-keepalive-timeout": ["duration", "6s", "keepalive timeout of discovery"],
  "discovery-insecure-transport": ["bool", "true", "connect to the discovery service without TLS"],
  "discovery-insecure-skip-tls-verify": ["bool", "false", "do not verify the discovery server certificate"],
  "discovery-cert": ["text", "", "client certificate for the discovery service"],
  "discovery-key": ["text", "", "private key of --discovery-cert"],
  "discovery-cacert": ["text", "", "CA bundle that verifies the discovery service"],
  "discovery-user": ["text", "", "user[:password] at the discovery service"],
  "discovery-password": ["text", "", "password at the discovery service"],
  "discovery-srv": ["text", "", "DNS domain whose SRV records list the members"],
  "discovery-srv-name": ["text", "", "suffix of the DNS service name"],
  "strict-reconfig-check": ["bool", "true", "reject membership changes that would lose the quorum"],
  "pre-vote": ["bool", "true", "run Raft's pre-vote phase before an election"],
  "auto-compaction-mode": ["text", "periodic", "periodic or revision"],
  "auto-compaction-retention": [
    "text",
    "0",
    "history that auto-compaction retains: a duration, hours, or revisions (0: all)",
  ],
  "v2-deprecation": [
    "text",
    "write-only",
    "deprecation stage of the v2 store",
    ["write-only", "write-only-skip-check", "write-only-drop-data", "gone"],
  ],
  "max-learners": ["int", `${ETCD_DEFAULTS.learnersMax}`, "maximum number of learners"],
});

const SECURITY: Readonly<Record<string, Row>> = lookupTable({
  "cert-file": ["text", "", "TLS server certificate for the client URLs"],
  "key-file": ["text", "", "private key of --cert-file"],
  "client-cert-auth": ["bool", "false", "require client certificates (mTLS); the common name is the user"],
  "client-cert-file": ["text", "", "client certificate for the member's connections to itself"],
  "client-key-file": ["text", "", "private key of --client-cert-file"],
  "client-crl-file": ["text", "", "certificate revocation list (CRL) for clients"],
  "client-cert-allowed-hostname": ["list", "", "host names, one of which a client certificate must have"],
  "trusted-ca-file": ["text", "", "CA bundle that verifies client certificates"],
  "auto-tls": ["bool", "false", "client TLS with a self-signed certificate, generated at the first start"],
  "peer-cert-file": ["text", "", "TLS certificate for peer connections"],
  "peer-key-file": ["text", "", "private key of --peer-cert-file"],
  "peer-client-cert-auth": ["bool", "false", "require client certificates from peers (mTLS)"],
  "peer-client-cert-file": ["text", "", "separate certificate for outgoing peer connections"],
  "peer-client-key-file": ["text", "", "private key of --peer-client-cert-file"],
  "peer-trusted-ca-file": ["text", "", "CA bundle that verifies peer certificates"],
  "peer-cert-allowed-cn": ["list", "", "common names, one of which a peer certificate must have"],
  "peer-cert-allowed-hostname": ["list", "", "host names, one of which a peer certificate must have"],
  "peer-auto-tls": ["bool", "false", "peer TLS with self-signed certificates, generated at the first start"],
  "peer-skip-client-san-verification": [
    "bool",
    "false",
    "do not verify a peer certificate's SANs against its address",
  ],
  "peer-crl-file": ["text", "", "certificate revocation list (CRL) for peers"],
  "self-signed-cert-validity": ["uint", "1", "validity of self-signed certificates in years"],
  "cipher-suites": ["list", "", "TLS cipher suites by their IANA names"],
  cors: ["text", "*", "allowed CORS origins"],
  "host-whitelist": ["list", "*", "allowed Host headers for HTTP without TLS"],
  "tls-min-version": ["text", "TLS1.2", "TLS1.2 or TLS1.3"],
  "tls-max-version": ["text", "", "TLS1.2 or TLS1.3"],
  "auth-token": ["text", "simple", "simple, or jwt,sign-method=...,pub-key=...,priv-key=...,ttl=..."],
  "bcrypt-cost": ["uint", `${ETCD_DEFAULTS.bcryptCost}`, "bcrypt cost of password hashes"],
  "auth-token-ttl": ["uint", `${ETCD_DEFAULTS.tokenTtlSeconds}`, "auth token TTL in seconds"],
});

const OPERATION: Readonly<Record<string, Row>> = lookupTable({
  version: ["bool", "false", "print the version and exit"],
  "enable-pprof": ["bool", "false", "serve pprof profiles"],
  metrics: ["text", "basic", "basic, or extensive for latency histograms of all gRPC methods"],
  logger: ["text", "zap", "zap"],
  "log-outputs": ["list", "default", "stderr, stdout or files"],
  "log-level": ["text", "info", "debug, info, warn, error, panic or fatal"],
  "log-format": ["text", "json", "json or console"],
  "enable-log-rotation": ["bool", "false", "rotate the log file"],
  "log-rotation-config-json": [
    "text",
    '{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}',
    "log rotation settings",
  ],
  "warning-unary-request-duration": ["duration", "300ms", "log unary requests that take longer"],
  "warning-apply-duration": ["duration", "100ms", "log applies that take longer"],
  "enable-distributed-tracing": ["bool", "false", "send traces"],
  "distributed-tracing-address": ["text", "localhost:4317", "address of the trace collector"],
  "distributed-tracing-service-name": ["text", "etcd", "service name of traces"],
  "distributed-tracing-instance-id": ["text", "", "instance id of traces"],
  "distributed-tracing-sampling-rate": ["int", "0", "spans sampled per million"],
  "corrupt-check-time": ["duration", "0s", "interval of the corruption check across members (0: off)"],
  "compact-hash-check-time": ["duration", "1m0s", "interval of the compaction hash check"],
  "compaction-batch-limit": ["int", "0", "maximum revisions deleted per compaction batch"],
  "compaction-sleep-interval": ["duration", "0s", "pause between compaction batches"],
  "watch-progress-notify-interval": ["duration", "0s", "interval of watch progress notifications (0: 10m)"],
  "downgrade-check-time": ["duration", "5s", "interval of the downgrade status check"],
  "bootstrap-defrag-threshold-megabytes": ["uint", "0", "defragment at startup if that frees this much"],
  "force-new-cluster": ["bool", "false", "force a new single-member cluster with this member's data"],
  "unsafe-no-fsync": ["bool", "false", "no effect: acknowledged writes are always fsynced"],
});

/** The flags of the v2 discovery service, which etcd 3.7 removed. */
const V2_DISCOVERY = ["discovery", "discovery-fallback", "discovery-proxy"];

/** Compat: etcd's deprecation warnings, which operators search for before an upgrade. */
const DEPRECATED: Readonly<Record<string, string>> = lookupTable({
  "max-snapshots": "is deprecated in 3.6 and will be decommissioned in 3.8.",
  "v2-deprecation":
    "is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.",
});

/** Flags removed in etcd 3.7, and their current names. */
const EXPERIMENTAL: Readonly<Record<string, string>> = lookupTable({
  "experimental-compact-hash-check-time": "compact-hash-check-time",
  "experimental-corrupt-check-time": "corrupt-check-time",
  "experimental-compaction-batch-limit": "compaction-batch-limit",
  "experimental-watch-progress-notify-interval": "watch-progress-notify-interval",
  "experimental-warning-apply-duration": "warning-apply-duration",
  "experimental-warning-unary-request-duration": "warning-unary-request-duration",
  "experimental-bootstrap-defrag-threshold-megabytes": "bootstrap-defrag-threshold-megabytes",
  "experimental-memory-mlock": "memory-mlock",
  "experimental-max-learners": "max-learners",
  "experimental-snapshot-catchup-entries": "snapshot-catchup-entries",
  "experimental-compaction-sleep-interval": "compaction-sleep-interval",
  "experimental-downgrade-check-time": "downgrade-check-time",
  "experimental-peer-skip-client-san-verification": "peer-skip-client-san-verification",
  "experimental-enable-distributed-tracing": "enable-distributed-tracing",
  "experimental-distributed-tracing-address": "distributed-tracing-address",
  "experimental-distributed-tracing-service-name": "distributed-tracing-service-name",
  "experimental-distributed-tracing-instance-id": "distributed-tracing-instance-id",
  "experimental-distributed-tracing-sampling-rate": "distributed-tracing-sampling-rate",
});

/** Boolean flags removed in etcd 3.7, and the feature gates that replace them. */
export const EXPERIMENTAL_FEATURES: Readonly<Record<string, string>> = lookupTable({
  "experimental-stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
  "experimental-initial-corrupt-check": "InitialCorruptCheck",
  "experimental-compact-hash-check-enabled": "CompactHashCheck",
  "experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
  "experimental-enable-lease-checkpoint": "LeaseCheckpoint",
  "experimental-enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
});

/** Features by their defaults: those in beta are on, those in alpha off. */
export const FEATURES: Readonly<Record<string, boolean>> = lookupTable({
  StopGRPCServiceOnDefrag: false,
  InitialCorruptCheck: false,
  CompactHashCheck: false,
  TxnModeWriteWithSharedBuffer: true,
  LeaseCheckpoint: false,
  LeaseCheckpointPersist: false,
  SetMemberLocalAddr: false,
  FastLeaseKeepAlive: true,
  PriorityRequest: false,
});

/** Silently ignored, as in etcd. */
const IGNORED = [
  ...["cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force"],
  ...["max-result-buffer", "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout"],
  ...["retry-interval", "snapshot", "v", "vv", "test.coverprofile", "test.outputdir"],
];

/** The warning for a removed or deprecated flag; undefined for all others. */
export function warningOf(name: string): string | undefined {
  if (DEPRECATED[name]) return `--${name} ${DEPRECATED[name]}`;
  const gone = `--${name} is gone from etcd 3.7`;
  if (V2_DISCOVERY.includes(name)) return `${gone}, and has no effect here. Leave it out.`;
  const feature = EXPERIMENTAL_FEATURES[name];
  const replacement = feature ? `feature-gates=${feature}=true` : EXPERIMENTAL[name];
  return replacement && `${gone}, and still accepted here. Use '--${replacement}' instead.`;
}

/** The current name of a flag. */
export function currentName(name: string): string {
  return EXPERIMENTAL[name] ?? name;
}

/** Accepted so that scripts keep working; what they tune does not exist here, or works differently. */
export const EFFECTLESS: ReadonlySet<string> = new Set([
  ...["max-snapshots", "max-wals", "backend-bbolt-freelist-type", "backend-batch-interval"],
  ...["backend-batch-limit", "memory-mlock", "initial-election-tick-advance", "raft-read-timeout"],
  ...["raft-write-timeout", "socket-reuse-port", "socket-reuse-address", "grpc-keepalive-min-time"],
  ...["enable-pprof", "pre-vote", "v2-deprecation", "enable-log-rotation"],
  ...["log-rotation-config-json", "warning-apply-duration"],
  ...["enable-distributed-tracing", "distributed-tracing-address", "distributed-tracing-service-name"],
  ...["distributed-tracing-instance-id", "distributed-tracing-sampling-rate", "compact-hash-check-time"],
  ...["compaction-batch-limit", "compaction-sleep-interval", "downgrade-check-time", "unsafe-no-fsync"],
  ...["bootstrap-defrag-threshold-megabytes", "peer-skip-client-san-verification", "client-cert-file"],
  ...["client-key-file"],
]);

const BACKUP: Readonly<Record<string, Row>> = lookupTable({
  "backup-url": ["text", "", BACKUP_FLAG_HELP.url],
  "backup-encryption-key-file": ["text", "", BACKUP_FLAG_HELP.keyFile],
  "backup-snapshot-interval": ["duration", "1h0m0s", BACKUP_FLAG_HELP.snapshotInterval],
  "backup-retention": ["duration", "72h0m0s", BACKUP_FLAG_HELP.retention],
});

/** In the order of --help. */
export const FLAG_GROUPS: readonly (readonly [heading: string, flags: Readonly<Record<string, Row>>])[] = [
  ["Member", MEMBER],
  ["Clustering", CLUSTERING],
  ["Security", SECURITY],
  ["Operation", OPERATION],
  ["Continuous backup (not in etcd)", BACKUP],
];

function specOf([kind, initial, description, choices]: Row): FlagSpec {
  return { kind, initial, description, choices };
}

function allFlags(): Record<string, FlagSpec> {
  const specs: Record<string, FlagSpec> = lookupTable();
  for (const [, rows] of FLAG_GROUPS) for (const name of Object.keys(rows)) specs[name] = specOf(rows[name]!);
  for (const [old, name] of Object.entries(EXPERIMENTAL)) {
    specs[old] = { ...specs[name]!, description: `now --${name}` };
  }
  for (const [old, feature] of Object.entries(EXPERIMENTAL_FEATURES)) {
    const initial = String(FEATURES[feature]);
    specs[old] = { kind: "bool", initial, description: `now --feature-gates=${feature}` };
  }
  for (const name of V2_DISCOVERY) specs[name] = { kind: "text", initial: "", description: "" };
  for (const name of IGNORED) specs[name] = { kind: "ignored", initial: "", description: "" };
  return specs;
}

/** Every flag by its name. */
export const STORE_FLAGS: Readonly<Record<string, FlagSpec>> = allFlags();
