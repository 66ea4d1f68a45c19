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
import { FieldErrors } from "@quorate/schema";
import { validateTolerations } from "../core/pod/validation/tolerations.ts";

export function validateRuntimeClass(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const handler = stringIn(object, "handler");
  if (handler === "") errors.required("handler");
  else errors.string("handler", handler, checkDns1123Label);
  if (hasField(object, "scheduling")) {
    const scheduling = objectIn(object, "scheduling");
    errors.labels(stringMapIn(scheduling, "nodeSelector"), "scheduling.nodeSelector");
    const tolerations = objectsIn(scheduling, "tolerations");
    validateTolerations(tolerations, "scheduling.tolerations", errors);
    const seen = new JsonSet();
    tolerations.forEach((toleration, index) => {
      if (!seen.add(toleration)) {
        errors.duplicate(`scheduling.tolerations[${index}]`, toleration);
      }
    });
  }
  return errors.list;
}

export function validateRuntimeClassUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(stringIn(next, "handler"), stringIn(current, "handler"), "handler");
  return errors.list;
}
