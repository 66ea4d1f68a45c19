/** Validation of MutatingWebhookConfigurations and ValidatingWebhookConfigurations. */
import { checkDns1123Subdomain, type FieldError, semanticEqual } from "@quorate/object";
import {
  FieldErrors,
  POINTER,
  type StrategyContext,
  validateReviewVersions,
  validateWebhookTarget,
} from "@quorate/schema";
import type {
  MutatingWebhook,
  MutatingWebhookConfiguration,
  WebhookClientConfig,
} from "@quorate/schema/api/admissionregistration/v1";
import { hasInvalidSelectorValue, validateLabelSelector } from "../../generic/validation.ts";
import { validateMatchConditions, validateRuleWithOperations } from "./match-resources.ts";
import { validateStaticSuffix } from "./static-suffix.ts";

const NO_SIDE_EFFECTS = ["None", "NoneOnDryRun"];
const ALL_SIDE_EFFECTS = [...NO_SIDE_EFFECTS, "Some", "Unknown"];
const TIMEOUT_SECONDS_MAX = 30;
const SELECTORS = ["namespaceSelector", "objectSelector"] as const;

/** What an update may have because the stored configuration has it, perhaps from another server. */
interface Ratchet {
  readonly allowsUnknownVersions: boolean;
  readonly allowsSideEffects: boolean;
  readonly allowsDuplicateNames: boolean;
  readonly allowsAnySelectorValue: boolean;
  readonly expressions: ReadonlySet<string>;
  readonly hasSameConditions: boolean;
  /** The minor version whose CEL libraries other expressions may use. */
  readonly minCompatibility: number;
}

/** Validates both kinds; only mutating webhooks have a reinvocation policy. */
export function validateWebhooks(
  configuration: MutatingWebhookConfiguration,
  current: MutatingWebhookConfiguration | undefined,
  context: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  const { webhooks = [] } = configuration;
  const ratchet = ratchetOf(current?.webhooks ?? [], webhooks, context.gates.version.minCompatibility);
  const names = new Set<string>();
  webhooks.forEach((hook, index) => {
    const at = `webhooks[${index}]`;
    validateWebhook(hook, at, ratchet, errors);
    const { name } = hook;
    if (names.has(name) && name !== "" && !ratchet.allowsDuplicateNames) errors.duplicate(`${at}.name`, name);
    names.add(name);
  });
  if (!current) validateStaticSuffix(configuration, context, errors);
  return errors.list;
}

function ratchetOf(
  old: readonly MutatingWebhook[],
  next: readonly MutatingWebhook[],
  minCompatibility: number,
): Ratchet {
  const isUnknown = (version: string) => version !== "v1" && version !== "v1beta1";
  return {
    minCompatibility,
    allowsUnknownVersions: old.some(
      ({ admissionReviewVersions: versions }) => versions?.length && versions.every(isUnknown),
    ),
    allowsSideEffects: old.some(({ sideEffects }) => !NO_SIDE_EFFECTS.includes(sideEffects ?? "")),
    allowsDuplicateNames: new Set(old.map(({ name }) => name)).size < old.length,
    allowsAnySelectorValue: old.some((hook) => SELECTORS.some((key) => hasInvalidSelectorValue(hook[key]))),
    expressions: new Set(
      old.flatMap(({ matchConditions = [] }) => matchConditions.map((one) => one.expression)),
    ),
    hasSameConditions:
      old.length === next.length &&
      old.every((hook, i) => semanticEqual(hook.matchConditions, next[i]!.matchConditions)),
  };
}

function validateWebhook(hook: MutatingWebhook, field: string, ratchet: Ratchet, errors: FieldErrors): void {
  validateName(hook.name, `${field}.name`, errors);
  hook.rules?.forEach((rule, index) => {
    validateRuleWithOperations(rule, `${field}.rules[${index}]`, errors);
  });
  errors.oneOf(hook, "failurePolicy", field, ["Fail", "Ignore"], POINTER);
  errors.oneOf(hook, "matchPolicy", field, ["Equivalent", "Exact"], POINTER);
  const effects = ratchet.allowsSideEffects ? ALL_SIDE_EFFECTS : NO_SIDE_EFFECTS;
  if (hook.sideEffects === null)
    errors.required(`${field}.sideEffects`, `must specify one of ${effects.join(", ")}`);
  errors.oneOf(hook, "sideEffects", field, effects, POINTER);
  const { timeoutSeconds: seconds = 1 } = hook;
  if (seconds < 1 || seconds > TIMEOUT_SECONDS_MAX) {
    const detail = `the timeout value must be between 1 and ${TIMEOUT_SECONDS_MAX} seconds`;
    errors.invalid(`${field}.timeoutSeconds`, seconds, detail);
  }
  for (const key of SELECTORS)
    validateLabelSelector(hook[key], `${field}.${key}`, errors, ratchet.allowsAnySelectorValue);
  errors.oneOf(hook, "reinvocationPolicy", field, ["IfNeeded", "Never"], POINTER);
  errors.addAll(validateWebhookTarget(withSwappedNames(hook.clientConfig), `${field}.clientConfig`));
  if (!ratchet.hasSameConditions) {
    validateMatchConditions(hook.matchConditions, `${field}.matchConditions`, errors, {
      stored: ratchet.expressions,
      minCompatibility: ratchet.minCompatibility,
    });
  }
  const options = { isLenient: ratchet.allowsUnknownVersions, isNamed: true };
  const versions = hook.admissionReviewVersions ?? [];
  errors.addAll(validateReviewVersions(versions, `${field}.admissionReviewVersions`, options));
}

/** Compat: for admission webhooks kube-apiserver reports a missing name as the namespace, and vice versa. */
function withSwappedNames({ service, ...config }: WebhookClientConfig): WebhookClientConfig {
  return service
    ? { ...config, service: { ...service, name: service.namespace, namespace: service.name } }
    : config;
}

function validateName(name: string, field: string, errors: FieldErrors): void {
  const bad = checkDns1123Subdomain(name);
  if (name === "") errors.required(field);
  else if (bad.length > 0) errors.invalid(field, name, bad.join(","));
  else if (name.split(".").length < 3) {
    errors.invalid(field, name, "should be a domain with at least three segments separated by dots");
  }
}
