/**
 * A Job's pod template is immutable, except while the Job is suspended and has no pods: then its scheduling
 * directives and resources may change.
 */
import {
  fieldOf,
  hasField,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
} from "@quorate/object";
import { type FieldErrors, IMMUTABLE } from "@quorate/schema";

const STEERING = ["nodeSelector", "tolerations", "schedulingGates"];
const CONTAINERS = ["containers", "initContainers"];

/** Reports one error if an immutable part of the template has changed. */
export function validateTemplateUpdate(
  next: KubernetesObject,
  current: KubernetesObject,
  errors: FieldErrors,
): void {
  const template = objectIn(next.spec, "template");
  const old = objectIn(current.spec, "template");
  if (!mayChange(current)) {
    if (!jsonEqual(template, old)) errors.invalid("spec.template", template, IMMUTABLE);
    return;
  }
  const podSpec = objectIn(template, "spec");
  const oldSpec = objectIn(old, "spec");
  if (jsonEqual(withOldParts(podSpec, oldSpec), oldSpec)) return;
  errors.invalid("spec.template.spec", podSpec, IMMUTABLE);
}

/** Whether the Job is suspended, and either never started or has no pods left. */
function mayChange({ spec, status }: KubernetesObject): boolean {
  if (!isTrueIn(spec, "suspend") || numberIn(status, "active") > 0) return false;
  if (!hasField(status, "startTime")) return true;
  return objectsIn(status, "conditions").some(
    ({ type, status: state }) => type === "Suspended" && state === "True",
  );
}

/** The pod with all mutable parts reset to their old values. */
function withOldParts(podSpec: JsonObject, old: JsonObject): JsonObject {
  const changed = { ...podSpec };
  for (const key of STEERING) setOrDelete(changed, key, fieldOf(old, key));
  if (hasField(podSpec, "affinity") || hasField(old, "affinity")) {
    setOrDelete(changed, "affinity", affinityOf(podSpec, old));
  }
  for (const key of CONTAINERS) {
    const before = objectsIn(old, key);
    const now = objectsIn(podSpec, key);
    if (now.length === 0 || now.length !== before.length) continue;
    changed[key] = now.map((container, index) => {
      const { name, resources } = before[index]!;
      if (container.name !== name) return container;
      const kept = { ...container };
      setOrDelete(kept, "resources", resources);
      return kept;
    });
  }
  return changed;
}

/** Only nodeAffinity may change; an affinity with nothing else may be added or removed as a whole. */
function affinityOf(podSpec: JsonObject, old: JsonObject): JsonObject | undefined {
  const { nodeAffinity: _, ...rest } = objectIn(podSpec, "affinity");
  const before = fieldOf(objectIn(old, "affinity"), "nodeAffinity");
  if (before !== undefined) return { ...rest, nodeAffinity: before };
  return Object.keys(rest).length > 0 || hasField(old, "affinity") ? rest : undefined;
}

function setOrDelete(target: JsonObject, key: string, value: JsonObject[string] | undefined): void {
  if (value === undefined) delete target[key];
  else target[key] = value;
}
