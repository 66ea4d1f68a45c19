/** The etcd versions that the API reports to clients. */
import type { Store } from "@quorate/mvcc";

/** The server version. Compat: kube-apiserver enables features by it. */
export const VERSION = "3.7.4";
const CLUSTER_VERSION = "3.7.0";
/** One minor below ours: the only downgrade target that etcd allows. */
export const DOWNGRADE_VERSION = "3.6.0";
/** The meta key that records a requested downgrade. */
export const DOWNGRADE_TARGET = "downgrade-target";

/** Whether `etcdctl downgrade enable` was run and not cancelled. */
export function isDowngrading({ meta }: Store): boolean {
  const target = meta.get(DOWNGRADE_TARGET);
  return target !== undefined && Buffer.from(target).toString() === DOWNGRADE_VERSION;
}

/** The cluster and storage version. Compat: a downgrade waits until every member reports the lower one. */
export function clusterVersion(store: Store): string {
  return isDowngrading(store) ? DOWNGRADE_VERSION : CLUSTER_VERSION;
}

/** "3.7" of "3.7.0". */
export function minorOf(version: string): string {
  return version.split(".", 2).join(".");
}
