/**
 * RBAC auto-reconciliation of bootstrap objects: restores missing rules of roles and missing subjects of
 * bindings, unless the autoupdate annotation turns that off. For APF objects see `reconcile-flow-object.ts`.
 */
import { jsonEqual, type KubernetesObject, listIn } from "@quorate/object";
import { reconcileFlowObject } from "../flow/reconcile-flow-object.ts";

const RBAC_AUTOUPDATE = "rbac.authorization.kubernetes.io/autoupdate";

/** Adds the items of `wanted` that the object lacks; false if there are none. */
function addMissing(object: KubernetesObject, wanted: KubernetesObject, field: string): boolean {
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

/** Reconciles `object` in place; false if unchanged. */
export function reconcileBootstrap(object: KubernetesObject, wanted: KubernetesObject): boolean {
  switch (wanted.kind) {
    case "ClusterRole":
    case "Role":
    case "ClusterRoleBinding":
    case "RoleBinding": {
      if (object.metadata.annotations?.[RBAC_AUTOUPDATE] === "false") return false;
      const field = wanted.kind.endsWith("Binding") ? "subjects" : "rules";
      const isAggregated = wanted["aggregationRule"] !== undefined;
      const isIncomplete = !isAggregated && addMissing(object, wanted, field);
      return addMissingMetadata(object, wanted) || isIncomplete;
    }
    case "FlowSchema":
    case "PriorityLevelConfiguration":
      return reconcileFlowObject(object, wanted);
    default:
      return false;
  }
}
