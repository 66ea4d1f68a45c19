/** Rules of roles and bindings. */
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
import { Findings } from "@quorate/schema";
import { validateLabelSelector } from "../generic/validation.ts";

const GROUP = "rbac.authorization.k8s.io";

function validateRules(object: KubernetesObject, namespaced: boolean, findings: Findings): void {
  objectsIn(object, "rules").forEach((rule, index) => {
    const at = `rules[${index}]`;
    const urls = stringsIn(rule, "nonResourceURLs");
    const groups = stringsIn(rule, "apiGroups");
    const resources = stringsIn(rule, "resources");
    if (urls.length > 0) {
      if (namespaced) {
        findings.invalid(`${at}.nonResourceURLs`, urls, "namespaced rules cannot apply to non-resource URLs");
      }
      if (groups.length + resources.length + stringsIn(rule, "resourceNames").length > 0) {
        const text = "rules cannot apply to both regular resources and non-resource URLs";
        findings.invalid(`${at}.nonResourceURLs`, urls, text);
      }
      return;
    }
    if (groups.length === 0) {
      findings.required(`${at}.apiGroups`, "resource rules must supply at least one api group");
    }
    if (resources.length === 0) {
      findings.required(`${at}.resources`, "resource rules must supply at least one resource");
    }
  });
  // Compat: what the reference checks by declaration comes behind what it checks by code.
  objectsIn(object, "rules").forEach((rule, index) => {
    if (stringsIn(rule, "verbs").length === 0) findings.required(`rules[${index}].verbs`);
  });
}

export function validateRole(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  validateRules(object, true, findings);
  return findings.list;
}

export function validateClusterRole(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  validateRules(object, false, findings);
  const selectors = objectsIn(objectIn(object, "aggregationRule"), "clusterRoleSelectors");
  if (hasField(object, "aggregationRule") && selectors.length === 0) {
    const text = "at least one clusterRoleSelector required if aggregationRule is non-nil";
    findings.required("aggregationRule.clusterRoleSelectors", text);
  }
  selectors.forEach((selector, index) => {
    const at = `aggregationRule.clusterRoleSelectors[${index}]`;
    const before = findings.list.length;
    validateLabelSelector(selector, at, findings);
    if (findings.list.length > before) findings.invalid(at, selector, "invalid label selector.");
  });
  return findings.list;
}

function validateBinding(
  object: KubernetesObject,
  kinds: readonly string[],
  namespaced: boolean,
): FieldError[] {
  const findings = new Findings();
  const role = objectIn(object, "roleRef");
  const group = stringIn(role, "apiGroup");
  if (group !== GROUP) findings.notSupported("roleRef.apiGroup", group, [GROUP]);
  if (!kinds.includes(stringIn(role, "kind"))) {
    findings.notSupported("roleRef.kind", stringIn(role, "kind"), kinds);
  }
  const name = stringIn(role, "name");
  if (name === "") findings.required("roleRef.name");
  else findings.text("roleRef.name", name, checkPathSegment);
  objectsIn(object, "subjects").forEach((subject, index) => {
    validateSubject(subject, namespaced, `subjects[${index}]`, findings);
  });
  return findings.list;
}

function validateSubject(subject: JsonObject, namespaced: boolean, field: string, findings: Findings): void {
  const name = stringIn(subject, "name");
  const group = stringIn(subject, "apiGroup");
  const kind = stringIn(subject, "kind");
  if (name === "") findings.required(`${field}.name`);
  if (kind === "ServiceAccount") {
    if (name !== "") findings.text(`${field}.name`, name, checkDns1123Subdomain);
    if (group !== "") findings.notSupported(`${field}.apiGroup`, group, [""]);
    if (!namespaced && stringIn(subject, "namespace") === "") findings.required(`${field}.namespace`);
  } else if (kind === "User" || kind === "Group") {
    if (group !== GROUP) findings.notSupported(`${field}.apiGroup`, group, [GROUP]);
  } else findings.notSupported(`${field}.kind`, kind, ["ServiceAccount", "User", "Group"]);
}

export function validateRoleBinding(object: KubernetesObject): FieldError[] {
  return validateBinding(object, ["Role", "ClusterRole"], true);
}

export function validateClusterRoleBinding(object: KubernetesObject): FieldError[] {
  return validateBinding(object, ["ClusterRole"], false);
}

/** A binding's role is fixed: who may grant it was checked when it was made. */
export function withImmutableRole(
  validate: (object: KubernetesObject) => FieldError[],
): (next: KubernetesObject, current: KubernetesObject) => FieldError[] {
  return (next, current) => {
    const findings = new Findings();
    const role = fieldOf(next, "roleRef");
    if (!jsonEqual(role, fieldOf(current, "roleRef"))) {
      findings.invalid("roleRef", role ?? null, "cannot change roleRef");
    }
    return [...validate(next), ...findings.list];
  };
}
