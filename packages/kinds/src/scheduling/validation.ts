/** Validation of PriorityClasses. */
import { lookupTable } from "@quorate/base";
import {
  type FieldError,
  fieldOf,
  hasField,
  type KubernetesObject,
  numberIn,
  stringIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";

const PRIORITY_MAX = 1_000_000_000;
const SYSTEM_CLASSES: Readonly<Record<string, number>> = lookupTable({
  "system-cluster-critical": 2_000_000_000,
  "system-node-critical": 2_000_001_000,
});

export function validatePriorityClass(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const { name = "" } = object.metadata;
  const value = numberIn(object, "value");
  if (name.startsWith("system-")) {
    if (SYSTEM_CLASSES[name] !== value) {
      const why = SYSTEM_CLASSES[name] === undefined ? `${name} is not a known system priority class` : "";
      const text = "priority class names with 'system-' prefix are reserved for system use only. error: ";
      errors.forbidden(
        "metadata.name",
        text + (why || `value of ${name} PriorityClass must be ${SYSTEM_CLASSES[name]}`),
      );
    }
  } else if (value > PRIORITY_MAX) {
    errors.forbidden("value", `maximum allowed value of a user defined priority is ${PRIORITY_MAX}`);
  }
  const policy = stringIn(object, "preemptionPolicy");
  if (policy === "" && hasField(object, "preemptionPolicy")) errors.required("preemptionPolicy");
  if (policy !== "" && policy !== "PreemptLowerPriority" && policy !== "Never") {
    errors.notSupported("preemptionPolicy", policy, ["PreemptLowerPriority", "Never"]);
  }
  return errors.list;
}

export function validatePriorityClassUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  if (numberIn(next, "value") !== numberIn(current, "value")) {
    errors.forbidden("value", "may not be changed in an update.");
  }
  errors.immutable(
    fieldOf(next, "preemptionPolicy"),
    fieldOf(current, "preemptionPolicy"),
    "preemptionPolicy",
  );
  return errors.list;
}
