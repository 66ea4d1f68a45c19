/**
 * Validation of admission policies. Expressions are compiled as they will run; new ones with the CEL library
 * of the previous minor version, so that a cluster can be rolled back.
 */
import { messageOf } from "@quorate/base";
import { compileJsonPath } from "@quorate/crd";
import { checkDns1035Label, checkDns1123Subdomain, type FieldError, semanticEqual } from "@quorate/object";
import { FieldErrors, POINTER, type StrategyContext } from "@quorate/schema";
import type {
  AuditAnnotation,
  MutatingAdmissionPolicy,
  Mutation,
  ParamKind,
  ValidatingAdmissionPolicy,
  Validation,
} from "@quorate/schema/api/admissionregistration/v1";
import { internalForm } from "../../generic/internal-form.ts";
import { type Gated, validateConditions } from "../../generic/validation.ts";
import { type PolicySpec, SpecExpressions } from "./expressions.ts";
import {
  validateMatchConditions,
  validateMatchResources,
  validateMutatingOperations,
} from "./match-resources.ts";
import { validateStaticSuffix } from "./static-suffix.ts";

const REASONS = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
const ANNOTATIONS_MAX = 20;
const ANNOTATION_BYTES_MAX = 5 * 1024;

/** A policy has validations, audit annotations or both. */
export function validateValidatingPolicy(
  policy: ValidatingAdmissionPolicy,
  current: ValidatingAdmissionPolicy | undefined,
  context: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  const { spec, metadata } = policy;
  validateConstraints(spec, errors);
  const { minCompatibility } = context.gates.version;
  validateChangedConditions(spec, current?.spec, errors, minCompatibility);
  const expressions = new SpecExpressions(spec, current?.spec, errors, { minCompatibility });
  const { validations = [], auditAnnotations: annotations = [] } = spec;
  if (validations.length === 0 && annotations.length === 0) {
    const detail = "validations or auditAnnotations must contain at least one item";
    errors.required("spec.validations", detail);
    errors.required("spec.auditAnnotations", detail);
  }
  validations.forEach((validation, index) => {
    validateValidation(validation, `spec.validations[${index}]`, expressions, errors);
  });
  if (annotations.length > ANNOTATIONS_MAX) {
    const detail = `must not have more than ${ANNOTATIONS_MAX} auditAnnotations`;
    errors.invalid("spec.auditAnnotations", internalForm(annotations), detail);
  }
  const keys = new Set<string>();
  annotations.forEach((annotation, index) => {
    const at = `spec.auditAnnotations[${index}]`;
    const { key } = annotation;
    if (metadata.name) errors.qualifiedName(`${at}.key`, `${metadata.name}/${key}`);
    else errors.invalid(`${at}.key`, key, "requires metadata.name be non-empty");
    validateAnnotationValue(annotation, `${at}.valueExpression`, expressions, errors);
    if (keys.has(key)) errors.duplicate(`${at}.key`, key);
    keys.add(key);
  });
  if (!current) validateStaticSuffix(policy, context, errors);
  return errors.list;
}

/** A policy has mutations, and may not match deletions. */
export function validateMutatingPolicy(
  policy: MutatingAdmissionPolicy,
  current: MutatingAdmissionPolicy | undefined,
  context: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  const { spec } = policy;
  validateConstraints(spec, errors);
  validateMutatingOperations(spec.matchConstraints, "spec.matchConstraints", errors);
  const { minCompatibility } = context.gates.version;
  validateChangedConditions(spec, current?.spec, errors, minCompatibility);
  const expressions = new SpecExpressions(spec, current?.spec, errors, {
    minCompatibility,
    alwaysHasVariables: true,
  });
  if (!spec.mutations?.length) errors.required("spec.mutations", "mutations must contain at least one item");
  spec.mutations?.forEach((mutation, index) => {
    validateMutation(mutation, `spec.mutations[${index}]`, expressions, errors);
  });
  errors.oneOf(spec, "reinvocationPolicy", "spec", ["IfNeeded", "Never"]);
  if (!current) validateStaticSuffix(policy, context, errors);
  return errors.list;
}

function validateConstraints(spec: PolicySpec, errors: FieldErrors): void {
  const { paramKind, matchConstraints } = spec;
  errors.oneOf(spec, "failurePolicy", "spec", ["Fail", "Ignore"], { pointer: true });
  if (paramKind) validateParamKind(paramKind, errors);
  if (matchConstraints) {
    validateMatchResources(matchConstraints, "spec.matchConstraints", errors);
    if (!matchConstraints.resourceRules?.length) errors.required("spec.matchConstraints.resourceRules");
  } else errors.required("spec.matchConstraints");
}

