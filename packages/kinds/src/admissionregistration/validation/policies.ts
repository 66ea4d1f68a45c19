/**
 * Validation of admission policies and their bindings. Expressions are compiled as they will run; new ones
 * with the CEL library of the previous minor version, so that a cluster can be rolled back.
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
import { FieldErrors, POINTER } from "@quorate/schema";
import { type StatusValidator, validateConditions } from "../../generic/validation.ts";
import { SpecExpressions } from "./expressions.ts";
import { validateMatchConditions, validateMatchResources, validateParamRef } from "./match-resources.ts";
import { validateStaticSuffix } from "./static-suffix.ts";

const MUTATING_OPERATIONS = ["*", "CONNECT", "CREATE", "UPDATE"];
const REASONS = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
const ACTIONS = ["Audit", "Deny", "Warn"];
const ANNOTATIONS_MAX = 20;
const ANNOTATION_BYTES_MAX = 5 * 1024;

/** Field errors of a ValidatingAdmissionPolicy; `current` is what an update replaces. */
export function validateValidatingPolicy(policy: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const { spec = {} } = policy;
  validateCommonSpec(spec, current?.spec, errors);
  const expressions = new SpecExpressions(spec, current?.spec, errors);
  const validations = objectsIn(spec, "validations");
  const annotations = objectsIn(spec, "auditAnnotations");
  if (validations.length === 0 && annotations.length === 0) {
    const text = "validations or auditAnnotations must contain at least one item";
    errors.required("spec.validations", text);
    errors.required("spec.auditAnnotations", text);
  }
  validations.forEach((validation, index) => {
    validateValidation(validation, `spec.validations[${index}]`, expressions, errors);
  });
  if (annotations.length > ANNOTATIONS_MAX) {
    const text = `must not have more than ${ANNOTATIONS_MAX} auditAnnotations`;
    errors.invalid("spec.auditAnnotations", annotations, text);
  }
  const keys = new Set<string>();
  annotations.forEach((annotation, index) => {
    const at = `spec.auditAnnotations[${index}]`;
    validateAnnotation(annotation, at, policy.metadata.name ?? "", expressions, errors);
    const key = stringIn(annotation, "key");
    if (keys.has(key)) errors.duplicate(`${at}.key`, key);
    keys.add(key);
  });
  if (current === undefined) validateStaticSuffix(policy, errors);
  return errors.list;
}

/** Field errors of a MutatingAdmissionPolicy; `current` is what an update replaces. */
export function validateMutatingPolicy(policy: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const { spec = {} } = policy;
  validateCommonSpec(spec, current?.spec, errors, () =>
    validateMutatingOperations(spec, "matchConstraints", errors),
  );
  const expressions = new SpecExpressions(spec, current?.spec, errors, true);
  const mutations = objectsIn(spec, "mutations");
  if (mutations.length === 0) errors.required("spec.mutations", "mutations must contain at least one item");
  mutations.forEach((mutation, index) => {
    validateMutation(mutation, `spec.mutations[${index}]`, expressions, errors);
  });
  errors.oneOf(spec, "reinvocationPolicy", "spec", ["IfNeeded", "Never"]);
  if (current === undefined) validateStaticSuffix(policy, errors);
  return errors.list;
}

/** Field errors of a ValidatingAdmissionPolicyBinding. */
export function validateValidatingBinding(
  binding: KubernetesObject,
  current?: KubernetesObject,
): FieldError[] {
  const { spec = {} } = binding;
  const errors = validateBinding(binding, current);
  const actions = stringsIn(spec, "validationActions");
  const at = "spec.validationActions";
  const seen = new JsonSet();
  actions.forEach((action, index) => {
    if (!ACTIONS.includes(action)) errors.notSupported(`${at}[${index}]`, action, ACTIONS);
    if (!seen.add(action)) errors.duplicate(`${at}[${index}]`, action);
  });
  if (actions.includes("Deny") && actions.includes("Warn")) {
    const why = "repeating the same validation failure information in the API response and headers";
    errors.invalid(at, actions, `must not contain both Deny and Warn (${why} serves no purpose)`);
  }
  if (actions.length === 0) errors.required(at);
  return errors.list;
}

/** Field errors of a MutatingAdmissionPolicyBinding. */
export function validateMutatingBinding(binding: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const errors = validateBinding(binding, current);
  validateMutatingOperations(binding.spec ?? {}, "matchResources", errors);
  return errors.list;
}

function validateBinding(binding: KubernetesObject, current: KubernetesObject | undefined): FieldErrors {
  const errors = new FieldErrors();
  const { spec = {} } = binding;
  errors.requiredString(spec, "policyName", "spec", checkDns1123Subdomain);
  validateParamRef(spec, "spec", errors);
  if (hasField(spec, "matchResources")) {
    validateMatchResources(objectIn(spec, "matchResources"), "spec.matchResources", errors);
  }
  if (current === undefined) validateStaticSuffix(binding, errors);
  return errors;
}

/** What both kinds of policy have; `more` adds checks for a policy that has constraints. */
function validateCommonSpec(
  spec: JsonObject,
  current: JsonObject | undefined,
  errors: FieldErrors,
  more: () => void = () => undefined,
): void {
  errors.oneOf(spec, "failurePolicy", "spec", ["Fail", "Ignore"], { pointer: true });
  if (hasField(spec, "paramKind")) validateParamKind(objectIn(spec, "paramKind"), errors);
  if (hasField(spec, "matchConstraints")) {
    const constraints = objectIn(spec, "matchConstraints");
    validateMatchResources(constraints, "spec.matchConstraints", errors);
    if (objectsIn(constraints, "resourceRules").length === 0) {
      errors.required("spec.matchConstraints.resourceRules");
    }
    more();
  } else errors.required("spec.matchConstraints");
  const isSame = (key: string) => jsonEqual(spec[key] ?? null, current?.[key] ?? null);
  if (current !== undefined && isSame("paramKind") && isSame("matchConditions")) return;
  const stored = new Set(objectsIn(current, "matchConditions").map((one) => stringIn(one, "expression")));
  validateMatchConditions(spec, "spec", errors, { hasParams: hasField(spec, "paramKind"), stored });
}

