/** Validation of MutatingWebhookConfigurations and ValidatingWebhookConfigurations. */
import {
  checkDns1123Subdomain,
  type FieldError,
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors, validateReviewVersions, validateWebhookTarget } from "@quorate/schema";
import { validateSelectorIn } from "../../generic/validation.ts";
import { validateMatchConditions, validateRuleWithOperations } from "./match-resources.ts";
import { validateStaticSuffix } from "./static-suffix.ts";

const HARMLESS = ["None", "NoneOnDryRun"];
const ALL_EFFECTS = ["None", "NoneOnDryRun", "Some", "Unknown"];
const TIMEOUT_SECONDS_MAX = 30;

/** What was accepted before, perhaps by another server, stays acceptable. */
interface Accepted {
  readonly hasOddVersions: boolean;
  readonly hasEffects: boolean;
  readonly hasTwins: boolean;
  readonly expressions: ReadonlySet<string>;
  readonly hasSameConditions: boolean;
}

/** Both kinds; only mutating webhooks have a reinvocation policy. */
export function validateWebhooks(object: KubernetesObject, old?: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const accepted = acceptedIn(objectsIn(old, "webhooks"), objectsIn(object, "webhooks"));
  const names = new Set<string>();
  objectsIn(object, "webhooks").forEach((hook, index) => {
    const at = `webhooks[${index}]`;
    validateWebhook(hook, at, accepted, errors);
    const name = stringIn(hook, "name");
    if (names.has(name) && name !== "" && !accepted.hasTwins) errors.duplicate(`${at}.name`, name);
    names.add(name);
  });
  if (old === undefined) validateStaticSuffix(object, errors);
  return errors.list;
}

function acceptedIn(old: readonly JsonObject[], next: readonly JsonObject[]): Accepted {
  const effects = (hook: JsonObject) => stringIn(hook, "sideEffects");
  const conditions = (hook: JsonObject | undefined) => objectsIn(hook, "matchConditions");
  const versionsOf = (hook: JsonObject) => stringsIn(hook, "admissionReviewVersions");
  return {
    hasOddVersions: old.some((hook) => !versionsOf(hook).some((one) => one === "v1" || one === "v1beta1")),
    hasEffects: old.some((hook) => !HARMLESS.includes(effects(hook))),
    hasTwins: new Set(old.map((hook) => stringIn(hook, "name"))).size < old.length,
    expressions: new Set(old.flatMap((hook) => conditions(hook).map((one) => stringIn(one, "expression")))),
    hasSameConditions:
      old.length === next.length && old.every((hook, i) => jsonEqual(conditions(hook), conditions(next[i]))),
  };
}

function validateWebhook(hook: JsonObject, field: string, accepted: Accepted, errors: FieldErrors): void {
  validateName(stringIn(hook, "name"), `${field}.name`, errors);
  objectsIn(hook, "rules").forEach((rule, index) => {
    validateRuleWithOperations(rule, `${field}.rules[${index}]`, errors);
  });
  const pointer = { optional: true, pointer: true };
  errors.oneOf(hook, "failurePolicy", field, ["Fail", "Ignore"], pointer);
  errors.oneOf(hook, "matchPolicy", field, ["Equivalent", "Exact"], pointer);
  const effects = accepted.hasEffects ? ALL_EFFECTS : HARMLESS;
  if (!hasField(hook, "sideEffects")) {
    errors.required(`${field}.sideEffects`, `must specify one of ${effects.join(", ")}`);
  } else errors.oneOf(hook, "sideEffects", field, effects, pointer);
  const seconds = numberIn(hook, "timeoutSeconds");
  if (hasField(hook, "timeoutSeconds") && (seconds < 1 || seconds > TIMEOUT_SECONDS_MAX)) {
    const text = `the timeout value must be between 1 and ${TIMEOUT_SECONDS_MAX} seconds`;
    errors.invalid(`${field}.timeoutSeconds`, seconds, text);
  }
  validateSelectorIn(hook, "namespaceSelector", field, errors);
  validateSelectorIn(hook, "objectSelector", field, errors);
  errors.oneOf(hook, "reinvocationPolicy", field, ["IfNeeded", "Never"], pointer);
  errors.addAll(validateWebhookTarget(objectIn(hook, "clientConfig"), `${field}.clientConfig`));
  if (!accepted.hasSameConditions) {
    validateMatchConditions(hook, field, errors, { stored: accepted.expressions });
  }
  const options = { isLenient: accepted.hasOddVersions, isNamed: true };
  const versions = stringsIn(hook, "admissionReviewVersions");
  errors.addAll(validateReviewVersions(versions, `${field}.admissionReviewVersions`, options));
}

function validateName(name: string, field: string, errors: FieldErrors): void {
  const bad = checkDns1123Subdomain(name);
  if (name === "") errors.required(field);
  else if (bad.length > 0) errors.invalid(field, name, bad.join(","));
  else if (name.split(".").length < 3) {
    errors.invalid(field, name, "should be a domain with at least three segments separated by dots");
  }
}
