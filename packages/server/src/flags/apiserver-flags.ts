/**
 * Flags of kube-apiserver that `quorate serve` knows without having what they control. Those whose absence
 * changes nothing that a user relies on are taken and named in the log; those that would be a promise (who
 * may do what, what is audited, how data is encrypted) are refused in one line. Documented in docs/compat.md.
 */
import { CodedError, lookupTable } from "@quorate/base";
import { type Command, Option } from "commander";

/** Taken, and without effect: tuning of what is done in another way here, or the only value there is. */
const IGNORED: Readonly<Record<string, string>> = lookupTable({
  "allow-metric-labels": "metrics have the labels that they have",
  "allow-metric-labels-manifest": "metrics have the labels that they have",
  "audit-log-batch-max-size": "events of one turn are one write",
  "audit-log-batch-max-wait": "events of one turn are one write",
  "audit-log-batch-throttle-burst": "events of one turn are one write",
  "audit-log-batch-throttle-enable": "events of one turn are one write",
  "audit-log-batch-throttle-qps": "events of one turn are one write",
  "audit-log-truncate-max-batch-size": "events of one turn are one write",
  "audit-log-version": "there is one version",
  "audit-webhook-version": "there is one version",
  "contention-profiling": "Node has no such profile",
  "coordinated-leadership-lease-duration": "the store's leader leads",
  "coordinated-leadership-renew-deadline": "the store's leader leads",
  "coordinated-leadership-retry-period": "the store's leader leads",
  "delete-collection-workers": "deletions of a collection share log batches",
  "disabled-metrics": "all metrics are served",
  "emulation-forward-compatible": "one Kubernetes release is served",
  "etcd-count-metric-poll-period": "counts are always current",
  "etcd-db-metric-poll-interval": "sizes are always current",
  "etcd-healthcheck-timeout": "two seconds, as the reference's default",
  "etcd-readycheck-timeout": "two seconds, as the reference's default",
  "external-hostname": "only documentation shows it",
  "http2-max-streams-per-connection": "the default of the reference applies",
  "kubelet-read-only-port": "kubelets are asked on their secure port",
  "lease-reuse-duration-seconds": "events share leases",
  "livez-grace-period": "a member that starts is alive",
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
  "shutdown-send-retry-after": "clients are told to go by GOAWAY",
  "shutdown-watch-termination-grace-period": "watches end with the server",
  "storage-backend": "the store is part of the member",
  "storage-initialization-timeout": "a member waits for its quorum",
  "storage-media-type": "objects are stored as JSON",
  vmodule: "verbosity is one for all",
  "watch-cache": "reads always come from the cache",
  "watch-cache-sizes": "the cache is bounded by bytes",
});

/** Refused, with the reason. */
const REFUSED: Readonly<Record<string, string>> = lookupTable({
  "debug-socket-path": "there is no debug socket",
  "emulated-version": "one Kubernetes release is served",
  "enable-logs-handler": "no files of the machine are served",
  "etcd-servers-overrides": "all resources lie in one store",
  "max-connection-bytes-per-sec": "tunnels are not slowed down",
  "min-compatibility-version": "one Kubernetes release is served",
});

function camel(name: string): string {
  return name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/** Lets the command take all of them; `--help` does not list what has no effect. */
export function addApiserverFlags(command: Command): Command {
  const taken = new Set(command.options.map((option) => option.long));
  for (const name of [...Object.keys(IGNORED), ...Object.keys(REFUSED)]) {
    if (!taken.has(`--${name}`)) command.addOption(new Option(`--${name} [value]`).hideHelp());
  }
  return command;
}

/**
 * The names of the flags that were given and have no effect. Throws BAD_FLAGS for the first that is refused.
 */
export function checkApiserverFlags(given: Readonly<Record<string, unknown>>): readonly string[] {
  for (const [name, why] of Object.entries(REFUSED)) {
    if (given[camel(name)] === undefined) continue;
    throw new CodedError(
      "BAD_FLAGS",
      `--${name} is a flag of kube-apiserver that has no effect here: ${why}; leave it out`,
    );
  }
  return Object.keys(IGNORED).filter((name) => given[camel(name)] !== undefined);
}
