/** Validation of affinity and topology spread constraints. */
import { checkDns1123Label, objectJson } from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import type {
  Affinity,
  PodAffinityTerm,
  PodSpec,
  TopologySpreadConstraint,
} from "@quorate/schema/api/core/v1";
import { validateLabelSelector } from "../../../generic/validation.ts";
import { PREFERRED, podAffinityTerms, REQUIRED } from "../affinity-terms.ts";
import { hasInvalidLabelValue, validateNodeSelector, validateNodeSelectorTerm } from "./node-selector.ts";
import type { PodOptions } from "./options.ts";

const ACTIONS = ["DoNotSchedule", "ScheduleAnyway"];
const NODE_POLICIES = ["Honor", "Ignore"];
const NEEDS_SELECTOR = "must not be specified when labelSelector is not set";
const IN_BOTH = "exists in both matchLabelKeys and labelSelector";

type KeyedTerm = Pick<PodAffinityTerm, "labelSelector" | "matchLabelKeys" | "mismatchLabelKeys">;
type Check<Term> = (term: Term, field: string, errors: FieldErrors) => void;

function fails<Term>(terms: readonly Term[] | undefined, check: Check<Term>): boolean {
  const errors = new FieldErrors();
  return (terms ?? []).some((term) => {
    check(term, "", errors);
    return errors.list.length > 0;
  });
}

function validateSelectors(
  term: PodAffinityTerm,
  field: string,
  errors: FieldErrors,
  allowsAnyValue = false,
): void {
  for (const key of ["labelSelector", "namespaceSelector"] as const) {
    if (term[key]) validateLabelSelector(term[key], `${field}.${key}`, errors, allowsAnyValue);
  }
}

const hasInvalidNodeValue = ({ affinity }: PodSpec) =>
  hasInvalidLabelValue(affinity?.nodeAffinity?.[REQUIRED]?.nodeSelectorTerms);
const hasInvalidAffinitySelector = ({ affinity }: PodSpec) =>
  fails(podAffinityTerms(affinity), ({ term }, field, errors) => validateSelectors(term, field, errors));
const hasInvalidSpreadSelector = (spec: PodSpec) => fails(spec.topologySpreadConstraints, validateSelectors);
const failsMergedKeys = (spec: PodSpec) => fails(spec.topologySpreadConstraints, validateMergedKeys);
const failsUnmergedKeys = (spec: PodSpec) => fails(spec.topologySpreadConstraints, validateUnmergedKeys);

function validateWeight(weight: number, field: string, errors: FieldErrors): void {
  if (weight < 1 || weight > 100) errors.invalid(field, weight, "must be in the range 1-100");
}

/** `field` is the path of `affinity`. */
export function validateAffinity(
  affinity: Affinity,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  const required = affinity.nodeAffinity?.[REQUIRED];
  if (required) {
    validateNodeSelector(
      required,
      `${field}.nodeAffinity.${REQUIRED}`,
      errors,
      options.oldHas(hasInvalidNodeValue),
    );
  }
  affinity.nodeAffinity?.[PREFERRED]?.forEach(({ weight, preference }, index) => {
    const at = `${field}.nodeAffinity.${PREFERRED}[${index}]`;
    validateWeight(weight, `${at}.weight`, errors);
    validateNodeSelectorTerm(preference, `${at}.preference`, errors, true);
  });
  for (const { term, field: at, weight } of podAffinityTerms(affinity, field)) {
    if (weight) validateWeight(...weight, errors);
    validateSelectors(term, at, errors, options.oldHas(hasInvalidAffinitySelector));
    for (const name of term.namespaces ?? []) errors.string(`${at}.namespace`, name, checkDns1123Label);
    validateMergedKeys(term, at, errors);
    if (term.topologyKey === "") errors.required(`${at}.topologyKey`, "can not be empty");
    errors.qualifiedName(`${at}.topologyKey`, term.topologyKey);
  }
}

