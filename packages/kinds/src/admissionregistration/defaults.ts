/** Defaults of admission webhook configurations and admission policies. */
import type { JsonObject } from "@quorate/object";
import { type Defaulter, type Defaulters, fillNil } from "@quorate/schema";
import { defaultServicePort } from "../generic/defaults.ts";

function matching(object: JsonObject): void {
  fillNil(object, "matchPolicy", "Equivalent");
  fillNil(object, "namespaceSelector", {});
  fillNil(object, "objectSelector", {});
}

function webhook(object: JsonObject): void {
  fillNil(object, "failurePolicy", "Fail");
  matching(object);
  fillNil(object, "timeoutSeconds", 10);
}

function mutatingWebhook(object: JsonObject): void {
  webhook(object);
  fillNil(object, "reinvocationPolicy", "Never");
}

const scope: Defaulter = (object) => fillNil(object, "scope", "*");
const failurePolicy: Defaulter = (object) => fillNil(object, "failurePolicy", "Fail");

function ofAdmission(version: string): Record<string, Defaulter> {
  const prefix = `io.k8s.api.admissionregistration.${version}.`;
  return {
    [`${prefix}ValidatingWebhook`]: webhook,
    [`${prefix}MutatingWebhook`]: mutatingWebhook,
    [`${prefix}RuleWithOperations`]: scope,
    [`${prefix}NamedRuleWithOperations`]: scope,
    [`${prefix}ServiceReference`]: defaultServicePort,
    [`${prefix}ValidatingAdmissionPolicySpec`]: failurePolicy,
    [`${prefix}MutatingAdmissionPolicySpec`]: failurePolicy,
    [`${prefix}MatchResources`]: matching,
  };
}

/** Defaulters by OpenAPI model name. */
export const admissionregistrationDefaults: Defaulters = {
  ...ofAdmission("v1"),
  ...ofAdmission("v1beta1"),
  ...ofAdmission("v1alpha1"),
  "io.k8s.api.admissionregistration.v1alpha1.ParamRef": (object) =>
    fillNil(object, "parameterNotFoundAction", "Deny"),
};
