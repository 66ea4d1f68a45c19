/**
 * CRDs in protected groups (`*.k8s.io`, `*.kubernetes.io`) need the api-approved.kubernetes.io annotation.
 */
import {
  type FieldError,
  goQuote,
  invalid,
  type KubernetesObject,
  required,
  stringIn,
} from "@quorate/object";

/** A condition of a CRD's status, without its timestamp. */
export interface CrdCondition {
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

/** The API approval condition; undefined for groups that are not protected. */
export function approvalCondition(crd: KubernetesObject): CrdCondition | undefined {
  if (!PROTECTED.test(stringIn(crd.spec, "group"))) return undefined;
  const type = "KubernetesAPIApprovalPolicyConformant";
  const given = annotationOf(crd);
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

/** Errors if the annotation is missing or invalid; an update may keep the state it had. */
export function approvalErrors(crd: KubernetesObject, current: KubernetesObject | undefined): FieldError[] {
  const state = approvalCondition(crd);
  if (state === undefined || (current && approvalCondition(current)?.reason === state.reason)) return [];
  if (state.reason === "MissingAnnotation") return [required(FIELD, state.message)];
  if (state.reason !== "InvalidAnnotation") return [];
  return [invalid(FIELD, annotationOf(crd), state.message)];
}

function annotationOf({ metadata }: KubernetesObject): string {
  return metadata.annotations?.[ANNOTATION] ?? "";
}
