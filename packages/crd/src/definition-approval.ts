/**
 * Groups of the Kubernetes project (`*.k8s.io`, `*.kubernetes.io`) want a word on who has approved the API.
 */
import {
  type FieldError,
  goQuote,
  invalid,
  type KubernetesObject,
  required,
  stringIn,
} from "@quorate/object";

/** A condition of a definition's status, but for its time. */
export interface DefinitionCondition {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

const ANNOTATION = "api-approved.kubernetes.io";
const FIELD = `metadata.annotations[${ANNOTATION}]`;
const PROTECTED = /(?:^|\.)(?:k8s|kubernetes)\.io$/;
const WANTED = `protected groups must have approval annotation ${goQuote(ANNOTATION)}`;
const SEE = "see https://github.com/kubernetes/enhancements/pull/1111";

/** The condition that says so; undefined for groups of everybody else. */
export function approvalCondition(definition: KubernetesObject): DefinitionCondition | undefined {
  if (!PROTECTED.test(stringIn(definition.spec, "group"))) return undefined;
  const type = "KubernetesAPIApprovalPolicyConformant";
  const given = annotationOf(definition);
  if (given === "") {
    return { type, status: "False", reason: "MissingAnnotation", message: `${WANTED}, ${SEE}` };
  }
  if (given.startsWith("unapproved")) {
    const message = `not approved: ${goQuote(given)}`;
    return { type, status: "False", reason: "UnapprovedAnnotation", message };
  }
  if (/^[a-z][a-z0-9+.-]*:\/\/[^/\s]+/i.test(given)) {
    return { type, status: "True", reason: "ApprovedAnnotation", message: `approved in ${given}` };
  }
  const message = `${WANTED} with either a URL or a reason starting with "unapproved", ${SEE}`;
  return { type, status: "False", reason: "InvalidAnnotation", message };
}

/** Findings where the word is missing; what was so before an update may stay. */
export function approvalErrors(
  definition: KubernetesObject,
  current: KubernetesObject | undefined,
): FieldError[] {
  const state = approvalCondition(definition);
  if (state === undefined || (current && approvalCondition(current)?.reason === state.reason)) return [];
  if (state.reason === "MissingAnnotation") return [required(FIELD, state.message)];
  if (state.reason !== "InvalidAnnotation") return [];
  return [invalid(FIELD, annotationOf(definition), state.message)];
}

function annotationOf({ metadata }: KubernetesObject): string {
  return metadata.annotations?.[ANNOTATION] ?? "";
}
