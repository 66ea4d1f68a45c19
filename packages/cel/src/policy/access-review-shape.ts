/** The type of `request` in match conditions of authorizers: a SubjectAccessReviewSpec of version v1. */
import type { Shape } from "../type/shape.ts";
import { listOf, mapOf, STRING } from "../type/type.ts";
import { object, plainList } from "./request-shapes.ts";

const TEXTS = listOf(STRING);

const requirement = object("kubernetes.SelectorRequirement", {
  ...{ key: STRING, operator: STRING, values: TEXTS },
});
const selector = (name: string): Shape =>
  object(name, { rawSelector: STRING, requirements: plainList(requirement) });

const resourceAttributes = object("kubernetes.ResourceAttributes", {
  ...{ namespace: STRING, verb: STRING, group: STRING, version: STRING },
  ...{ resource: STRING, subresource: STRING, name: STRING },
  fieldSelector: selector("kubernetes.FieldSelectorAttributes"),
  labelSelector: selector("kubernetes.LabelSelectorAttributes"),
});

/** The attributes of an authorization request, including empty strings. */
export const ACCESS_REVIEW: Shape = object("kubernetes.SubjectAccessReviewSpec", {
  resourceAttributes,
  nonResourceAttributes: object("kubernetes.NonResourceAttributes", { path: STRING, verb: STRING }),
  ...{ user: STRING, groups: TEXTS, extra: mapOf(STRING, TEXTS), uid: STRING },
});
