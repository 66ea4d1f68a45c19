/** Validation of FlowSchemas, for API Priority and Fairness (APF). */
import { checkDns1123Label, checkDns1123Subdomain, type FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type {
  FlowSchema,
  NonResourcePolicyRule,
  PolicyRulesWithSubjects,
  ResourcePolicyRule,
  Subject,
} from "@quorate/schema/api/flowcontrol/v1";
import { validateMandatorySchema } from "../mandatory-objects.ts";

const PRECEDENCE_MAX = 10_000;
const DISTINGUISHERS = ["ByNamespace", "ByUser"];
const VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];
const ALL = "*";

/** A schema names its level, its place in the order and the requests that it is for. */
export function validateFlowSchema(schema: FlowSchema): FieldError[] {
  const {
    matchingPrecedence: precedence,
    distinguisherMethod: method,
    priorityLevelConfiguration,
    rules,
  } = schema.spec;
  const errors = new FieldErrors();
  const at = "spec.matchingPrecedence";
  if (precedence <= 0) errors.invalid(at, precedence, "must be a positive value");
  if (precedence > PRECEDENCE_MAX)
    errors.invalid(at, precedence, `must not be greater than ${PRECEDENCE_MAX}`);
  if (precedence === 1 && schema.metadata.name !== "exempt") {
    errors.invalid(at, precedence, "only the schema named 'exempt' may have matchingPrecedence 1");
  }
  if (method && !DISTINGUISHERS.includes(method.type)) {
    errors.notSupported("spec.distinguisherMethod.type", { Type: method.type }, DISTINGUISHERS);
  }
  const levelField = "spec.priorityLevelConfiguration.name";
  if (priorityLevelConfiguration.name === "") errors.required(levelField, "must reference a priority level");
  else errors.subdomain(levelField, priorityLevelConfiguration.name);
  rules?.forEach((rule, index) => {
    validateRule(rule, `spec.rules[${index}]`, errors);
  });
  return [...errors.list, ...validateMandatorySchema(schema)];
}

function validateRule(
  { subjects, resourceRules = [], nonResourceRules = [] }: PolicyRulesWithSubjects,
  field: string,
  errors: FieldErrors,
): void {
  if (!subjects?.length) errors.required(`${field}.subjects`, "subjects must contain at least one value");
  subjects?.forEach((subject, index) => {
    validateSubject(subject, `${field}.subjects[${index}]`, errors);
  });
  if (resourceRules.length + nonResourceRules.length === 0) {
    errors.required(field, "at least one of resourceRules and nonResourceRules has to be non-empty");
  }
  resourceRules.forEach((one, index) => {
    validateResourceRule(one, `${field}.resourceRules[${index}]`, errors);
  });
  nonResourceRules.forEach((one, index) => {
    validateNonResourceRule(one, `${field}.nonResourceRules[${index}]`, errors);
  });
}

const SUBJECTS = [
  ["ServiceAccount", "serviceAccount"],
  ["User", "user"],
  ["Group", "group"],
] as const;

/** Only the field named after the subject's kind is set. */
function validateSubject(subject: Subject, field: string, errors: FieldErrors): void {
  const [, own] = SUBJECTS.find(([kind]) => kind === subject.kind) ?? [];
  if (!own) {
    errors.notSupported(`${field}.kind`, subject.kind, ["Group", "ServiceAccount", "User"]);
    return;
  }
  const at = `${field}.${own}`;
  const member = subject[own];
  if (!member) errors.required(at, `${own} is required when subject kind is '${subject.kind}'`);
  else if ("namespace" in member) {
    errors.requiredString(member, "name", at, member.name === ALL ? undefined : checkDns1123Subdomain);
    if (member.namespace === "")
      errors.required(`${at}.namespace`, "must specify namespace for service account");
    else errors.label(`${at}.namespace`, member.namespace);
  } else errors.requiredString(member, "name", at);
  for (const [kind, key] of SUBJECTS) {
    if (key === own || !subject[key]) continue;
    errors.forbidden(`${field}.${key}`, `${key} is forbidden when subject kind is not '${kind}'`);
  }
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

function validateVerbs(verbs: readonly string[] | null, field: string, errors: FieldErrors): void {
  if (!verbs?.length) errors.required(field, "verbs must contain at least one value");
  else if (!validateWildcard(verbs, field, "verbs", errors) && !verbs.every((verb) => VERBS.includes(verb))) {
    errors.notSupported(field, verbs, VERBS);
  }
}

function validateResourceRule(rule: ResourcePolicyRule, field: string, errors: FieldErrors): void {
  validateVerbs(rule.verbs, `${field}.verbs`, errors);
  for (const [key, what] of [
    ["apiGroups", "api group"],
    ["resources", "resource"],
  ] as const) {
    const values = rule[key];
    if (values?.length) validateWildcard(values, `${field}.${key}`, `${what}s`, errors);
    else errors.required(`${field}.${key}`, `resource rules must supply at least one ${what}`);
  }
  const namespaces = rule.namespaces ?? [];
  const at = `${field}.namespaces`;
  if (namespaces.length === 0 && !rule.clusterScope) {
    errors.required(at, "resource rules that are not cluster scoped must supply at least one namespace");
  } else if (!validateWildcard(namespaces, at, "namespaces", errors)) {
    namespaces.forEach((namespace, index) => {
      errors.string(`${at}[${index}]`, namespace, checkNamespace);
    });
  }
}

function checkNamespace(name: string): string[] {
  return checkDns1123Label(name).map(
    (why) => `each member of this list must be '*' or a DNS-1123 label; ${why}`,
  );
}

function validateNonResourceRule(
  { verbs, nonResourceURLs: urls }: NonResourcePolicyRule,
  field: string,
  errors: FieldErrors,
): void {
  validateVerbs(verbs, `${field}.verbs`, errors);
  const at = `${field}.nonResourceURLs`;
  if (!urls?.length) errors.required(at, "nonResourceURLs must contain at least one value");
  else if (!validateWildcard(urls, at, "non-resource URLs", errors)) {
    urls.forEach((url, index) => {
      errors.string(`${at}[${index}]`, url, checkUrlPath);
    });
  }
}

function checkUrlPath(path: string): string[] {
  if (path === "") return ["must not be empty"];
  if (!path.startsWith("/")) return ["must start with slash"];
  if (path.includes(" ")) return ["must not contain white-space"];
  if (path.includes("//")) return ["must not contain double slash"];
  return path.replace(/\/\*$/, "").includes(ALL) ? ["wildcard can only do suffix matching"] : [];
}
