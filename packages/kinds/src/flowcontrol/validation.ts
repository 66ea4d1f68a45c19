/** Validation of FlowSchemas and PriorityLevelConfigurations, for API Priority and Fairness (APF). */
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  type FieldError,
  hasField,
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { StatusValidator } from "../generic/validation.ts";
import { validateMandatoryLevel, validateMandatorySchema } from "./mandatory-objects.ts";

const PRECEDENCE_MAX = 10_000;
const VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];
const ALL = "*";

/** A schema names its level, its place in the order and the requests that it is for. */
export function validateFlowSchema(schema: KubernetesObject): FieldError[] {
  const { metadata, spec = {} } = schema;
  const errors = new FieldErrors();
  const precedence = numberIn(spec, "matchingPrecedence");
  const at = "spec.matchingPrecedence";
  if (precedence <= 0) errors.invalid(at, precedence, "must be a positive value");
  if (precedence > PRECEDENCE_MAX) {
    errors.invalid(at, precedence, `must not be greater than ${PRECEDENCE_MAX}`);
  }
  if (precedence === 1 && metadata.name !== "exempt") {
    errors.invalid(at, precedence, "only the schema named 'exempt' may have matchingPrecedence 1");
  }
  validateDistinguisher(spec, errors);
  const level = stringIn(objectIn(spec, "priorityLevelConfiguration"), "name");
  const levelPath = "spec.priorityLevelConfiguration.name";
  if (level === "") errors.required(levelPath, "must reference a priority level");
  else errors.string(levelPath, level, checkDns1123Subdomain);
  objectsIn(spec, "rules").forEach((rule, index) => {
    validateRule(rule, `spec.rules[${index}]`, errors);
  });
  return [...errors.list, ...validateMandatorySchema(schema)];
}

function validateDistinguisher(spec: JsonObject, errors: FieldErrors): void {
  if (!hasField(spec, "distinguisherMethod")) return;
  const type = stringIn(objectIn(spec, "distinguisherMethod"), "type");
  const methods = ["ByNamespace", "ByUser"];
  // Compat: the whole method is shown, as kube-apiserver's own type has it.
  if (methods.includes(type)) return;
  errors.notSupported("spec.distinguisherMethod.type", { Type: type }, methods);
}

function validateRule(rule: JsonObject, field: string, errors: FieldErrors): void {
  const subjects = objectsIn(rule, "subjects");
  if (subjects.length === 0) {
    errors.required(`${field}.subjects`, "subjects must contain at least one value");
  }
  subjects.forEach((subject, index) => {
    validateSubject(subject, `${field}.subjects[${index}]`, errors);
  });
  const resources = objectsIn(rule, "resourceRules");
  const others = objectsIn(rule, "nonResourceRules");
  if (resources.length + others.length === 0) {
    errors.required(field, "at least one of resourceRules and nonResourceRules has to be non-empty");
  }
  resources.forEach((one, index) => {
    validateResourceRule(one, `${field}.resourceRules[${index}]`, errors);
  });
  others.forEach((one, index) => {
    validateNonResourceRule(one, `${field}.nonResourceRules[${index}]`, errors);
  });
}

const SUBJECTS = [
  ["ServiceAccount", "serviceAccount"],
  ["User", "user"],
  ["Group", "group"],
] as const;

/** Only the field named after the subject's kind is set. */
function validateSubject(subject: JsonObject, field: string, errors: FieldErrors): void {
  const kind = stringIn(subject, "kind");
  const own = SUBJECTS.find(([name]) => name === kind);
  if (!own) {
    errors.notSupported(`${field}.kind`, kind, ["Group", "ServiceAccount", "User"]);
    return;
  }
  const path = `${field}.${own[1]}`;
  if (!hasField(subject, own[1])) {
    errors.required(path, `${own[1]} is required when subject kind is '${kind}'`);
  } else if (kind === "ServiceAccount") validateAccount(objectIn(subject, own[1]), path, errors);
  else errors.requiredString(objectIn(subject, own[1]), "name", path);
  for (const [name, key] of SUBJECTS) {
    if (name === kind || !hasField(subject, key)) continue;
    errors.forbidden(`${field}.${key}`, `${key} is forbidden when subject kind is not '${name}'`);
  }
}

