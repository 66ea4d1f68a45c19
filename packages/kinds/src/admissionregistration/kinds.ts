/** The kinds of the admissionregistration.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import {
  mutatingPolicyCells,
  policyBindingCells,
  validatingPolicyCells,
  webhookConfigurationCells,
} from "./columns.ts";
import { admissionregistrationDefaults } from "./defaults.ts";
import {
  validateMutatingBinding,
  validateMutatingPolicy,
  validatePolicyStatus,
  validateValidatingBinding,
  validateValidatingPolicy,
} from "./validation/policies.ts";
import { validateWebhooks } from "./validation/webhooks.ts";
import { webhookWarnings } from "./warnings.ts";

const WEBHOOK_COLUMNS = "Name/name Webhooks:integer Age";
const POLICY_BINDING_COLUMNS = "Name/name PolicyName ParamRef Age";

/** The rules, columns and defaults of each kind. */
export const admissionregistrationGroup: ApiGroup = {
  name: "admissionregistration.k8s.io",
  kinds: {
    MutatingAdmissionPolicy: {
      generationOf: ["spec"],
      validate: (object) => validateMutatingPolicy(object),
      validateUpdate: validateMutatingPolicy,
      columns: "Name/name Mutations:integer ParamKind Age",
      cells: mutatingPolicyCells,
    },
    MutatingAdmissionPolicyBinding: {
      generationOf: ["spec"],
      validate: (object) => validateMutatingBinding(object),
      validateUpdate: validateMutatingBinding,
      columns: POLICY_BINDING_COLUMNS,
      cells: policyBindingCells,
    },
    MutatingWebhookConfiguration: {
      generationOf: ["webhooks"],
      validate: (object) => validateWebhooks(object),
      validateUpdate: validateWebhooks,
      warnings: webhookWarnings,
      columns: WEBHOOK_COLUMNS,
      cells: webhookConfigurationCells,
    },
    ValidatingAdmissionPolicy: {
      generationOf: ["spec"],
      statusResetsMetadata: true,
      validate: (object) => validateValidatingPolicy(object),
      validateUpdate: validateValidatingPolicy,
      validateStatus: validatePolicyStatus,
      columns: "Name/name Validations:integer ParamKind Age",
      cells: validatingPolicyCells,
    },
    ValidatingAdmissionPolicyBinding: {
      generationOf: ["spec"],
      validate: (object) => validateValidatingBinding(object),
      validateUpdate: validateValidatingBinding,
      columns: POLICY_BINDING_COLUMNS,
      cells: policyBindingCells,
    },
    ValidatingWebhookConfiguration: {
      generationOf: ["webhooks"],
      validate: (object) => validateWebhooks(object),
      validateUpdate: validateWebhooks,
      warnings: webhookWarnings,
      columns: WEBHOOK_COLUMNS,
      cells: webhookConfigurationCells,
    },
  },
  defaults: admissionregistrationDefaults,
};
