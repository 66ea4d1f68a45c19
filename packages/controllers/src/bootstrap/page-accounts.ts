/**
 * The service accounts that `quorate ui` creates for the live page, one per role, and their removal. A
 * service account and its ClusterRoleBinding last until the binding's expiry annotation. A binding without
 * one is from a release whose default role was cluster-admin, and is deleted at once.
 */
import type { Clock } from "@quorate/base";
import { type KubernetesObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { hasStatus, serverContext } from "../write-as-server.ts";

/** The namespace of the service accounts. */
export const PAGE_ACCOUNT_NAMESPACE = "kube-system";
/** On the binding: when the last token of its service account expires, in RFC 3339. */
export const PAGE_EXPIRY_ANNOTATION = "quorate.io/expires";

const PREFIX = "quorate-ui-";

/** The name of the service account for a ClusterRole, and of its binding. */
export function pageAccountName(role: string): string {
  return `${PREFIX}${role}`;
}

/** Milliseconds since the epoch; 0 without the annotation. */
export function pageBindingExpiry({ metadata }: KubernetesObject): number {
  return Date.parse(metadata.annotations?.[PAGE_EXPIRY_ANNOTATION] ?? "") || 0;
}

/** Whether a ClusterRoleBinding is exactly one that `quorate ui` makes, and has expired. */
export function isExpiredPageBinding(binding: KubernetesObject, nowMs: number): boolean {
  const { name } = binding.metadata;
  const subjects = objectsIn(binding, "subjects");
  return (
    name === pageAccountName(stringIn(objectIn(binding, "roleRef"), "name")) &&
    subjects.length === 1 &&
    stringIn(subjects[0], "kind") === "ServiceAccount" &&
    stringIn(subjects[0], "namespace") === PAGE_ACCOUNT_NAMESPACE &&
    stringIn(subjects[0], "name") === name &&
    pageBindingExpiry(binding) <= nowMs
  );
}

/** Deletes expired bindings with their service accounts, which invalidates the tokens. */
export async function removeExpiredPageAccounts(stores: ObjectStores, clock: Clock): Promise<void> {
  const bindings = stores.store("rbac.authorization.k8s.io", "clusterrolebindings");
  const accounts = stores.store("", "serviceaccounts");
  const { items } = await bindings.list({ namespace: "" });
  for (const item of items) {
    if (!item.name.startsWith(PREFIX) || !isExpiredPageBinding(item.decode(), clock.wallMs())) continue;
    // Safety: the service account first, since a retry finds it only through its binding.
    const context = serverContext(clock, PAGE_ACCOUNT_NAMESPACE);
    await accounts.delete(PAGE_ACCOUNT_NAMESPACE, item.name, {}, context).catch(ignoreGoneOrChanged);
    const preconditions = { resourceVersion: String(item.revision) };
    await bindings
      .delete("", item.name, { preconditions }, serverContext(clock, ""))
      .catch(ignoreGoneOrChanged);
  }
}

function ignoreGoneOrChanged(error: unknown): void {
  if (!hasStatus(error, 404) && !hasStatus(error, 409)) throw error;
}
