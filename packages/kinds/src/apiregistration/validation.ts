/** Validation of APIServices. */
import {
  checkDns1035Label,
  checkPortNumber,
  type FieldError,
  hasField,
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { StatusValidator } from "../generic/validation.ts";

export function validateApiService(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  const group = stringIn(spec, "group");
  const version = stringIn(spec, "version");
  const { name = "" } = object.metadata;
  if (name !== `${version}.${group}`) {
    const text = `must be \`spec.version+"."+spec.group\`: "${version}.${group}"`;
    errors.invalid("metadata.name", name, text);
  }
  if (group === "" && version !== "v1") {
    errors.required("spec.group", "only v1 may have an empty group and it better be legacy kube");
  } else if (group !== "") errors.subdomain("spec.group", group);
  errors.string("spec.version", version, checkDns1035Label);
  const priority = numberIn(spec, "groupPriorityMinimum");
  if (priority <= 0 || priority > 20_000) {
    errors.invalid("spec.groupPriorityMinimum", priority, "must be positive and less than 20000");
  }
  const own = numberIn(spec, "versionPriority");
  if (own <= 0 || own > 1000) {
    errors.invalid("spec.versionPriority", own, "must be positive and less than 1000");
  }
  validateApiServiceTarget(spec, errors);
  return errors.list;
}

function validateApiServiceTarget(spec: JsonObject, errors: FieldErrors): void {
  const bundle = stringIn(spec, "caBundle");
  const insecure = isTrueIn(spec, "insecureSkipTLSVerify");
  if (!hasField(spec, "service")) {
    if (bundle !== "") {
      const size = `${Buffer.byteLength(bundle, "base64")} bytes`;
      errors.invalid("spec.caBundle", size, "local APIServices may not have a caBundle");
    }
    if (insecure) {
      const text = "local APIServices may not have insecureSkipTLSVerify";
      errors.invalid("spec.insecureSkipTLSVerify", true, text);
    }
    return;
  }
  const service = objectIn(spec, "service");
  errors.requiredString(service, "namespace", "spec.service");
  errors.requiredString(service, "name", "spec.service");
  const bad = checkPortNumber(hasField(service, "port") ? numberIn(service, "port") : 443);
  if (bad.length > 0) {
    errors.invalid("spec.service.port", numberIn(service, "port"), `port is not valid: ${bad.join(", ")}`);
  }
  if (insecure && bundle !== "") {
    errors.invalid("spec.insecureSkipTLSVerify", true, "may not be true if caBundle is present");
  }
}

/** The status of each condition is True, False or Unknown. */
export const validateApiServiceStatus: StatusValidator = ({ status }) => {
  const errors = new FieldErrors();
  objectsIn(status, "conditions").forEach((condition, index) => {
    const value = stringIn(condition, "status");
    const known = ["True", "False", "Unknown"];
    if (!known.includes(value)) errors.notSupported(`status.conditions[${index}].status`, value, known);
  });
  return errors.list;
};
