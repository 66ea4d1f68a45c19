/** Validation of tolerations, affinity, topology spread constraints and scheduling gates. */
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  checkLabelValue,
  checkQualifiedName,
  fieldOf,
  hasField,
  type JsonObject,
  listIn,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { type FieldErrors, POINTER } from "@quorate/schema";
import { validateSelectorIn, valueCountErrors } from "../../../generic/validation.ts";

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

export function validateTolerations(spec: JsonObject, field: string, errors: FieldErrors): void {
  objectsIn(spec, "tolerations").forEach((toleration, index) => {
    const at = `${field}.tolerations[${index}]`;
    const key = stringIn(toleration, "key");
    const operator = stringIn(toleration, "operator");
    const value = stringIn(toleration, "value");
    if (key !== "") errors.string(`${at}.key`, key, checkQualifiedName);
    else if (operator !== "Exists") {
      const text = 'operator must be Exists when `key` is empty, which means "match all values and all keys"';
      errors.invalid(`${at}.operator`, operator, text);
    }
    if (hasField(toleration, "tolerationSeconds") && stringIn(toleration, "effect") !== "NoExecute") {
      const text = "effect must be 'NoExecute' when `tolerationSeconds` is set";
      errors.invalid(`${at}.effect`, stringIn(toleration, "effect"), text);
    }
    if (operator === "" || operator === "Equal") {
      const bad = checkLabelValue(value);
      if (bad.length > 0) errors.invalid(`${at}.operator`, value, bad.join(";"));
    } else if (operator === "Exists") {
      if (value !== "") {
        errors.invalid(`${at}.operator`, value, "value must be empty when `operator` is 'Exists'");
      }
    } else errors.notSupported(`${at}.operator`, operator, ["Equal", "Exists"]);
    errors.oneOf(toleration, "effect", at, EFFECTS, { optional: true });
  });
}