function validateChangedConditions(
  { paramKind, matchConditions }: PolicySpec,
  old: PolicySpec | undefined,
  errors: FieldErrors,
  minCompatibility: number,
): void {
  if (old && semanticEqual(paramKind, old.paramKind) && semanticEqual(matchConditions, old.matchConditions))
    return;
  const stored = new Set(old?.matchConditions?.map(({ expression }) => expression));
  validateMatchConditions(matchConditions, "spec.matchConditions", errors, {
    hasParams: paramKind !== undefined,
    stored,
    minCompatibility,
  });
}

function validateParamKind({ apiVersion = "", kind = "" }: ParamKind, errors: FieldErrors): void {
  const at = "spec.paramKind.apiVersion";
  const [version = "", group = "", ...more] = apiVersion.split("/").reverse();
  if (apiVersion === "") errors.required(at);
  else if (more.length > 0) errors.invalid(at, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
  else {
    const badGroup = group === "" ? [] : checkDns1123Subdomain(group);
    if (badGroup.length > 0) errors.invalid(at, group, badGroup.join(","));
    const badVersion = checkDns1035Label(version);
    if (version === "") errors.invalid(at, apiVersion, "version must be specified");
    else if (badVersion.length > 0) errors.invalid(at, version, badVersion.join(","));
  }
  const bad = checkDns1035Label(kind.toLowerCase());
  if (kind === "") errors.required("spec.paramKind.kind");
  else if (bad.length > 0) {
    errors.invalid(
      "spec.paramKind.kind",
      kind,
      `may have mixed case, but should otherwise match: ${bad.join(",")}`,
    );
  }
}

function validateValidation(
  validation: Validation,
  at: string,
  expressions: SpecExpressions,
  errors: FieldErrors,
): void {
  const { expression, messageExpression, message } = validation;
  if (expression.trim() === "") errors.required(`${at}.expression`, "expression is not specified");
  else expressions.check("condition", `${at}.expression`, expression);
  const blank = "must be non-empty if specified";
  if (messageExpression?.trim()) expressions.check("message", `${at}.messageExpression`, messageExpression);
  else if (messageExpression) errors.invalid(`${at}.messageExpression`, messageExpression, blank);
  if (message && message.trim() === "") errors.invalid(`${at}.message`, message, blank);
  else if (message && /[\n\r]/.test(message.trim())) {
    errors.invalid(`${at}.message`, message, "must not contain line breaks");
  }
  errors.oneOf(validation, "reason", at, REASONS, POINTER);
}

function validateAnnotationValue(
  { valueExpression }: AuditAnnotation,
  field: string,
  expressions: SpecExpressions,
  errors: FieldErrors,
): void {
  const expression = valueExpression.trim();
  if (expression === "") errors.required(field, "valueExpression is not specified");
  else if (Buffer.byteLength(expression) > ANNOTATION_BYTES_MAX) {
    errors.required(field, `must not exceed ${ANNOTATION_BYTES_MAX} bytes in length`);
  } else expressions.check("annotation", field, valueExpression, expression);
}

function validateMutation(
  mutation: Mutation,
  at: string,
  expressions: SpecExpressions,
  errors: FieldErrors,
): void {
  errors.oneOf(mutation, "patchType", at, ["ApplyConfiguration", "JSONPatch"]);
  const { patchType: type } = mutation;
  if (type !== "ApplyConfiguration" && type !== "JSONPatch") return;
  const key = type === "JSONPatch" ? "jsonPatch" : "applyConfiguration";
  const other = type === "JSONPatch" ? "applyConfiguration" : "jsonPatch";
  const text = mutation[key]?.expression ?? "";
  if (!mutation[key]) errors.required(`${at}.${key}`, `must be specified when patchType is ${type}`);
  else if (text.trim() === "") errors.required(`${at}.${key}.expression`);
  else expressions.check(key, `${at}.${key}.expression`, text, text.trim());
  if (mutation[other]) {
    errors.invalid(`${at}.${other}`, `{${other}}`, `must not be specified when patchType is ${type}`);
  }
}

/** Validates the type-checking warnings, whose fieldRef is a JSONPath, and the conditions. */
export function validatePolicyStatus(
  { status }: ValidatingAdmissionPolicy,
  _current: unknown,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors(context.gates);
  status.typeChecking?.expressionWarnings?.forEach((warning, index) => {
    const at = `status.typeChecking.expressionWarnings[${index}]`;
    errors.requiredString(warning, "warning", at);
    errors.requiredString({ fieldRef: warning.fieldRef.trim() }, "fieldRef", at, checkJsonPath);
  });
  validateConditions(status, "status", errors);
  return errors.list;
}

function checkJsonPath(path: string): string[] {
  try {
    compileJsonPath(path);
    return [];
  } catch (error) {
    return [`invalid JSONPath: ${messageOf(error)}`];
  }
}
