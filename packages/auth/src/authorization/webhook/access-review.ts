/**
 * The SubjectAccessReview (authorization.k8s.io) that kube-apiserver sends to a webhook, and its response.
 */

import { lookupTable } from "@quorate/base";
import {
  type FieldRequirement,
  isTrueIn,
  type JsonObject,
  type LabelRequirement,
  parseFieldSelector,
  parseLabelSelector,
  stringIn,
} from "@quorate/object";
import { type JsonShape, readReviewStatus } from "@quorate/webhook";
import type { UserInfo } from "../../authentication/user-info.ts";
import type { AccessAttributes, AuthorizationResult } from "../authorizer.ts";

/** One requirement of a selector, in the API's form. */
interface SelectorRequirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** SubjectAccessReviewSpec of version v1; empty parts are left out. */
export type AccessReviewSpec = JsonObject;

const STATUS: JsonShape = {
  allowed: "boolean",
  denied: "boolean",
  reason: "string",
  evaluationError: "string",
};

const LABEL_OPERATORS: Readonly<Record<string, string>> = lookupTable({
  in: "In",
  "=": "In",
  "==": "In",
  notin: "NotIn",
  "!=": "NotIn",
  exists: "Exists",
  "!": "DoesNotExist",
});

/** In the order of kube-apiserver's fields, so that equal requests have equal strings. */
export function accessReviewSpec(user: UserInfo, wanted: AccessAttributes): AccessReviewSpec {
  const { isResource, verb, path } = wanted;
  const about = isResource
    ? { resourceAttributes: resourceAttributes(wanted) }
    : { nonResourceAttributes: withoutEmpty({ path, verb }) };
  const extra = Object.fromEntries(
    Object.keys(user.extra)
      .sort()
      .map((key) => [key, user.extra[key]]),
  );
  return {
    ...about,
    ...withoutEmpty({ user: user.name }),
    ...(user.groups.length > 0 && { groups: user.groups }),
    ...(Object.keys(extra).length > 0 && { extra }),
    ...withoutEmpty({ uid: user.uid }),
  } as unknown as JsonObject;
}

function resourceAttributes(wanted: AccessAttributes): unknown {
  const { namespace, verb, group, version, resource, subresource, name } = wanted;
  const fields = requirementsOf(wanted.fieldSelector, fieldRequirements);
  const labels = requirementsOf(wanted.labelSelector, labelRequirements);
  return {
    ...withoutEmpty({ namespace, verb, group, version, resource, subresource, name }),
    ...(fields.length > 0 && { fieldSelector: { requirements: fields } }),
    ...(labels.length > 0 && { labelSelector: { requirements: labels } }),
  };
}

/** Selectors only narrow the request: one that can't be read is left out. */
function requirementsOf(
  text: string | undefined,
  read: (text: string) => readonly SelectorRequirement[],
): readonly SelectorRequirement[] {
  if (!text) return [];
  try {
    return read(text);
  } catch {
    return [];
  }
}

function fieldRequirements(text: string): readonly SelectorRequirement[] {
  return parseFieldSelector(text).requirements.map(({ field, operator, value }: FieldRequirement) => ({
    key: field,
    operator: operator === "=" ? "In" : "NotIn",
    values: [value],
  }));
}

function labelRequirements(text: string): readonly SelectorRequirement[] {
  return parseLabelSelector(text).requirements.flatMap(({ key, operator, values }: LabelRequirement) => {
    const name = LABEL_OPERATORS[operator];
    return name === undefined ? [] : [{ key, operator: name, ...(values.length > 0 && { values }) }];
  });
}

function withoutEmpty(texts: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== ""));
}

/** The body of a request; v1beta1 has another name for the groups. */
export function accessReviewText(spec: AccessReviewSpec, version: "v1" | "v1beta1"): string {
  const rename = ([name, value]: [string, unknown]) => [name === "groups" ? "group" : name, value] as const;
  const inVersion = version === "v1" ? spec : Object.fromEntries(Object.entries(spec).map(rename));
  return JSON.stringify({
    kind: "SubjectAccessReview",
    apiVersion: `authorization.k8s.io/${version}`,
    metadata: {},
    spec: inVersion,
    status: { allowed: false },
  });
}

/** The decision in a webhook's response; throws an Error if the response is invalid. */
export function readAccessReview(result: unknown): AuthorizationResult {
  const status = readReviewStatus(result, "SubjectAccessReview", STATUS);
  const reason = stringIn(status, "reason");
  const isAllowed = isTrueIn(status, "allowed");
  if (!isTrueIn(status, "denied")) return { decision: isAllowed ? "allow" : "noOpinion", reason };
  if (!isAllowed) return { decision: "deny", reason };
  const evaluationError = "webhook subject access review returned both allow and deny response";
  return { decision: "deny", reason, evaluationError };
}