export function validateTopologySpread(spec: JsonObject, field: string, errors: FieldErrors): void {
  const constraints = objectsIn(spec, "topologySpreadConstraints");
  if (constraints.length === 0) return;
  const pairs = constraints.map((one) =>
    JSON.stringify([stringIn(one, "topologyKey"), stringIn(one, "whenUnsatisfiable")]),
  );
  const lastIndexes = new Map(pairs.map((pair, index) => [pair, index]));
  constraints.forEach((constraint, index) => {
    const at = `${field}.topologySpreadConstraints[${index}]`;
    const key = stringIn(constraint, "topologyKey");
    const action = stringIn(constraint, "whenUnsatisfiable");
    const skew = numberIn(constraint, "maxSkew");
    if (skew <= 0) errors.invalid(`${at}.maxSkew`, skew, "must be greater than zero");
    if (key === "") errors.required(`${at}.topologyKey`, "can not be empty");
    if (action !== "DoNotSchedule" && action !== "ScheduleAnyway") {
      errors.notSupported(`${at}.whenUnsatisfiable`, action, ["DoNotSchedule", "ScheduleAnyway"]);
    }
    if (lastIndexes.get(pairs[index]!) !== index) {
      errors.duplicate(`${at}.{topologyKey, whenUnsatisfiable}`, `{${key}, ${action}}`);
    }
    if (hasField(constraint, "minDomains")) {
      const domains = numberIn(constraint, "minDomains");
      if (domains <= 0) errors.invalid(`${at}.minDomains`, domains, "must be greater than zero");
      if (action !== "DoNotSchedule") {
        const text = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${action}`;
        errors.invalid(`${at}.minDomains`, numberIn(constraint, "minDomains"), text);
      }
    }
    for (const policy of ["nodeAffinityPolicy", "nodeTaintsPolicy"]) {
      errors.oneOf(constraint, policy, at, ["Honor", "Ignore"], POINTER);
    }
    validateLabelKeys(constraint, "matchLabelKeys", at, errors);
    validateSelectorIn(constraint, "labelSelector", at, errors);
  });
}

/** Keys of the pod's own labels, which need a selector that they add to. */
function validateLabelKeys(holder: JsonObject, key: string, field: string, errors: FieldErrors): void {
  const keys = stringsIn(holder, key);
  if (keys.length > 0 && !hasField(holder, "labelSelector")) {
    errors.forbidden(`${field}.${key}`, "must not be specified when labelSelector is not set");
  }
  keys.forEach((label, index) => {
    errors.string(`${field}.${key}[${index}]`, label, checkQualifiedName);
  });
}

export function validateAffinity(spec: JsonObject, field: string, errors: FieldErrors): void {
  if (!hasField(spec, "affinity")) return;
  const affinity = objectIn(spec, "affinity");
  validateNodeAffinity(objectIn(affinity, "nodeAffinity"), `${field}.affinity.nodeAffinity`, errors);
  for (const kind of ["podAffinity", "podAntiAffinity"]) {
    const terms = objectIn(affinity, kind);
    const path = `${field}.affinity.${kind}`;
    objectsIn(terms, REQUIRED).forEach((term, index) => {
      validatePodTerm(term, `${path}.${REQUIRED}[${index}]`, errors);
    });
    objectsIn(terms, PREFERRED).forEach((weighted, index) => {
      const at = `${path}.${PREFERRED}[${index}]`;
      validateWeight(weighted, at, errors);
      validatePodTerm(objectIn(weighted, "podAffinityTerm"), `${at}.podAffinityTerm`, errors);
    });
  }
}

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

function validateWeight(term: JsonObject, field: string, errors: FieldErrors): void {
  const weight = numberIn(term, "weight");
  if (weight < 1 || weight > 100) errors.invalid(`${field}.weight`, weight, "must be in the range 1-100");
}

function validatePodTerm(term: JsonObject, field: string, errors: FieldErrors): void {
  validateLabelKeys(term, "matchLabelKeys", field, errors);
  validateLabelKeys(term, "mismatchLabelKeys", field, errors);
  validateSelectorIn(term, "labelSelector", field, errors);
  validateSelectorIn(term, "namespaceSelector", field, errors);
  for (const name of stringsIn(term, "namespaces"))
    errors.string(`${field}.namespace`, name, checkDns1123Label);
  const key = stringIn(term, "topologyKey");
  if (key === "") errors.required(`${field}.topologyKey`, "can not be empty");
  errors.string(`${field}.topologyKey`, key, checkQualifiedName);
}

function validateNodeAffinity(affinity: JsonObject, field: string, errors: FieldErrors): void {
  if (hasField(affinity, REQUIRED)) {
    validateNodeSelector(objectIn(affinity, REQUIRED), `${field}.${REQUIRED}`, errors);
  }
  objectsIn(affinity, PREFERRED).forEach((term, index) => {
    const at = `${field}.${PREFERRED}[${index}]`;
    const weight = numberIn(term, "weight");
    if (weight <= 0 || weight > 100) errors.invalid(`${at}.weight`, weight, "must be in the range 1-100");
    validateNodeTerm(objectIn(term, "preference"), `${at}.preference`, errors, false);
  });
}

/** A node selector: at least one term. */
export function validateNodeSelector(selector: JsonObject, field: string, errors: FieldErrors): void {
  const terms = objectsIn(selector, "nodeSelectorTerms");
  if (terms.length === 0) {
    errors.required(`${field}.nodeSelectorTerms`, "must have at least one node selector term");
  }
  terms.forEach((term, index) => {
    validateNodeTerm(term, `${field}.nodeSelectorTerms[${index}]`, errors, true);
  });
}

/** A preference may name values that no label can have. */
function validateNodeTerm(
  term: JsonObject,
  field: string,
  errors: FieldErrors,
  valuesAreLabels: boolean,
): void {
  objectsIn(term, "matchExpressions").forEach((item, index) => {
    const at = `${field}.matchExpressions[${index}]`;
    const operator = stringIn(item, "operator");
    const count = listIn(item, "values").length;
    const counted = valueCountErrors(operator, count, at);
    if (counted !== undefined) errors.addAll(counted);
    else if (operator === "Gt" || operator === "Lt") {
      if (count !== 1) {
        errors.required(`${at}.values`, "must be specified single value when `operator` is 'Lt' or 'Gt'");
      }
    } else errors.invalid(`${at}.operator`, operator, "not a valid selector operator");
    errors.string(`${at}.key`, stringIn(item, "key"), checkQualifiedName);
    if (valuesAreLabels) {
      stringsIn(item, "values").forEach((value, position) => {
        errors.string(`${at}.values[${position}]`, value, checkLabelValue);
      });
    }
  });
  objectsIn(term, "matchFields").forEach((item, index) => {
    validateNodeField(item, `${field}.matchFields[${index}]`, errors);
  });
}

/** The one field that nodes can be selected by is their name. */
function validateNodeField(item: JsonObject, at: string, errors: FieldErrors): void {
  const operator = stringIn(item, "operator");
  const values = stringsIn(item, "values");
  if (operator !== "In" && operator !== "NotIn") {
    errors.invalid(`${at}.operator`, operator, "not a valid selector operator");
  } else if (values.length !== 1) {
    const text = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
    errors.required(`${at}.values`, text);
  }
  const key = stringIn(item, "key");
  if (key !== "metadata.name") {
    errors.invalid(`${at}.key`, key, "not a valid field selector key");
    return;
  }
  values.forEach((value, index) => {
    errors.string(`${at}.values[${index}]`, value, checkDns1123Subdomain);
  });
}

export function validateSchedulingGates(spec: JsonObject, field: string, errors: FieldErrors): void {
  const seen = new Set<string>();
  objectsIn(spec, "schedulingGates").forEach((gate, index) => {
    const at = `${field}.schedulingGates[${index}]`;
    const name = stringIn(gate, "name");
    errors.string(at, name, checkQualifiedName);
    if (seen.has(name)) errors.duplicate(at, name);
    seen.add(name);
  });
  objectsIn(spec, "readinessGates").forEach((gate, index) => {
    const type = String(fieldOf(gate, "conditionType") ?? "");
    errors.string(`${field}.readinessGates[${index}].conditionType`, type, checkQualifiedName);
  });
}
