/**
 * kube-apiserver flags that `quorate serve` does not implement. Those that change nothing a user relies on
 * are accepted and logged. Those that would change behaviour (authorization, auditing, encryption) stop the
 * start with an error. Documented in docs/compat.md.
 */
import { CodedError, lookupTable } from "@quorate/base";
import { type Command, Option } from "commander";

/** Accepted without effect: they tune something that works differently here, or have one possible value. */
const IGNORED: Readonly<Record<string, string>> = lookupTable({
  "allow-metric-labels": "metric labels are fixed",
  "allow-metric-labels-manifest": "metric labels are fixed",
  "audit-log-batch-max-size": "events are batched per event loop turn",
  "audit-log-batch-max-wait": "events are batched per event loop turn",
  "audit-log-batch-throttle-burst": "events are batched per event loop turn",
  "audit-log-batch-throttle-enable": "events are batched per event loop turn",
  "audit-log-batch-throttle-qps": "events are batched per event loop turn",
  "audit-log-truncate-max-batch-size": "events are batched per event loop turn",
  "audit-log-version": "there is one version",
  "audit-webhook-version": "there is one version",
  "contention-profiling": "Node has no such profile",
  "coordinated-leadership-lease-duration": "the Raft leader runs the controllers",
  "coordinated-leadership-renew-deadline": "the Raft leader runs the controllers",
  "coordinated-leadership-retry-period": "the Raft leader runs the controllers",
  "delete-collection-workers": "deletions of a collection share log batches",
  "disabled-metrics": "all metrics are served",
  "emulation-forward-compatible": "one Kubernetes release is served",
  "etcd-count-metric-poll-period": "counts are always current",
  "etcd-db-metric-poll-interval": "sizes are always current",
  "etcd-healthcheck-timeout": "two seconds, as kube-apiserver's default",
  "etcd-readycheck-timeout": "two seconds, as kube-apiserver's default",
  "external-hostname": "only documentation shows it",
  "http2-max-streams-per-connection": "kube-apiserver's default applies",
  "kubelet-read-only-port": "kubelets are reached on their secure port",
  "lease-reuse-duration-seconds": "events share leases",
  "livez-grace-period": "livez passes during start-up",
  "log-flush-frequency": "lines are written at once",
  "log-text-info-buffer-size": "lines are written at once",
  "log-text-split-stream": "the log is one stream",
  "peer-advertise-ip": "every member serves every resource",
  "peer-advertise-port": "every member serves every resource",
  "peer-ca-file": "every member serves every resource",
  "permit-address-sharing": "the port is the member's own",
  "permit-port-sharing": "the port is the member's own",
  profiling: "Node's own tools profile it",
  "runtime-config-emulation-forward-compatible": "one Kubernetes release is served",
  "show-hidden-metrics-for-version": "all metrics are served",
  "shutdown-send-retry-after": "clients get a GOAWAY",
  "shutdown-watch-termination-grace-period": "watches end with the server",
  "storage-backend": "the store is part of the member",
  "storage-initialization-timeout": "a member waits for its quorum",
  "storage-media-type": "objects are stored as JSON",
  vmodule: "verbosity is global",
  "watch-cache": "reads always come from the cache",
  "watch-cache-sizes": "the cache is bounded by bytes",
});

/** Rejected, with the reason. */
const REJECTED: Readonly<Record<string, string>> = lookupTable({
  "debug-socket-path": "there is no debug socket",
  "emulated-version": "one Kubernetes release is served",
  "enable-logs-handler": "no files of the machine are served",
  "etcd-servers-overrides": "all resources are in one store",
  "max-connection-bytes-per-sec": "tunnels are not throttled",
  "min-compatibility-version": "one Kubernetes release is served",
});

function camel(name: string): string {
  return name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/** Registers all of these flags, hidden from `--help`. */
export function addApiserverFlags(command: Command): Command {
  const taken = new Set(command.options.map((option) => option.long));
  for (const name of [...Object.keys(IGNORED), ...Object.keys(REJECTED)]) {
    if (!taken.has(`--${name}`)) command.addOption(new Option(`--${name} [value]`).hideHelp());
  }
  return command;
}

/**
 * The names of the flags that were given and have no effect. Throws BAD_FLAGS for the first that is rejected.
 */
export function checkApiserverFlags(given: Readonly<Record<string, unknown>>): readonly string[] {
  for (const [name, why] of Object.entries(REJECTED)) {
    if (given[camel(name)] === undefined) continue;
    throw new CodedError(
      "BAD_FLAGS",
      `--${name} is a flag of kube-apiserver that has no effect here: ${why}; leave it out`,
    );
  }
  return Object.keys(IGNORED).filter((name) => given[camel(name)] !== undefined);
}
