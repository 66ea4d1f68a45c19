/**
 * The file of --authorization-config (AuthorizationConfiguration): authorizers in their order, decoded
 * strictly and validated with kube-apiserver's messages.
 */

import { aggregateText, type ConfigurationForm, type FieldShape, readStrictly } from "@quorate/config";
import { type JsonObject, objectIn, objectsIn, parseDuration, stringIn, textOf } from "@quorate/object";
import type { OwnAuthorizerSettings, WebhookAuthorizerSettings } from "./authorization-settings.ts";
import { checkAuthorization } from "./check-authorization.ts";

/** A webhook whose kubeconfig has not been read yet. */
export type ConfiguredWebhook = Omit<WebhookAuthorizerSettings, "endpoint"> & { readonly kubeconfig: string };
/** One authorizer of the file. */
export type ConfiguredAuthorizer = OwnAuthorizerSettings | ConfiguredWebhook;

const GROUP = "apiserver.config.k8s.io";
const WEBHOOK: FieldShape = {
  authorizedTTL: "text",
  cacheAuthorizedRequests: "boolean",
  unauthorizedTTL: "text",
  cacheUnauthorizedRequests: "boolean",
  timeout: "text",
  failurePolicy: "text",
  subjectAccessReviewVersion: "text",
  matchConditionSubjectAccessReviewVersion: "text",
  connectionInfo: { type: "text", kubeConfigFile: "text" },
  matchConditions: [{ expression: "text" }],
};
const FORM: ConfigurationForm = {
  kind: "AuthorizationConfiguration",
  apiVersions: [`${GROUP}/v1`, `${GROUP}/v1beta1`, `${GROUP}/v1alpha1`],
  fields: { authorizers: [{ type: "text", name: "text", webhook: WEBHOOK }] },
};

const NS_PER_MS = 1e6;
/** The default cache TTL of a webhook's responses that allow. */
export const ALLOWED_TTL_MS = 300_000;
/** The default cache TTL of its other responses. */
export const UNAUTHORIZED_TTL_MS = 30_000;

/**
 * `required`: types that have to stay in the file, since they were there at the start; Node and RBAC can't be
 * added by a reload. Throws an Error that names the fields and what is wrong with them.
 */
export function readAuthorizationConfiguration(
  content: unknown,
  required?: readonly string[],
): ConfiguredAuthorizer[] {
  const given = readStrictly(content, FORM);
  const errors = checkAuthorization(given);
  if (errors.length > 0) throw new Error(aggregateText(errors.map(textOf)));
  const authorizers = objectsIn(given, "authorizers").map(authorizerOf);
  const own = authorizers.filter(({ type }) => type !== "Webhook");
  const problems = own
    .filter(({ type, name }) => name !== type.toLowerCase())
    .map(({ type, name }) => `expected name ${type.toLowerCase()} for authorizer ${type} instead of ${name}`);
  const types = new Set<string>(own.map(({ type }) => type));
  const missing = (required ?? []).filter((type) => !types.has(type));
  if (missing.length > 0) problems.push(`missing required types: [${missing.sort().join(" ")}]`);
  for (const type of required ? ["ABAC", "Node", "RBAC"] : []) {
    if (!types.has(type) || required!.includes(type)) continue;
    problems.push(`authorizer type ${type} is not allowed if it was not enabled at initial server startup`);
  }
  if (problems.length > 0) throw new Error(aggregateText(problems));
  return authorizers;
}

function authorizerOf(given: JsonObject): ConfiguredAuthorizer {
  const [type, name] = [stringIn(given, "type"), stringIn(given, "name")];
  if (type !== "Webhook") return { type: type as OwnAuthorizerSettings["type"], name };
  const webhook = objectIn(given, "webhook");
  const ttlMs = (field: string, cache: string, initialMs: number): number =>
    webhook[cache] === false ? 0 : durationMs(webhook, field) || initialMs;
  return {
    type,
    name,
    kubeconfig: stringIn(objectIn(webhook, "connectionInfo"), "kubeConfigFile"),
    version: stringIn(webhook, "subjectAccessReviewVersion") as "v1" | "v1beta1",
    timeoutMs: durationMs(webhook, "timeout"),
    allowedTtlMs: ttlMs("authorizedTTL", "cacheAuthorizedRequests", ALLOWED_TTL_MS),
    unauthorizedTtlMs: ttlMs("unauthorizedTTL", "cacheUnauthorizedRequests", UNAUTHORIZED_TTL_MS),
    onFailure: stringIn(webhook, "failurePolicy") === "Deny" ? "deny" : "noOpinion",
    matchConditions: objectsIn(webhook, "matchConditions").map((one) => stringIn(one, "expression")),
  };
}

function durationMs(webhook: JsonObject, field: string): number {
  const text = stringIn(webhook, field);
  return text === "" ? 0 : parseDuration(text) / NS_PER_MS;
}