function validateAccount(account: JsonObject, field: string, errors: FieldErrors): void {
  const name = stringIn(account, "name");
  if (name === "") errors.required(`${field}.name`);
  else if (name !== ALL) errors.string(`${field}.name`, name, checkDns1123Subdomain);
  const namespace = stringIn(account, "namespace");
  if (namespace !== "") errors.string(`${field}.namespace`, namespace, checkDns1123Label);
  else errors.required(`${field}.namespace`, "must specify namespace for service account");
}

/** `*` must be the only entry of its list. Returns whether the list has it. */
function validateWildcard(
  values: readonly string[],
  field: string,
  what: string,
  errors: FieldErrors,
): boolean {
  if (!values.includes(ALL)) return false;
  if (values.length > 1) errors.invalid(field, values, `if '*' is present, must not specify other ${what}`);
  return true;
}

function validateVerbs(rule: JsonObject, field: string, errors: FieldErrors): void {
  const verbs = stringsIn(rule, "verbs");
  const path = `${field}.verbs`;
  if (verbs.length === 0) errors.required(path, "verbs must contain at least one value");
  else if (validateWildcard(verbs, path, "verbs", errors)) return;
  else if (!verbs.every((verb) => VERBS.includes(verb))) errors.notSupported(path, verbs, VERBS);
}

function validateResourceRule(rule: JsonObject, field: string, errors: FieldErrors): void {
  validateVerbs(rule, field, errors);
  for (const [key, what, words] of [
    ["apiGroups", "api group", "api groups"],
    ["resources", "resource", "resources"],
  ] as const) {
    const values = stringsIn(rule, key);
    const path = `${field}.${key}`;
    if (values.length === 0) errors.required(path, `resource rules must supply at least one ${what}`);
    else validateWildcard(values, path, words, errors);
  }
  validateNamespaces(rule, `${field}.namespaces`, errors);
}

function validateNamespaces(rule: JsonObject, path: string, errors: FieldErrors): void {
  const namespaces = stringsIn(rule, "namespaces");
  if (namespaces.length === 0 && !isTrueIn(rule, "clusterScope")) {
    const text = "resource rules that are not cluster scoped must supply at least one namespace";
    errors.required(path, text);
  } else if (!validateWildcard(namespaces, path, "namespaces", errors)) {
    namespaces.forEach((namespace, index) => {
      for (const text of checkDns1123Label(namespace)) {
        const whole = `each member of this list must be '*' or a DNS-1123 label; ${text}`;
        errors.invalid(`${path}[${index}]`, namespace, whole);
      }
    });
  }
}

function validateNonResourceRule(rule: JsonObject, field: string, errors: FieldErrors): void {
  validateVerbs(rule, field, errors);
  const urls = stringsIn(rule, "nonResourceURLs");
  const path = `${field}.nonResourceURLs`;
  if (urls.length === 0) errors.required(path, "nonResourceURLs must contain at least one value");
  else if (!validateWildcard(urls, path, "non-resource URLs", errors)) {
    urls.forEach((url, index) => {
      errors.string(`${path}[${index}]`, url, checkUrlPath);
    });
  }
}

function checkUrlPath(path: string): string[] {
  if (path === "") return ["must not be empty"];
  if (path === "/") return [];
  if (!path.startsWith("/")) return ["must start with slash"];
  if (path.includes(" ")) return ["must not contain white-space"];
  if (path.includes("//")) return ["must not contain double slash"];
  const wildcards = path.split(ALL).length - 1;
  const isSuffix = wildcards === 0 || (wildcards === 1 && path.endsWith("/*"));
  return isSuffix ? [] : ["wildcard can only do suffix matching"];
}

/** A level is Limited or Exempt; only the one named `exempt` may be Exempt. */
export function validatePriorityLevel(level: KubernetesObject): FieldError[] {
  const { metadata, spec = {} } = level;
  const errors = new FieldErrors();
  const type = stringIn(spec, "type");
  if ((metadata.name === "exempt") !== (type === "Exempt")) {
    errors.invalid("spec.type", type, "must be 'Exempt' if and only if `name` is 'exempt'");
  }
  if (type === "Exempt" && hasField(spec, "exempt")) {
    validateShares(objectIn(spec, "exempt"), "spec.exempt", errors);
  }
  if (type === "Limited" && hasField(spec, "limited")) validateLimited(objectIn(spec, "limited"), errors);
  validateUnion(spec, "spec", { Exempt: "exempt", Limited: "limited" }, "limited", errors);
  return [...errors.list, ...validateMandatoryLevel(level)];
}

