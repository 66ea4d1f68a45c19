/**
 * Reconciles the APF bootstrap configuration by kube-apiserver's rules: mandatory objects are always
 * restored; suggested ones are updated unless their autoupdate annotation, or a change by a user, hands them
 * to the administrator.
 */
import { parseBool } from "@quorate/base";
import { type JsonObject, jsonEqual, type KubernetesObject, objectIn } from "@quorate/object";

const AUTOUPDATE = "apf.kubernetes.io/autoupdate-spec";
const MANDATORY: ReadonlySet<string> = new Set(["exempt", "catch-all"]);

/** The value of the autoupdate annotation; undefined if it is not set. */
export function autoUpdates({ metadata }: KubernetesObject): boolean | undefined {
  return parseBool(metadata.annotations?.[AUTOUPDATE] ?? "");
}

/** The administrator always controls the seats of the exempt level. */
function wantedSpec(object: KubernetesObject, wanted: KubernetesObject): JsonObject {
  const spec = wanted.spec as JsonObject;
  const isExemptLevel = wanted.kind === "PriorityLevelConfiguration" && wanted.metadata.name === "exempt";
  const kept = isExemptLevel && objectIn(object.spec, "exempt");
  return kept ? { ...spec, exempt: kept } : spec;
}

/** Reconciles `object` in place; false if unchanged. */
export function reconcileFlowObject(object: KubernetesObject, wanted: KubernetesObject): boolean {
  const { metadata } = object;
  const annotated = autoUpdates(object);
  const isMandatory = MANDATORY.has(metadata.name ?? "");
  // An object without the annotation that was never modified is auto-updated.
  const shouldUpdate = isMandatory || (annotated ?? metadata.generation === 1);
  const spec = wantedSpec(object, wanted);
  const isChanged = shouldUpdate && !jsonEqual(object.spec as JsonObject, spec);
  if (isChanged) object.spec = structuredClone(spec);
  if (annotated === shouldUpdate) return isChanged;
  metadata.annotations = { ...metadata.annotations, [AUTOUPDATE]: String(shouldUpdate) };
  return true;
}
