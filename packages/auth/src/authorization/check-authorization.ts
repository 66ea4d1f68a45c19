/** Validates an AuthorizationConfiguration as kube-apiserver does, field by field. */
import { statSync } from "node:fs";
import { isAbsolute } from "node:path";
import { messageOf } from "@quorate/base";
import {
  checkDns1123Subdomain,
  duplicate,
  type FieldError,
  formatDuration,
  hasField,
  invalid,
  type JsonObject,
  notSupported,
  objectIn,
  objectsIn,
  parseDuration,
  required,
  stringIn,
  tooMany,
} from "@quorate/object";
import { AUTHORIZATION_MODES } from "./authorization-settings.ts";
import { compileCondition } from "./webhook/match-conditions.ts";

const CONDITIONS_MAX = 64;
const SECOND_NS = 1e9;
const TIMEOUT_NS_MAX = 30 * SECOND_NS;

/** All field errors, in the order of the file. */
export function checkAuthorization(given: JsonObject): FieldError[] {
  const authorizers = objectsIn(given, "authorizers");
  if (authorizers.length === 0) {
    return [required("authorizers", "at least one authorization mode must be defined")];
  }
  const types = new Set<string>();
  const names = new Set<string>();
  return authorizers.flatMap((one, index) => checkOne(one, `authorizers[${index}]`, types, names));
}

function checkOne(one: JsonObject, at: string, types: Set<string>, names: Set<string>): FieldError[] {
  const type = stringIn(one, "type");
  if (type === "") return [required(`${at}.type`)];
  if (!(AUTHORIZATION_MODES as readonly string[]).includes(type)) {
    return [notSupported(`${at}.type`, type, [...AUTHORIZATION_MODES].sort())];
  }
  if (types.has(type) && type !== "Webhook") return [duplicate(`${at}.type`, type)];
  types.add(type);
  const errors = checkName(stringIn(one, "name"), `${at}.name`, names);
  if (type !== "Webhook") {
    if (!hasField(one, "webhook")) return errors;
    return [...errors, invalid(`${at}.webhook`, "non-null", "may only be specified when type=Webhook")];
  }
  if (!hasField(one, "webhook")) return [...errors, required(`${at}.webhook`, "required when type=Webhook")];
  return [...errors, ...checkWebhook(objectIn(one, "webhook"), at)];
}

function checkName(name: string, field: string, names: Set<string>): FieldError[] {
  const isKnown = names.has(name);
  names.add(name);
  if (name === "") return [required(field)];
  if (isKnown) return [duplicate(field, name)];
  const problems = checkDns1123Subdomain(name);
  if (problems.length === 0) return [];
  return [invalid(field, name, `authorizer name is invalid: ${problems.join(", ")}`)];
}

/** Compat: kube-apiserver leaves `webhook` out of the fields' names. */
function checkWebhook(webhook: JsonObject, at: string): FieldError[] {
  const errors = [
    ...checkTimeout(webhook, at),
    ...checkTtl(webhook, at, "authorizedTTL"),
    ...checkTtl(webhook, at, "unauthorizedTTL"),
    ...checkChoice(webhook, at, "subjectAccessReviewVersion", ["v1", "v1beta1"]),
  ];
  const conditions = objectsIn(webhook, "matchConditions");
  const version = "matchConditionSubjectAccessReviewVersion";
  if (stringIn(webhook, version) !== "") errors.push(...checkChoice(webhook, at, version, ["v1"]));
  else if (conditions.length > 0) {
    errors.push(required(`${at}.${version}`, "required if match conditions are specified"));
  }
  errors.push(...checkChoice(webhook, at, "failurePolicy", ["NoOpinion", "Deny"]));
  errors.push(...checkConnection(objectIn(webhook, "connectionInfo"), `${at}.connectionInfo`));
  return [...errors, ...checkConditions(conditions, `${at}.matchConditions`)];
}

function checkTimeout(webhook: JsonObject, at: string): FieldError[] {
  const field = `${at}.timeout`;
  const text = stringIn(webhook, "timeout");
  const ns = parseDuration(text);
  if (text === "" || ns === 0) return [required(field)];
  if (ns > 0 && ns <= TIMEOUT_NS_MAX) return [];
  return [invalid(field, durationText(text, ns), "must be > 0s and <= 30s")];
}

/** An empty value means the default. */
function checkTtl(webhook: JsonObject, at: string, name: string): FieldError[] {
  const text = stringIn(webhook, name);
  const ns = text === "" ? 0 : parseDuration(text);
  return ns >= 0 ? [] : [invalid(`${at}.${name}`, durationText(text, ns), "must be > 0s")];
}

function durationText(text: string, ns: number): string {
  return Number.isNaN(ns) ? text : formatDuration(ns);
}

function checkChoice(
  webhook: JsonObject,
  at: string,
  name: string,
  choices: readonly string[],
): FieldError[] {
  const value = stringIn(webhook, name);
  if (value === "") return [required(`${at}.${name}`)];
  return choices.includes(value) ? [] : [notSupported(`${at}.${name}`, value, choices)];
}

function checkConnection(connection: JsonObject, at: string): FieldError[] {
  const type = stringIn(connection, "type");
  const field = `${at}.kubeConfigFile`;
  const file = stringIn(connection, "kubeConfigFile");
  if (type === "") return [required(`${at}.type`)];
  if (type === "InClusterConfig") {
    return [invalid(`${at}.type`, type, "an API server is not in a cluster: use KubeConfigFile")];
  }
  if (type !== "KubeConfigFile") {
    return [notSupported(`${at}.type`, type, ["InClusterConfig", "KubeConfigFile"])];
  }
  if (file === "") return [required(field)];
  if (!isAbsolute(file)) return [invalid(field, file, "must be an absolute path")];
  try {
    return statSync(file).isFile() ? [] : [invalid(field, file, "must be a regular file")];
  } catch (error) {
    return [invalid(field, file, `error loading file: ${messageOf(error)}`)];
  }
}

function checkConditions(conditions: readonly JsonObject[], at: string): FieldError[] {
  if (conditions.length > CONDITIONS_MAX) return [tooMany(at, conditions.length, CONDITIONS_MAX)];
  const seen = new Set<string>();
  return conditions.flatMap((condition, index) => {
    const field = `${at}[${index}].expression`;
    const expression = stringIn(condition, "expression");
    if (expression.trim() === "") return [required(field)];
    if (seen.has(expression)) return [duplicate(field, expression)];
    seen.add(expression);
    const { problem } = compileCondition(expression);
    return problem === undefined ? [] : [invalid(field, expression, problem)];
  });
}
