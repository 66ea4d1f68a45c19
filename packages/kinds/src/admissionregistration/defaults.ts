/** Defaults of admission webhook configurations and admission policies. */
import { type Defaulters, fillNil } from "@quorate/schema";
import type { MatchResources, ValidatingWebhook } from "@quorate/schema/api/admissionregistration/v1";
import { defaultServicePort } from "../generic/defaults.ts";

function matching(match: MatchResources): void {
  fillNil(match, "matchPolicy", "Equivalent");
  fillNil(match, "namespaceSelector", {});
  fillNil(match, "objectSelector", {});
}

function webhook(hook: ValidatingWebhook): void {
  failurePolicy(hook);
  matching(hook);
  fillNil(hook, "timeoutSeconds", 10);
}

const scope = (rule: { scope?: string }) => fillNil(rule, "scope", "*");
const failurePolicy = (spec: { failurePolicy?: string }) => fillNil(spec, "failurePolicy", "Fail");

/** Defaulters by OpenAPI model name. */
export const admissionregistrationDefaults: Defaulters = {
  "io.k8s.api.admissionregistration.v1.ValidatingWebhook": webhook,
  "io.k8s.api.admissionregistration.v1.MutatingWebhook": (hook) => {
    webhook(hook);
    fillNil(hook, "reinvocationPolicy", "Never");
  },
  "io.k8s.api.admissionregistration.v1.RuleWithOperations": scope,
  "io.k8s.api.admissionregistration.v1.NamedRuleWithOperations": scope,
  "io.k8s.api.admissionregistration.v1.ServiceReference": defaultServicePort,
  "io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec": failurePolicy,
  "io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec": failurePolicy,
  "io.k8s.api.admissionregistration.v1.MatchResources": matching,
  "io.k8s.api.admissionregistration.v1beta1.NamedRuleWithOperations": scope,
  "io.k8s.api.admissionregistration.v1beta1.ServiceReference": defaultServicePort,
  "io.k8s.api.admissionregistration.v1beta1.ValidatingAdmissionPolicySpec": failurePolicy,
  "io.k8s.api.admissionregistration.v1beta1.MutatingAdmissionPolicySpec": failurePolicy,
  "io.k8s.api.admissionregistration.v1beta1.MatchResources": matching,
  "io.k8s.api.admissionregistration.v1alpha1.NamedRuleWithOperations": scope,
  "io.k8s.api.admissionregistration.v1alpha1.ValidatingAdmissionPolicySpec": failurePolicy,
  "io.k8s.api.admissionregistration.v1alpha1.MutatingAdmissionPolicySpec": failurePolicy,
  "io.k8s.api.admissionregistration.v1alpha1.MatchResources": matching,
  "io.k8s.api.admissionregistration.v1alpha1.ParamRef": (ref) =>
    fillNil(ref, "parameterNotFoundAction", "Deny"),
};
