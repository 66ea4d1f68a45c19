/** Validation of RuntimeClasses. */
import {
  checkDns1123Label,
  type FieldError,
  hasField,
  JsonSet,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { Findings } from "@quorate/schema";
import { validateTolerations } from "../core/pod/validation/scheduling.ts";

export function validateRuntimeClass(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const handler = stringIn(object, "handler");
  if (handler === "") findings.required("handler");
  else findings.text("handler", handler, checkDns1123Label);
  if (hasField(object, "scheduling")) {
    const scheduling = objectIn(object, "scheduling");
    findings.labels(stringMapIn(scheduling, "nodeSelector"), "scheduling.nodeSelector");
    const tolerations = objectsIn(scheduling, "tolerations");
    validateTolerations(scheduling, "scheduling", findings);
    const seen = new JsonSet();
    tolerations.forEach((toleration, index) => {
      if (!seen.add(toleration)) {
        findings.duplicate(`scheduling.tolerations[${index}]`, toleration);
      }
    });
  }
  return findings.list;
}

export function validateRuntimeClassUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  findings.immutable(stringIn(next, "handler"), stringIn(current, "handler"), "handler");
  return findings.list;
}