/** Only the member for the type may be set; it is required if it is `needed`. */
function validateUnion(
  holder: JsonObject,
  field: string,
  parts: Readonly<Record<string, string>>,
  needed: string,
  errors: FieldErrors,
): void {
  const type = stringIn(holder, "type");
  if (type !== "" && !Object.hasOwn(parts, type)) {
    errors.notSupported(`${field}.type`, type, Object.keys(parts).sort());
  }
  for (const [name, part] of Object.entries(parts)) {
    if (part === "") continue;
    if (name !== type && hasField(holder, part)) errors.forbidden(`${field}.${part}`, "");
    if (name === type && part === needed && !hasField(holder, part)) errors.required(`${field}.${part}`);
  }
  if (type === "") errors.required(`${field}.type`);
}

function validateShares(holder: JsonObject, field: string, errors: FieldErrors): void {
  const shares = numberIn(holder, "nominalConcurrencyShares");
  if (shares < 0) {
    errors.invalid(`${field}.nominalConcurrencyShares`, shares, "must be a non-negative integer");
  }
  const lendable = numberIn(holder, "lendablePercent");
  if (lendable >= 0 && lendable <= 100) return;
  errors.invalid(`${field}.lendablePercent`, lendable, "must be between 0 and 100, inclusive");
}

function validateLimited(limited: JsonObject, errors: FieldErrors): void {
  validateShares(limited, "spec.limited", errors);
  const borrowing = numberIn(limited, "borrowingLimitPercent");
  if (borrowing < 0) {
    const text = "if specified, must be a non-negative integer";
    errors.invalid("spec.limited.borrowingLimitPercent", borrowing, text);
  }
  const response = objectIn(limited, "limitResponse");
  const at = "spec.limited.limitResponse";
  if (stringIn(response, "type") === "Queue" && hasField(response, "queuing")) {
    validateQueuing(objectIn(response, "queuing"), `${at}.queuing`, errors);
  }
  validateUnion(response, at, { Queue: "queuing", Reject: "" }, "queuing", errors);
}

const QUEUES_MAX = 10_000_000;
/** Bits of the hash that shuffle sharding uses. */
const HASH_BITS = 60;

function validateQueuing(queuing: JsonObject, field: string, errors: FieldErrors): void {
  const queues = numberIn(queuing, "queues");
  const handSize = numberIn(queuing, "handSize");
  const length = numberIn(queuing, "queueLengthLimit");
  if (length <= 0) errors.invalid(`${field}.queueLengthLimit`, length, "must be positive");
  if (queues <= 0) errors.invalid(`${field}.queues`, queues, "must be positive");
  else if (queues > QUEUES_MAX) {
    errors.invalid(`${field}.queues`, queues, `must not be greater than ${QUEUES_MAX}`);
  }
  const at = `${field}.handSize`;
  if (handSize <= 0) errors.invalid(at, handSize, "must be positive");
  else if (handSize > queues) {
    errors.invalid(at, handSize, `should not be greater than queues (${queues})`);
  } else if (entropyBits(queues, handSize) > HASH_BITS) {
    const needed = `required entropy bits of deckSize ${queues} and handSize ${handSize}`;
    errors.invalid(at, handSize, `${needed} should not be greater than ${HASH_BITS}`);
  }
}

function entropyBits(deckSize: number, handSize: number): number {
  return Math.ceil(Math.log2(deckSize) * handSize);
}

/** Each condition has a type, and no type repeats. */
export const validateFlowControlStatus: StatusValidator = ({ status }) => {
  const errors = new FieldErrors();
  const types = new Set<string>();
  objectsIn(status, "conditions").forEach((condition, index) => {
    const at = `status.conditions[${index}].type`;
    const type = stringIn(condition, "type");
    if (types.has(type)) errors.duplicate(at, type);
    types.add(type);
    if (type === "") errors.required(at);
  });
  return errors.list;
};
