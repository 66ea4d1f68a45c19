/** Validation of Nodes. */

import {
  checkCidr,
  checkLabelValue,
  checkQualifiedName,
  type FieldError,
  type JsonObject,
  JsonSet,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  parseCidr,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { validateAmount } from "../pod/validation/resources.ts";

/** At most one CIDR of each IP family. */
function validateFamilies(cidrs: readonly string[], errors: FieldErrors): void {
  if (cidrs.length < 2) return;
  const families = new Set(cidrs.map((cidr) => parseCidr(cidr)?.bytes.length));
  if (cidrs.length === 2 && families.size === 2) return;
  errors.invalid("spec.podCIDRs", cidrs, "may specify no more than one CIDR for each IP family");
}

export function validateNode(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const seen = new Set<string>();
  objectsIn(object.spec, "taints").forEach((taint, index) => {
    // Compat: kube-apiserver looks for taints in the metadata, where they once were.
    const at = `metadata.taints[${index}]`;
    const key = stringIn(taint, "key");
    const effect = stringIn(taint, "effect");
    errors.string(`${at}.key`, key, checkQualifiedName);
    const bad = checkLabelValue(stringIn(taint, "value"));
    if (bad.length > 0) errors.invalid(`${at}.value`, stringIn(taint, "value"), bad.join(";"));
    errors.oneOf(taint, "effect", at, ["NoSchedule", "PreferNoSchedule", "NoExecute"]);
    if (seen.has(`${key}:${effect}`))
      errors.duplicate(at, taint, "taints must be unique by key and effect pair");
    seen.add(`${key}:${effect}`);
  });
  stringsIn(object.spec, "podCIDRs").forEach((cidr, index) => {
    errors.string(`spec.podCIDRs[${index}]`, cidr, checkCidr);
  });
  validateFamilies(stringsIn(object.spec, "podCIDRs"), errors);
  validateNodeStatus(object.status ?? {}, errors);
  return errors.list;
}

const FEATURE = /^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/;
const FEATURE_RULE =
  "must start with an UpperCamelCase segment, with subsequent segments separated by '/' " +
  "(e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";

/** Declared features are unique and sorted. */
function validateDeclaredFeatures(features: readonly string[], errors: FieldErrors): void {
  features.forEach((name, index) => {
    const at = `status.declaredFeatures[${index}]`;
    const before = index === 0 ? undefined : features[index - 1]!;
    if (name === before) errors.duplicate(at, name);
    else if (before !== undefined && before > name) {
      errors.invalid(at, name, "list must be sorted alphabetically");
    }
    if (!FEATURE.test(name)) errors.invalid(at, name, `invalid feature name "${name}": ${FEATURE_RULE}`);
  });
}

function validateNodeStatus(status: JsonObject, errors: FieldErrors): void {
  for (const part of ["capacity", "allocatable"]) {
    for (const [name, value] of Object.entries(objectIn(status, part))) {
      validateAmount(name, value, `status.${part}.${name}`, errors);
    }
  }
  validateDeclaredFeatures(stringsIn(status, "declaredFeatures"), errors);
  const seen = new JsonSet();
  objectsIn(status, "addresses").forEach((address, index) => {
    if (!seen.add(address)) errors.duplicate(`status.addresses[${index}]`, address);
  });
}

export function validateNodeUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const before = stringsIn(current.spec, "podCIDRs");
  if (before.length > 0 && !jsonEqual(before, stringsIn(next.spec, "podCIDRs"))) {
    const text = 'node updates may not change podCIDR except from "" to valid';
    errors.forbidden("spec.podCIDRs", text);
  }
  if (stringIn(next.spec, "externalID") !== stringIn(current.spec, "externalID")) {
    errors.forbidden("spec.externalID", "may not be updated");
  }
  const provider = stringIn(current.spec, "providerID");
  if (provider !== "" && stringIn(next.spec, "providerID") !== provider) {
    const isCleared = stringIn(next.spec, "providerID") === "";
    const text = `field cannot be ${isCleared ? "cleared" : "modified"} once set`;
    errors.invalid("spec.providerID", null, text);
  }
  return [...validateNode(next), ...errors.list];
}