function validateMutatingOperations(spec: JsonObject, key: string, errors: FieldErrors): void {
  for (const rule of objectsIn(objectIn(spec, key), "resourceRules")) {
    for (const operation of stringsIn(rule, "operations")) {
      if (MUTATING_OPERATIONS.includes(operation)) continue;
      errors.notSupported(`spec.${key}.resourceRules.operations`, operation, MUTATING_OPERATIONS);
    }
  }
}

function validateParamKind(kind: JsonObject, errors: FieldErrors): void {
  const at = "spec.paramKind.apiVersion";
  const apiVersion = stringIn(kind, "apiVersion");
  const parts = apiVersion === "/" ? ["", ""] : apiVersion.split("/");
  if (apiVersion === "") errors.required(at);
  else if (parts.length > 2) {
    errors.invalid(at, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
  } else {
    const [group, version] = parts.length === 1 ? ["", parts[0]!] : (parts as [string, string]);
    const bad = group === "" ? [] : checkDns1123Subdomain(group);
    if (bad.length > 0) errors.invalid(at, group, bad.join(","));
    const badVersion = checkDns1035Label(version);
    if (version === "") errors.invalid(at, apiVersion, "version must be specified");
    else if (badVersion.length > 0) errors.invalid(at, version, badVersion.join(","));
  }
  const name = stringIn(kind, "kind");
  const bad = checkDns1035Label(name.toLowerCase());
  if (name === "") errors.required("spec.paramKind.kind");
  else if (bad.length > 0) {
    const text = `may have mixed case, but should otherwise match: ${bad.join(",")}`;
    errors.invalid("spec.paramKind.kind", name, text);
  }
}

function validateValidation(
  validation: JsonObject,
  at: string,
  expressions: SpecExpressions,
  errors: FieldErrors,
): void {
  const expression = stringIn(validation, "expression");
  if (expression.trim() === "") errors.required(`${at}.expression`, "expression is not specified");
  else expressions.check("condition", `${at}.expression`, expression);
  const blank = "must be non-empty if specified";
  const messageExpression = stringIn(validation, "messageExpression");
  if (messageExpression !== "" && messageExpression.trim() === "") {
    errors.invalid(`${at}.messageExpression`, messageExpression, blank);
  } else if (messageExpression !== "") {
    expressions.check("message", `${at}.messageExpression`, messageExpression);
  }
  const message = stringIn(validation, "message");
  if (message !== "" && message.trim() === "") errors.invalid(`${at}.message`, message, blank);
  else if (/[\n\r]/.test(message.trim())) {
    errors.invalid(`${at}.message`, message, "must not contain line breaks");
  }
  errors.oneOf(validation, "reason", at, REASONS, POINTER);
}

function validateAnnotation(
  annotation: JsonObject,
  at: string,
  name: string,
  expressions: SpecExpressions,
  errors: FieldErrors,
): void {
  const key = stringIn(annotation, "key");
  if (name === "") errors.invalid(`${at}.key`, key, "requires metadata.name be non-empty");
  else errors.qualifiedName(`${at}.key`, `${name}/${key}`);
  const field = `${at}.valueExpression`;
  const text = stringIn(annotation, "valueExpression");
  const expression = text.trim();
  if (expression === "") errors.required(field, "valueExpression is not specified");
  else if (Buffer.byteLength(expression) > ANNOTATION_BYTES_MAX) {
    errors.required(field, `must not exceed ${ANNOTATION_BYTES_MAX} bytes in length`);
  } else expressions.check("annotation", field, text, expression);
}

const PATCHES = { ApplyConfiguration: "applyConfiguration", JSONPatch: "jsonPatch" } as const;

function validateMutation(
  mutation: JsonObject,
  at: string,
  expressions: SpecExpressions,
  errors: FieldErrors,
): void {
  errors.oneOf(mutation, "patchType", at, Object.keys(PATCHES));
  const type = stringIn(mutation, "patchType");
  if (type !== "ApplyConfiguration" && type !== "JSONPatch") return;
  const key = PATCHES[type];
  const other = key === "jsonPatch" ? "applyConfiguration" : "jsonPatch";
  if (hasField(mutation, key)) {
    const text = stringIn(objectIn(mutation, key), "expression");
    const expression = text.trim();
    if (expression === "") errors.required(`${at}.${key}.expression`);
    else expressions.check(key, `${at}.${key}.expression`, text, expression);
  } else errors.required(`${at}.${key}`, `must be specified when patchType is ${type}`);
  if (hasField(mutation, other)) {
    errors.invalid(`${at}.${other}`, `{${other}}`, `must not be specified when patchType is ${type}`);
  }
}

/** Validates the type-checking warnings and conditions of a ValidatingAdmissionPolicy. */
export const validatePolicyStatus: StatusValidator = ({ status }) => {
  const errors = new FieldErrors();
  objectsIn(objectIn(status, "typeChecking"), "expressionWarnings").forEach((warning, index) => {
    const at = `status.typeChecking.expressionWarnings[${index}]`;
    for (const key of ["warning", "fieldRef"]) errors.requiredString(warning, key, at);
  });
  validateConditions(status ?? {}, "status", errors);
  return errors.list;
};
