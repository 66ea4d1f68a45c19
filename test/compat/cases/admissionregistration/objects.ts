/** Valid webhook configurations, policies and bindings. They match a resource that does not exist. */

const apiVersion = "admissionregistration.k8s.io/v1";
const rule = { operations: ["CREATE"], apiGroups: ["none.example.com"], apiVersions: ["v1"], resources: ["things"] };
const matchConstraints = { resourceRules: [rule] };

/** With one webhook. */
export const webhookConfiguration = (type: "Mutating" | "Validating") => ({ apiVersion, kind: `${type}WebhookConfiguration`, webhooks: [{ name: "a.example.com", clientConfig: { service: { namespace: "none", name: "none" } }, rules: [rule], sideEffects: "None", admissionReviewVersions: ["v1"] }] });

/** The validating policy, the mutating one, and their bindings. */
export const POLICIES = [
  { apiVersion, kind: "ValidatingAdmissionPolicy", spec: { matchConstraints, validations: [{ expression: "true" }] } },
  { apiVersion, kind: "MutatingAdmissionPolicy", spec: { matchConstraints, reinvocationPolicy: "Never", mutations: [{ patchType: "JSONPatch", jsonPatch: { expression: "[JSONPatch{op: 'remove', path: '/a'}]" } }] } },
  { apiVersion, kind: "ValidatingAdmissionPolicyBinding", spec: { policyName: "none", validationActions: ["Deny"] } },
  { apiVersion, kind: "MutatingAdmissionPolicyBinding", spec: { policyName: "none" } },
] as const;

/** Rules with every kind of error. */
export const BAD_RULES = [
  {},
  { operations: ["*", "GET"], apiGroups: ["*", "a"], apiVersions: ["*", ""], resources: ["*/*", ""], scope: "All" },
  { ...rule, resources: ["a/*", "a/b", "*/c", "d/c", "*", "e"] },
];

/** Lists of match conditions; the first is valid. */
export const MATCH_CONDITIONS = [
  [{ name: "a", expression: " true " }],
  [{}, { name: "a b", expression: "1" }, { name: "a", expression: "params.a" }, { name: "a", expression: "a +" }],
  Array.from({ length: 65 }, (_, index) => ({ name: `c${index}`, expression: "true" })),
];
