/** The kinds of the admissionregistration.k8s.io API group. */
import type * as v1 from "@quorate/schema/api/admissionregistration/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import {
  mutatingPolicyCells,
  policyBindingCells,
  validatingPolicyCells,
  webhookConfigurationCells,
} from "./columns.ts";
import { admissionregistrationDefaults } from "./defaults.ts";
import { validateMutatingBinding, validateValidatingBinding } from "./validation/bindings.ts";
import {
  validateMutatingPolicy,
  validatePolicyStatus,
  validateValidatingPolicy,
} from "./validation/policies.ts";
import { validateWebhooks } from "./validation/webhooks.ts";
import { staticSuffixWarnings, webhookWarnings } from "./warnings.ts";

const policyRules = { generationOf: ["spec"], warnings: staticSuffixWarnings };
const bindingRules = {
  ...policyRules,
  columns: "Name/name PolicyName ParamRef Age",
  cells: policyBindingCells,
};

/** A validating webhook is a mutating one without a reinvocation policy. */
const webhookConfiguration = defineKind<v1.MutatingWebhookConfiguration>({
  generationOf: ["webhooks"],
  ...onCreateAndUpdate(validateWebhooks),
  warnings: webhookWarnings,
  columns: "Name/name Webhooks:integer Age",
  cells: webhookConfigurationCells,
});

/** The rules, columns and defaults of each kind. */
export const admissionregistrationGroup: ApiGroup = {
  name: "admissionregistration.k8s.io",
  kinds: {
    MutatingAdmissionPolicy: defineKind<v1.MutatingAdmissionPolicy>({
      ...policyRules,
      ...onCreateAndUpdate(validateMutatingPolicy),
      columns: "Name/name Mutations:integer ParamKind Age",
      cells: mutatingPolicyCells,
    }),
    MutatingAdmissionPolicyBinding: defineKind<v1.MutatingAdmissionPolicyBinding>({
      ...bindingRules,
      ...onCreateAndUpdate(validateMutatingBinding),
    }),
    MutatingWebhookConfiguration: webhookConfiguration,
    ValidatingAdmissionPolicy: defineKind<v1.ValidatingAdmissionPolicy>({
      ...policyRules,
      statusResetsMetadata: true,
      ...onCreateAndUpdate(validateValidatingPolicy),
      validateStatus: validatePolicyStatus,
      columns: "Name/name Validations:integer ParamKind Age",
      cells: validatingPolicyCells,
    }),
    ValidatingAdmissionPolicyBinding: defineKind<v1.ValidatingAdmissionPolicyBinding>({
      ...bindingRules,
      ...onCreateAndUpdate(validateValidatingBinding),
    }),
    ValidatingWebhookConfiguration: webhookConfiguration,
  },
  defaults: admissionregistrationDefaults,
};
