/** Validation of the bindings of admission policies. */
import { checkDns1123Subdomain, checkPathSegment, type FieldError } from "@quorate/object";
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type {
  MutatingAdmissionPolicyBinding,
  MutatingAdmissionPolicyBindingSpec,
  ParamRef,
  ValidatingAdmissionPolicyBinding,
} from "@quorate/schema/api/admissionregistration/v1";
import { validateLabelSelector } from "../../generic/validation.ts";
import { validateMatchResources, validateMutatingOperations } from "./match-resources.ts";
import { validateStaticSuffix } from "./static-suffix.ts";

const ACTIONS = ["Audit", "Deny", "Warn"];

/** A binding has at least one validation action. */
export function validateValidatingBinding(
  binding: ValidatingAdmissionPolicyBinding,
  current: ValidatingAdmissionPolicyBinding | undefined,
  context: StrategyContext,
): FieldError[] {
  const errors = validateCommonSpec(binding.spec);
  const { validationActions: actions = [] } = binding.spec;
  const at = "spec.validationActions";
  const seen = new Set<string>();
  actions.forEach((action, index) => {
    if (!ACTIONS.includes(action)) errors.notSupported(`${at}[${index}]`, action, ACTIONS);
    if (seen.has(action)) errors.duplicate(`${at}[${index}]`, action);
    seen.add(action);
  });
  if (seen.has("Deny") && seen.has("Warn")) {
    const why = "repeating the same validation failure information in the API response and headers";
    errors.invalid(at, actions, `must not contain both Deny and Warn (${why} serves no purpose)`);
  }
  if (actions.length === 0) errors.required(at, "at least one validation action is required");
  if (!current) validateStaticSuffix(binding, context, errors);
  return errors.list;
}

/** A binding may not match deletions. */
export function validateMutatingBinding(
  binding: MutatingAdmissionPolicyBinding,
  current: MutatingAdmissionPolicyBinding | undefined,
  context: StrategyContext,
): FieldError[] {
  const errors = validateCommonSpec(binding.spec);
  validateMutatingOperations(binding.spec.matchResources, "spec.matchResources", errors);
  if (!current) validateStaticSuffix(binding, context, errors);
  return errors.list;
}

function validateCommonSpec(spec: MutatingAdmissionPolicyBindingSpec): FieldErrors {
  const errors = new FieldErrors();
  errors.requiredString(spec, "policyName", "spec", checkDns1123Subdomain);
  if (spec.paramRef) validateParamRef(spec.paramRef, "spec.paramRef", errors);
  if (spec.matchResources) validateMatchResources(spec.matchResources, "spec.matchResources", errors);
  return errors;
}

function validateParamRef(ref: ParamRef, field: string, errors: FieldErrors): void {
  const { name, selector } = ref;
  const exclusive = "name and selector are mutually exclusive";
  errors.optionalString(ref, "name", field, checkPathSegment);
  if (name && selector) errors.forbidden(`${field}.name`, exclusive);
  validateLabelSelector(selector, `${field}.selector`, errors);
  if (name && selector) errors.forbidden(`${field}.selector`, exclusive);
  if (!name && !selector) errors.required(field, "one of name or selector must be specified");
  errors.oneOf(ref, "parameterNotFoundAction", field, ["Deny", "Allow"]);
}
