/** The versions of etcd that the surface is compatible with, as its clients ask for them. */
import type { Store } from "@quorate/mvcc";

/** Of the server. Compat: kube-apiserver turns features on by it. */
export const VERSION = "3.7.4";
const CLUSTER_VERSION = "3.7.0";
/** One minor below ours: the only one that etcd goes down to. */
export const DOWNGRADE_VERSION = "3.6.0";
/** The key of the state that says a downgrade is wanted. */
export const DOWNGRADE_TARGET = "downgrade-target";

/** Whether `etcdctl downgrade enable` was given, and not taken back. */
export function isDowngrading({ meta }: Store): boolean {
  const target = meta.get(DOWNGRADE_TARGET);
  return target !== undefined && Buffer.from(target).toString() === DOWNGRADE_VERSION;
}

/** Of the cluster and its storage. Compat: who downgrades waits until every member names the lower one. */
export function clusterVersion(store: Store): string {
  return isDowngrading(store) ? DOWNGRADE_VERSION : CLUSTER_VERSION;
}

/** "3.7" of "3.7.0". */
export function minorOf(version: string): string {
  return version.split(".", 2).join(".");
}
