/** Validation of in-place pod resize: only CPU and memory of long-running containers may change. */
import {
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  Quantity,
  stringIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { qosClassOf } from "../qos.ts";
import { validatePodSpec } from "./pod.ts";

const MIRROR = "kubernetes.io/config.mirror";
const ONLY = "only cpu and memory resources are mutable";
const PARTS = ["requests", "limits"] as const;

/** Field errors of a write of `resize`. */
export function validateResize(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const reject = (what: string) => {
    errors.forbidden("", `${what} pods cannot be resized`);
    return errors.list;
  };
  if (current.metadata.annotations?.[MIRROR] !== undefined) return reject("static");
  if (stringIn(objectIn(current.spec, "os"), "name") === "windows") return reject("windows");
  validatePodSpec(next.spec ?? {}, "spec", errors, true);
  const before = stringIn(current.status, "qosClass") || qosClassOf(current.spec ?? {});
  if (qosClassOf(next.spec ?? {}) !== before) {
    errors.invalid("spec", before, "Pod QOS Class may not change as a result of resizing");
  }
  const running = objectsIn(current.status, "containerStatuses").find((item) =>
    hasField(objectIn(item, "state"), "running"),
  );
  if (running !== undefined && !hasField(running, "resources")) {
    errors.forbidden("spec", "Pod running on node without support for resize");
  }
  validateInitContainers(next, current, errors);
  objectsIn(current.spec, "containers").forEach((old, index) => {
    const container = objectsIn(next.spec, "containers")[index] ?? {};
    validateRemoved(container, old, `spec.containers[${index}].resources`, errors);
    if (!isSameButSize(container, old)) errors.forbidden("spec", ONLY);
  });
  return errors.list;
}

/** Only sidecars (restartable init containers) can be resized. */
function validateInitContainers(
  next: KubernetesObject,
  current: KubernetesObject,
  errors: FieldErrors,
): void {
  objectsIn(current.spec, "initContainers").forEach((old, index) => {
    const container = objectsIn(next.spec, "initContainers")[index] ?? {};
    const at = `spec.initContainers[${index}]`;
    if (stringIn(container, "restartPolicy") !== "Always") {
      if (!jsonEqual(container, old)) {
        errors.forbidden("spec", "resources for non-sidecar init containers are immutable");
      }
      return;
    }
    validateRemoved(container, old, `${at}.resources`, errors);
    if (!isSameButSize(container, old)) {
      errors.forbidden(at, "only cpu and memory resources for init or sidecar containers are mutable");
    }
  });
}

function validateRemoved(container: JsonObject, old: JsonObject, field: string, errors: FieldErrors): void {
  for (const part of PARTS) {
    const now = objectIn(objectIn(container, "resources"), part);
    const before = objectIn(objectIn(old, "resources"), part);
    const isRemoved = Object.keys(before).some((name) => !hasField(now, name));
    if (isRemoved) errors.forbidden(`${field}.${part}`, `resource ${part} cannot be removed`);
  }
}

/** Whether two differ in CPU and memory alone. */
function isSameButSize(container: JsonObject, old: JsonObject): boolean {
  const { resources: _now, ...rest } = container;
  const { resources: _before, ...others } = old;
  if (!jsonEqual(rest, others)) return false;
  const [now, before] = [objectIn(container, "resources"), objectIn(old, "resources")];
  if (!jsonEqual(fieldOf(now, "claims") ?? null, fieldOf(before, "claims") ?? null)) return false;
  return PARTS.every((part) => isSameBeside(objectIn(now, part), objectIn(before, part)));
}

function isSameBeside(now: JsonObject, before: JsonObject): boolean {
  const names = new Set([...Object.keys(now), ...Object.keys(before)]);
  for (const name of names) {
    if (name === "cpu" || name === "memory") continue;
    const [a, b] = [now[name], before[name]];
    if (a === undefined || b === undefined) return false;
    if (Quantity.parse(a as string).compare(Quantity.parse(b as string)) !== 0) return false;
  }
  return true;
}
