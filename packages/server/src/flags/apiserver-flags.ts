/**
 * kube-apiserver flags that `quorate serve` does not implement. Those that change nothing a user relies on
 * are accepted and logged. A value that would change behaviour stops the start with an error.
 * Documented in docs/compat.md.
 */
import { CodedError, lookupTable } from "@quorate/base";
import { type Command, Option } from "commander";
import { propertyOf } from "./flag-rows.ts";

/** Accepted without effect: they tune something that works differently here, or have one possible value. */
const IGNORED: Readonly<Record<string, string>> = lookupTable({
  "apiserver-count": "members are counted by their leases",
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
  "default-watch-cache-size": "the cache is bounded by bytes",
  "delete-collection-workers": "deletions of a collection share log batches",
  "etcd-count-metric-poll-period": "counts are always current",
  "etcd-db-metric-poll-interval": "sizes are always current",
  "etcd-healthcheck-timeout": "two seconds, as kube-apiserver's default",
  "etcd-readycheck-timeout": "two seconds, as kube-apiserver's default",
  "kubelet-read-only-port": "kubelets are reached on their secure port",
  "lease-reuse-duration-seconds": "events share leases",
  "livez-grace-period": "livez passes during start-up",
  "log-flush-frequency": "lines are written at once",
  "log-json-info-buffer-size": "lines are written at once",
  "log-json-split-stream": "the log is one stream",
  "log-text-info-buffer-size": "lines are written at once",
  "log-text-split-stream": "the log is one stream",
  "peer-advertise-ip": "every member serves every resource",
  "peer-advertise-port": "every member serves every resource",
  "peer-ca-file": "every member serves every resource",
  "permit-address-sharing": "the port is always bound with SO_REUSEADDR",
  "show-hidden-metrics-for-version": "no metric is hidden",
  "storage-backend": "the store is part of the member",
  "storage-initialization-timeout": "a member waits for its quorum",
  "storage-media-type": "objects are stored as JSON",
  vmodule: "verbosity is global",
  "watch-cache": "reads always come from the cache",
  "watch-cache-max-events": "the cache is bounded by bytes",
  "watch-cache-sizes": "the cache is bounded by bytes",
});

/** A flag of which only some values describe what Quorate does. */
interface RestrictedFlag {
  /** Matches the values that are accepted, without effect. */
  readonly accepted: RegExp;
  /** Why others are rejected, and the fix. */
  readonly why: string;
}

const RESTRICTED: Readonly<Record<string, RestrictedFlag>> = lookupTable({
  "disable-pod-subresources": { accepted: /^$/, why: "all are served; deny them by RBAC instead" },
  "enable-endpoint-load-metrics": { accepted: /^false$/, why: "responses report no load; leave it out" },
  "storage-compression-config": { accepted: /^$/, why: "objects are stored uncompressed; leave it out" },
  // Compat: kube-apiserver has dropped it; older k3s and k0s still write it.
  "insecure-port": { accepted: /^0$/, why: "there is no port without TLS; leave it out" },
});

/** The names of these flags. */
export const APISERVER_FLAG_NAMES = [...Object.keys(IGNORED), ...Object.keys(RESTRICTED)];

/** Registers all of these flags, hidden from `--help`. */
export function addApiserverFlags(command: Command): Command {
  const taken = new Set(command.options.map((option) => option.long));
  for (const name of APISERVER_FLAG_NAMES.filter((one) => !taken.has(`--${one}`))) {
    const option = new Option(`--${name} [value]`).hideHelp();
    // All values of a repeated flag are checked.
    if (name in RESTRICTED)
      option.argParser((text: string, before?: string) => (before ? `${before},${text}` : text));
    command.addOption(option);
  }
  return command;
}

/** Why one of these flags has no effect. */
export function whyIgnored(name: string): string {
  return IGNORED[name] ?? "this value changes nothing";
}

/** Those of these flags that were given, with their values. */
export function givenApiserverFlags(given: Readonly<Record<string, unknown>>): [string, string][] {
  return APISERVER_FLAG_NAMES.flatMap((name) => {
    const value = given[propertyOf(name)];
    return value === undefined ? [] : [[name, String(value)]];
  });
}

/**
 * The names of the flags that were given and have no effect. Throws BAD_FLAGS for the first that is rejected.
 */
export function checkApiserverFlags(given: Readonly<Record<string, unknown>>): readonly string[] {
  return givenApiserverFlags(given).map(([name, value]) => {
    const restricted = RESTRICTED[name];
    if (restricted === undefined || restricted.accepted.test(value)) return name;
    throw new CodedError(
      "BAD_FLAGS",
      `--${name} ${JSON.stringify(value)} is not supported: ${restricted.why}`,
    );
  });
}
