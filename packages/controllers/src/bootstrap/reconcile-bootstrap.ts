/**
 * RBAC auto-reconciliation of bootstrap objects: restores the rules and the aggregation of roles, and the
 * role and the subjects of bindings, unless the autoupdate annotation turns that off. For APF objects see
 * `reconcile-flow-object.ts`.
 */
import type { Clock } from "@quorate/base";
import {
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  listIn,
  objectIn,
} from "@quorate/object";
import type { ResourceStore } from "@quorate/registry";
import { reconcileFlowObject } from "../flow/reconcile-flow-object.ts";
import { changeObject, createIfAbsent, findObject, hasStatus, serverContext } from "../write-as-server.ts";

const RBAC_AUTOUPDATE = "rbac.authorization.kubernetes.io/autoupdate";

/** Adds the items of `wanted` that the object lacks; false if there are none. */
function addMissing(object: JsonObject | KubernetesObject, wanted: unknown, field: string): boolean {
  const present = listIn(object, field);
  const missing = listIn(wanted, field).filter((item) => !present.some((one) => jsonEqual(one, item)));
  if (missing.length === 0) return false;
  object[field] = [...present, ...missing];
  return true;
}

function addMissingMetadata(object: KubernetesObject, wanted: KubernetesObject): boolean {
  let isChanged = false;
  for (const field of ["labels", "annotations"] as const) {
    for (const [key, value] of Object.entries(wanted.metadata[field] ?? {})) {
      if (object.metadata[field]?.[key] !== undefined) continue;
      object.metadata[field] = { ...object.metadata[field], [key]: value };
      isChanged = true;
    }
  }
  return isChanged;
}

function isProtected({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[RBAC_AUTOUPDATE] === "false";
}

function bindsOtherRole(object: KubernetesObject, wanted: KubernetesObject): boolean {
  return hasField(wanted, "roleRef") && !jsonEqual(object["roleRef"], wanted["roleRef"]);
}

function restoreRules(role: KubernetesObject, wanted: KubernetesObject): boolean {
  if (hasField(wanted, "aggregationRule")) {
    const rule = { ...objectIn(role, "aggregationRule") };
    role["aggregationRule"] = rule;
    return addMissing(rule, wanted["aggregationRule"], "clusterRoleSelectors");
  }
  // The aggregation controller would remove the default rules again.
  const wasAggregated = hasField(role, "aggregationRule");
  delete role["aggregationRule"];
  return addMissing(role, wanted, "rules") || wasAggregated;
}

/** Reconciles `object` in place; false if unchanged. */
function reconcile(object: KubernetesObject, wanted: KubernetesObject): boolean {
  switch (wanted.kind) {
    case "ClusterRole":
    case "Role":
    case "ClusterRoleBinding":
    case "RoleBinding": {
      // Safety: the default subjects, such as all authenticated users, must not gain another role.
      if (isProtected(object) || bindsOtherRole(object, wanted)) return false;
      const isBinding = wanted.kind.endsWith("Binding");
      const isIncomplete = isBinding ? addMissing(object, wanted, "subjects") : restoreRules(object, wanted);
      return addMissingMetadata(object, wanted) || isIncomplete;
    }
    case "FlowSchema":
    case "PriorityLevelConfiguration":
      return reconcileFlowObject(object, wanted);
    default:
      return false;
  }
}

/** Creates a bootstrap object, or restores what the stored one lacks. */
export async function reconcileBootstrap(
  store: ResourceStore,
  clock: Clock,
  wanted: KubernetesObject,
): Promise<void> {
  const { namespace = "", name = "" } = wanted.metadata;
  let found = (await findObject(store, namespace, name, true))?.decode();
  // A roleRef is immutable, so the binding is replaced.
  if (found && bindsOtherRole(found, wanted) && !isProtected(found)) {
    const { uid, resourceVersion } = found.metadata;
    const options = { preconditions: { uid, resourceVersion } };
    try {
      await store.delete(namespace, name, options, serverContext(clock, namespace));
    } catch (error) {
      // Deleted or changed concurrently: the next run checks again.
      if (!hasStatus(error, 404) && !hasStatus(error, 409)) throw error;
    }
    found = undefined;
  }
  const change = (current: KubernetesObject) => reconcile(current, wanted);
  if (!found) await createIfAbsent(store, clock, structuredClone(wanted));
  else if (change(found)) await changeObject(store, clock, { namespace, name, change });
}
