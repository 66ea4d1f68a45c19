/**
 * Rules of admission policies and their bindings. Expressions are compiled as they will run; new ones with the
 * functions of one version before, so that a cluster can go back to it.
 */
import {
  checkDns1035Label,
  checkDns1123Subdomain,
  type FieldError,
  hasField,
  type JsonObject,
  JsonSet,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { Findings, POINTER } from "@quorate/schema";
import { type StatusValidator, validateConditions } from "../../generic/validation.ts";
import { SpecExpressions } from "./expressions.ts";
import { validateMatchConditions, validateMatchResources, validateParamRef } from "./match-resources.ts";
import { validateStaticSuffix } from "./static-suffix.ts";

const MUTATING_OPERATIONS = ["*", "CONNECT", "CREATE", "UPDATE"];
const REASONS = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
const ACTIONS = ["Audit", "Deny", "Warn"];
const ANNOTATIONS_MAX = 20;
const ANNOTATION_BYTES_MAX = 5 * 1024;

/** Findings about a ValidatingAdmissionPolicy; `current` is what an update replaces. */
export function validateValidatingPolicy(policy: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const { spec = {} } = policy;
  validateCommonSpec(spec, current?.spec, findings);
  const expressions = new SpecExpressions(spec, current?.spec, findings);
  const validations = objectsIn(spec, "validations");
  const annotations = objectsIn(spec, "auditAnnotations");
  if (validations.length === 0 && annotations.length === 0) {
    const text = "validations or auditAnnotations must contain at least one item";
    findings.required("spec.validations", text);
    findings.required("spec.auditAnnotations", text);
  }
  validations.forEach((validation, index) => {
    validateValidation(validation, `spec.validations[${index}]`, expressions, findings);
  });
  if (annotations.length > ANNOTATIONS_MAX) {
    const text = `must not have more than ${ANNOTATIONS_MAX} auditAnnotations`;
    findings.invalid("spec.auditAnnotations", annotations, text);
  }
  const keys = new Set<string>();
  annotations.forEach((annotation, index) => {
    const at = `spec.auditAnnotations[${index}]`;
    validateAnnotation(annotation, at, policy.metadata.name ?? "", expressions, findings);
    const key = stringIn(annotation, "key");
    if (keys.has(key)) findings.duplicate(`${at}.key`, key);
    keys.add(key);
  });
  if (current === undefined) validateStaticSuffix(policy, findings);
  return findings.list;
}

/** Findings about a MutatingAdmissionPolicy; `current` is what an update replaces. */
export function validateMutatingPolicy(policy: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const { spec = {} } = policy;
  validateCommonSpec(spec, current?.spec, findings, () =>
    validateMutatingOperations(spec, "matchConstraints", findings),
  );
  const expressions = new SpecExpressions(spec, current?.spec, findings, true);
  const mutations = objectsIn(spec, "mutations");
  if (mutations.length === 0) findings.required("spec.mutations", "mutations must contain at least one item");
  mutations.forEach((mutation, index) => {
    validateMutation(mutation, `spec.mutations[${index}]`, expressions, findings);
  });
  findings.oneOf(spec, "reinvocationPolicy", "spec", ["IfNeeded", "Never"]);
  if (current === undefined) validateStaticSuffix(policy, findings);
  return findings.list;
}

/** Findings about a ValidatingAdmissionPolicyBinding. */
export function validateValidatingBinding(
  binding: KubernetesObject,
  current?: KubernetesObject,
): FieldError[] {
  const { spec = {} } = binding;
  const findings = validateBinding(binding, current);
  const actions = stringsIn(spec, "validationActions");
  const at = "spec.validationActions";
  const seen = new JsonSet();
  actions.forEach((action, index) => {
    if (!ACTIONS.includes(action)) findings.notSupported(`${at}[${index}]`, action, ACTIONS);
    if (!seen.add(action)) findings.duplicate(`${at}[${index}]`, action);
  });
  if (actions.includes("Deny") && actions.includes("Warn")) {
    const why = "repeating the same validation failure information in the API response and headers";
    findings.invalid(at, actions, `must not contain both Deny and Warn (${why} serves no purpose)`);
  }
  if (actions.length === 0) findings.required(at);
  return findings.list;
}

/** Findings about a MutatingAdmissionPolicyBinding. */
export function validateMutatingBinding(binding: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const findings = validateBinding(binding, current);
  validateMutatingOperations(binding.spec ?? {}, "matchResources", findings);
  return findings.list;
}

function validateBinding(binding: KubernetesObject, current: KubernetesObject | undefined): Findings {
  const findings = new Findings();
  const { spec = {} } = binding;
  findings.requiredText(spec, "policyName", "spec", checkDns1123Subdomain);
  validateParamRef(spec, "spec", findings);
  if (hasField(spec, "matchResources")) {
    validateMatchResources(objectIn(spec, "matchResources"), "spec.matchResources", findings);
  }
  if (current === undefined) validateStaticSuffix(binding, findings);
  return findings;
}

/** What both kinds of policy have; `more` is said of a policy that has constraints. */
function validateCommonSpec(
  spec: JsonObject,
  current: JsonObject | undefined,
  findings: Findings,
  more: () => void = () => undefined,
): void {
  findings.oneOf(spec, "failurePolicy", "spec", ["Fail", "Ignore"], { pointer: true });
  if (hasField(spec, "paramKind")) validateParamKind(objectIn(spec, "paramKind"), findings);
  if (hasField(spec, "matchConstraints")) {
    const constraints = objectIn(spec, "matchConstraints");
    validateMatchResources(constraints, "spec.matchConstraints", findings);
    if (objectsIn(constraints, "resourceRules").length === 0) {
      findings.required("spec.matchConstraints.resourceRules");
    }
    more();
  } else findings.required("spec.matchConstraints");
  const isSame = (key: string) => jsonEqual(spec[key] ?? null, current?.[key] ?? null);
  if (current !== undefined && isSame("paramKind") && isSame("matchConditions")) return;
  const stored = new Set(objectsIn(current, "matchConditions").map((one) => stringIn(one, "expression")));
  validateMatchConditions(spec, "spec", findings, { hasParams: hasField(spec, "paramKind"), stored });
}

function validateMutatingOperations(spec: JsonObject, key: string, findings: Findings): void {
  for (const rule of objectsIn(objectIn(spec, key), "resourceRules")) {
    for (const operation of stringsIn(rule, "operations")) {
      if (MUTATING_OPERATIONS.includes(operation)) continue;
      findings.notSupported(`spec.${key}.resourceRules.operations`, operation, MUTATING_OPERATIONS);
    }
  }
}

function validateParamKind(kind: JsonObject, findings: Findings): void {
  const at = "spec.paramKind.apiVersion";
  const apiVersion = stringIn(kind, "apiVersion");
  const parts = apiVersion === "/" ? ["", ""] : apiVersion.split("/");
  if (apiVersion === "") findings.required(at);
  else if (parts.length > 2) {
    findings.invalid(at, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
  } else {
    const [group, version] = parts.length === 1 ? ["", parts[0]!] : (parts as [string, string]);
    const bad = group === "" ? [] : checkDns1123Subdomain(group);
    if (bad.length > 0) findings.invalid(at, group, bad.join(","));
    const badVersion = checkDns1035Label(version);
    if (version === "") findings.invalid(at, apiVersion, "version must be specified");
    else if (badVersion.length > 0) findings.invalid(at, version, badVersion.join(","));
  }
  const name = stringIn(kind, "kind");
  const bad = checkDns1035Label(name.toLowerCase());
  if (name === "") findings.required("spec.paramKind.kind");
  else if (bad.length > 0) {
    const text = `may have mixed case, but should otherwise match: ${bad.join(",")}`;
    findings.invalid("spec.paramKind.kind", name, text);
  }
}

function validateValidation(
  validation: JsonObject,
  at: string,
  expressions: SpecExpressions,
  findings: Findings,
): void {
  const expression = stringIn(validation, "expression");
  if (expression.trim() === "") findings.required(`${at}.expression`, "expression is not specified");
  else expressions.check("condition", `${at}.expression`, expression);
  const blank = "must be non-empty if specified";
  const messageExpression = stringIn(validation, "messageExpression");
  if (messageExpression !== "" && messageExpression.trim() === "") {
    findings.invalid(`${at}.messageExpression`, messageExpression, blank);
  } else if (messageExpression !== "") {
    expressions.check("message", `${at}.messageExpression`, messageExpression);
  }
  const message = stringIn(validation, "message");
  if (message !== "" && message.trim() === "") findings.invalid(`${at}.message`, message, blank);
  else if (/[\n\r]/.test(message.trim())) {
    findings.invalid(`${at}.message`, message, "must not contain line breaks");
  }
  findings.oneOf(validation, "reason", at, REASONS, POINTER);
}

function validateAnnotation(
  annotation: JsonObject,
  at: string,
  name: string,
  expressions: SpecExpressions,
  findings: Findings,
): void {
  const key = stringIn(annotation, "key");
  if (name === "") findings.invalid(`${at}.key`, key, "requires metadata.name be non-empty");
  else findings.qualifiedName(`${at}.key`, `${name}/${key}`);
  const field = `${at}.valueExpression`;
  const text = stringIn(annotation, "valueExpression");
  const expression = text.trim();
  if (expression === "") findings.required(field, "valueExpression is not specified");
  else if (Buffer.byteLength(expression) > ANNOTATION_BYTES_MAX) {
    findings.required(field, `must not exceed ${ANNOTATION_BYTES_MAX} bytes in length`);
  } else expressions.check("annotation", field, text, expression);
}

const PATCHES = { ApplyConfiguration: "applyConfiguration", JSONPatch: "jsonPatch" } as const;

function validateMutation(
  mutation: JsonObject,
  at: string,
  expressions: SpecExpressions,
  findings: Findings,
): void {
  findings.oneOf(mutation, "patchType", at, Object.keys(PATCHES));
  const type = stringIn(mutation, "patchType");
  if (type !== "ApplyConfiguration" && type !== "JSONPatch") return;
  const key = PATCHES[type];
  const other = key === "jsonPatch" ? "applyConfiguration" : "jsonPatch";
  if (hasField(mutation, key)) {
    const text = stringIn(objectIn(mutation, key), "expression");
    const expression = text.trim();
    if (expression === "") findings.required(`${at}.${key}.expression`);
    else expressions.check(key, `${at}.${key}.expression`, text, expression);
  } else findings.required(`${at}.${key}`, `must be specified when patchType is ${type}`);
  if (hasField(mutation, other)) {
    findings.invalid(`${at}.${other}`, `{${other}}`, `must not be specified when patchType is ${type}`);
  }
}

/** Validates the type-checking warnings and conditions of a ValidatingAdmissionPolicy. */
export const validatePolicyStatus: StatusValidator = ({ status }) => {
  const findings = new Findings();
  objectsIn(objectIn(status, "typeChecking"), "expressionWarnings").forEach((warning, index) => {
    const at = `status.typeChecking.expressionWarnings[${index}]`;
    for (const key of ["warning", "fieldRef"]) findings.requiredText(warning, key, at);
  });
  validateConditions(status ?? {}, "status", findings);
  return findings.list;
};
