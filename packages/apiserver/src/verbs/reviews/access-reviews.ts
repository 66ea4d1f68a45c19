/** The access reviews of authorization.k8s.io: SubjectAccessReview and its variants. */
import type { AccessAttributes, UserInfo } from "@quorate/auth";
import {
  badRequest,
  type FieldError,
  hasField,
  invalid,
  invalidObject,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { ResourceRequest } from "../../resource-request.ts";
import { readReviewSelector } from "./review-selector.ts";
import { serveReview } from "./serve-review.ts";

const ONE_OF = "exactly one of nonResourceAttributes or resourceAttributes must be specified";

/** Checks the caller's own access. */
export function selfSubjectAccessReview(request: ResourceRequest): Promise<void> {
  return serveReview(request, (review) => decide(request, review, request.user, specErrors(request, review)));
}

/** Checks the access of the user named in the review. */
export function subjectAccessReview(request: ResourceRequest): Promise<void> {
  return serveReview(request, (review) => {
    return decide(request, review, subjectOf(review), [
      ...specErrors(request, review),
      ...subjectErrors(review),
    ]);
  });
}

/** Checks the access of the user named in the review, only in the path's namespace. */
export function localSubjectAccessReview(request: ResourceRequest): Promise<void> {
  return serveReview(request, (review) => {
    const errors = [...specErrors(request, review), ...subjectErrors(review)];
    const namespace = stringIn(objectIn(review.spec, "resourceAttributes"), "namespace");
    if (hasField(review.spec, "resourceAttributes") && namespace !== request.namespace) {
      errors.push(invalid("spec.resourceAttributes.namespace", namespace, "must match metadata.namespace"));
    }
    if (hasField(review.spec, "nonResourceAttributes")) {
      const given = objectIn(review.spec, "nonResourceAttributes");
      errors.push(invalid("spec.nonResourceAttributes", given, "disallowed on this kind of request"));
    }
    return decide(request, review, subjectOf(review), errors);
  });
}

/** What the caller may do in a namespace. */
export function selfSubjectRulesReview(request: ResourceRequest): Promise<void> {
  return serveReview(request, async (review) => {
    const namespace = stringIn(review.spec, "namespace");
    if (namespace === "") throw badRequest("no namespace on request");
    const rules = await request.api.authorizer.rulesOf(request.user, namespace);
    // Compat: kube-apiserver's response omits the spec.
    review.spec = {};
    review.metadata = {};
    review.status = {
      resourceRules: rules.resourceRules,
      nonResourceRules: rules.nonResourceRules,
      incomplete: rules.incomplete,
      ...(rules.evaluationError === undefined ? {} : { evaluationError: rules.evaluationError }),
    } as unknown as JsonObject;
  });
}

async function decide(
  request: ResourceRequest,
  review: KubernetesObject,
  user: UserInfo,
  specProblems: readonly FieldError[],
): Promise<void> {
  const given = objectIn(review.spec, "resourceAttributes");
  const fields = readReviewSelector(given, "fieldSelector");
  const labels = readReviewSelector(given, "labelSelector");
  const errors = [
    ...specProblems,
    ...fields.errors,
    ...labels.errors,
    ...metadataErrors(review, request.namespace !== ""),
  ];
  // Compat: kube-apiserver's error names no kind here.
  if (errors.length > 0) throw invalidObject({ group: "authorization.k8s.io", kind: "" }, "", errors);
  const wanted = { ...attributesOf(review), fieldSelector: fields.text, labelSelector: labels.text };
  const result = await request.api.authorizer.authorize(user, wanted);
  const evaluationError = [result.evaluationError, fields.ignored, labels.ignored].filter(Boolean).join("; ");
  review.status = {
    allowed: result.decision === "allow",
    ...(result.decision === "deny" ? { denied: true } : {}),
    ...(result.reason === "" ? {} : { reason: result.reason }),
    ...(evaluationError === "" ? {} : { evaluationError }),
  };
}

/** Reviews are not stored, so they may not have a name. */
function metadataErrors({ metadata }: KubernetesObject, isNamespaced: boolean): FieldError[] {
  const { managedFields, namespace, ...rest } = metadata;
  // Clients in Go send a creationTimestamp of null.
  const isEmpty = Object.values(rest).every(
    (value) => !value || (typeof value === "object" && Object.keys(value).length === 0),
  );
  if (isEmpty && (isNamespaced || !namespace)) return [];
  const shown = metadata as unknown as JsonObject;
  return [invalid("metadata", shown, isNamespaced ? "must be empty except for namespace" : "must be empty")];
}

function specErrors({ api }: ResourceRequest, { spec }: KubernetesObject): FieldError[] {
  const isResource = hasField(spec, "resourceAttributes");
  const isOther = hasField(spec, "nonResourceAttributes");
  if (isResource !== isOther) return [];
  const given = isOther ? objectIn(spec, "nonResourceAttributes") : null;
  if (api.schema.gates.hasChange("AccessReviewUnionError")) return [invalid("spec", given, ONE_OF)];
  if (!isOther) return [invalid("spec.resourceAttributes", null, ONE_OF)];
  return [
    invalid(
      "spec.nonResourceAttributes",
      given,
      "cannot be specified in combination with resourceAttributes",
    ),
  ];
}

function subjectErrors({ spec }: KubernetesObject): FieldError[] {
  if (stringIn(spec, "user") !== "" || stringsIn(spec, "groups").length > 0) return [];
  return [invalid("spec.user", "", "at least one of user or group must be specified")];
}

function subjectOf({ spec }: KubernetesObject): UserInfo {
  return {
    name: stringIn(spec, "user"),
    uid: stringIn(spec, "uid"),
    groups: stringsIn(spec, "groups"),
    extra: objectIn(spec, "extra") as Record<string, string[]>,
  };
}

function attributesOf({ spec }: KubernetesObject): AccessAttributes {
  const given = objectIn(spec, "resourceAttributes");
  const isResource = hasField(spec, "resourceAttributes");
  const other = objectIn(spec, "nonResourceAttributes");
  return {
    isResource,
    verb: stringIn(isResource ? given : other, "verb"),
    group: stringIn(given, "group"),
    version: stringIn(given, "version") || "*",
    resource: stringIn(given, "resource"),
    subresource: stringIn(given, "subresource"),
    namespace: stringIn(given, "namespace"),
    name: stringIn(given, "name"),
    path: stringIn(other, "path"),
  };
}