/** Label keys that a new pod adds to the selector: there, each may occur once. */
function validateMergedKeys(term: KeyedTerm, field: string, errors: FieldErrors): void {
  const { labelSelector: selector, matchLabelKeys, mismatchLabelKeys } = term;
  for (const list of ["matchLabelKeys", "mismatchLabelKeys"] as const) {
    const keys = term[list];
    if (keys === undefined) continue;
    if (selector === undefined) errors.forbidden(`${field}.${list}`, NEEDS_SELECTOR);
    else for (const [index, key] of keys.entries()) errors.qualifiedName(`${field}.${list}[${index}]`, key);
  }
  if (matchLabelKeys === undefined) return;
  const indexes = new Map(matchLabelKeys.map((key, index) => [key, index]));
  const selected = new Set(Object.keys(selector?.matchLabels ?? {}));
  for (const { key } of selector?.matchExpressions ?? []) {
    // Compat: the path lacks `matchLabelKeys`.
    if (indexes.has(key) && selected.has(key)) errors.invalid(`${field}[${indexes.get(key)}]`, key, IN_BOTH);
    selected.add(key);
  }
  const mismatched = new Set(mismatchLabelKeys);
  matchLabelKeys.forEach((key, index) => {
    if (!mismatched.has(key)) return;
    errors.invalid(
      `${field}.matchLabelKeys[${index}]`,
      key,
      "exists in both matchLabelKeys and mismatchLabelKeys",
    );
  });
}

/** Label keys that the scheduler adds to the selector: there, none may occur. */
function validateUnmergedKeys(
  { labelSelector, matchLabelKeys }: KeyedTerm,
  field: string,
  errors: FieldErrors,
): void {
  if (matchLabelKeys === undefined) return;
  const at = `${field}.matchLabelKeys`;
  if (labelSelector === undefined) errors.forbidden(at, NEEDS_SELECTOR);
  const { matchLabels = {}, matchExpressions = [] } = labelSelector ?? {};
  const selected = new Set([...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)]);
  matchLabelKeys.forEach((key, index) => {
    errors.qualifiedName(`${at}[${index}]`, key);
    if (selected.has(key)) errors.invalid(`${at}[${index}]`, key, IN_BOTH);
  });
}

/** The gates decide, unless the old spec breaks their rule. */
function keyCheckOf(options: PodOptions): Check<KeyedTerm> {
  if (!options.gates.isEnabled("MatchLabelKeysInPodTopologySpread")) return validateUnmergedKeys;
  const isMerged = options.gates.isEnabled("MatchLabelKeysInPodTopologySpreadSelectorMerge")
    ? !options.oldHas(failsMergedKeys)
    : options.oldHas(failsUnmergedKeys);
  return isMerged ? validateMergedKeys : validateUnmergedKeys;
}

/** `field` is the path of the list. */
export function validateTopologySpread(
  constraints: readonly TopologySpreadConstraint[],
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  const pairs = constraints.map((one) => objectJson([one.topologyKey, one.whenUnsatisfiable]));
  const lastIndexes = new Map(pairs.map((pair, index) => [pair, index]));
  const validateKeys = keyCheckOf(options);
  constraints.forEach((constraint, index) => {
    const at = `${field}[${index}]`;
    const { maxSkew, topologyKey: key, whenUnsatisfiable: action, minDomains } = constraint;
    if (maxSkew <= 0) errors.invalid(`${at}.maxSkew`, maxSkew, "must be greater than zero");
    if (key === "") errors.required(`${at}.topologyKey`, "can not be empty");
    if (!ACTIONS.includes(action)) errors.notSupported(`${at}.whenUnsatisfiable`, action, ACTIONS);
    if (lastIndexes.get(pairs[index]!) !== index) {
      errors.duplicate(`${at}.{topologyKey, whenUnsatisfiable}`, `{${key}, ${action}}`);
    }
    if (minDomains !== undefined) {
      if (minDomains <= 0) errors.invalid(`${at}.minDomains`, minDomains, "must be greater than zero");
      if (action !== "DoNotSchedule") {
        const why = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${action}`;
        errors.invalid(`${at}.minDomains`, minDomains, why);
      }
    }
    errors.oneOf(constraint, "nodeAffinityPolicy", at, NODE_POLICIES, POINTER);
    errors.oneOf(constraint, "nodeTaintsPolicy", at, NODE_POLICIES, POINTER);
    validateKeys(constraint, at, errors);
    if (!options.oldHas(hasInvalidSpreadSelector)) validateSelectors(constraint, at, errors);
  });
}
