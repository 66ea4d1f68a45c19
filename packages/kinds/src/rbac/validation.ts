/** Validation of RBAC roles and bindings. */
import {
  checkDns1123Subdomain,
  checkPathSegment,
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { validateLabelSelector } from "../generic/validation.ts";

const GROUP = "rbac.authorization.k8s.io";

function validateRules(object: KubernetesObject, namespaced: boolean, errors: FieldErrors): void {
  objectsIn(object, "rules").forEach((rule, index) => {
    const at = `rules[${index}]`;
    const urls = stringsIn(rule, "nonResourceURLs");
    const groups = stringsIn(rule, "apiGroups");
    const resources = stringsIn(rule, "resources");
    if (urls.length > 0) {
      if (namespaced) {
        errors.invalid(`${at}.nonResourceURLs`, urls, "namespaced rules cannot apply to non-resource URLs");
      }
      if (groups.length + resources.length + stringsIn(rule, "resourceNames").length > 0) {
        const text = "rules cannot apply to both regular resources and non-resource URLs";
        errors.invalid(`${at}.nonResourceURLs`, urls, text);
      }
      return;
    }
    if (groups.length === 0) {
      errors.required(`${at}.apiGroups`, "resource rules must supply at least one api group");
    }
    if (resources.length === 0) {
      errors.required(`${at}.resources`, "resource rules must supply at least one resource");
    }
  });
  // Compat: kube-apiserver reports errors of declarative validation after the hand-written ones.
  objectsIn(object, "rules").forEach((rule, index) => {
    if (stringsIn(rule, "verbs").length === 0) errors.required(`rules[${index}].verbs`);
  });
}

export function validateRole(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateRules(object, true, errors);
  return errors.list;
}

export function validateClusterRole(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateRules(object, false, errors);
  const selectors = objectsIn(objectIn(object, "aggregationRule"), "clusterRoleSelectors");
  if (hasField(object, "aggregationRule") && selectors.length === 0) {
    const text = "at least one clusterRoleSelector required if aggregationRule is non-nil";
    errors.required("aggregationRule.clusterRoleSelectors", text);
  }
  selectors.forEach((selector, index) => {
    const at = `aggregationRule.clusterRoleSelectors[${index}]`;
    const before = errors.list.length;
    validateLabelSelector(selector, at, errors);
    if (errors.list.length > before) errors.invalid(at, selector, "invalid label selector.");
  });
  return errors.list;
}

function validateBinding(
  object: KubernetesObject,
  kinds: readonly string[],
  namespaced: boolean,
): FieldError[] {
  const errors = new FieldErrors();
  const role = objectIn(object, "roleRef");
  const group = stringIn(role, "apiGroup");
  if (group !== GROUP) errors.notSupported("roleRef.apiGroup", group, [GROUP]);
  if (!kinds.includes(stringIn(role, "kind"))) {
    errors.notSupported("roleRef.kind", stringIn(role, "kind"), kinds);
  }
  const name = stringIn(role, "name");
  if (name === "") errors.required("roleRef.name");
  else errors.string("roleRef.name", name, checkPathSegment);
  objectsIn(object, "subjects").forEach((subject, index) => {
    validateSubject(subject, namespaced, `subjects[${index}]`, errors);
  });
  return errors.list;
}

function validateSubject(subject: JsonObject, namespaced: boolean, field: string, errors: FieldErrors): void {
  const name = stringIn(subject, "name");
  const group = stringIn(subject, "apiGroup");
  const kind = stringIn(subject, "kind");
  if (name === "") errors.required(`${field}.name`);
  if (kind === "ServiceAccount") {
    if (name !== "") errors.string(`${field}.name`, name, checkDns1123Subdomain);
    if (group !== "") errors.notSupported(`${field}.apiGroup`, group, [""]);
    if (!namespaced && stringIn(subject, "namespace") === "") errors.required(`${field}.namespace`);
  } else if (kind === "User" || kind === "Group") {
    if (group !== GROUP) errors.notSupported(`${field}.apiGroup`, group, [GROUP]);
  } else errors.notSupported(`${field}.kind`, kind, ["ServiceAccount", "User", "Group"]);
}

export function validateRoleBinding(object: KubernetesObject): FieldError[] {
  return validateBinding(object, ["Role", "ClusterRole"], true);
}

export function validateClusterRoleBinding(object: KubernetesObject): FieldError[] {
  return validateBinding(object, ["ClusterRole"], false);
}

/** roleRef is immutable: the right to grant the role was checked on create. */
export function withImmutableRole(
  validate: (object: KubernetesObject) => FieldError[],
): (next: KubernetesObject, current: KubernetesObject) => FieldError[] {
  return (next, current) => {
    const errors = new FieldErrors();
    const role = fieldOf(next, "roleRef");
    if (!jsonEqual(role, fieldOf(current, "roleRef"))) {
      errors.invalid("roleRef", role ?? null, "cannot change roleRef");
    }
    return [...validate(next), ...errors.list];
  };
}
