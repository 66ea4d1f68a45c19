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
import { Findings } from "@quorate/schema";

const PRIORITY_MAX = 1_000_000_000;
const SYSTEM_CLASSES: Readonly<Record<string, number>> = lookupTable({
  "system-cluster-critical": 2_000_000_000,
  "system-node-critical": 2_000_001_000,
});

export function validatePriorityClass(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const { name = "" } = object.metadata;
  const value = numberIn(object, "value");
  if (name.startsWith("system-")) {
    if (SYSTEM_CLASSES[name] !== value) {
      const why = SYSTEM_CLASSES[name] === undefined ? `${name} is not a known system priority class` : "";
      const text = "priority class names with 'system-' prefix are reserved for system use only. error: ";
      findings.forbidden(
        "metadata.name",
        text + (why || `value of ${name} PriorityClass must be ${SYSTEM_CLASSES[name]}`),
      );
    }
  } else if (value > PRIORITY_MAX) {
    findings.forbidden("value", `maximum allowed value of a user defined priority is ${PRIORITY_MAX}`);
  }
  const policy = stringIn(object, "preemptionPolicy");
  if (policy === "" && hasField(object, "preemptionPolicy")) findings.required("preemptionPolicy");
  if (policy !== "" && policy !== "PreemptLowerPriority" && policy !== "Never") {
    findings.notSupported("preemptionPolicy", policy, ["PreemptLowerPriority", "Never"]);
  }
  return findings.list;
}

export function validatePriorityClassUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  if (numberIn(next, "value") !== numberIn(current, "value")) {
    findings.forbidden("value", "may not be changed in an update.");
  }
  findings.immutable(
    fieldOf(next, "preemptionPolicy"),
    fieldOf(current, "preemptionPolicy"),
    "preemptionPolicy",
  );
  return findings.list;
}
