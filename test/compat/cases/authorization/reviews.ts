/** Validation of access reviews, TokenReviews and TokenRequests. */
import { cases } from "../../src/cases.ts";

const resourceAttributes = { verb: "get", resource: "pods" };
const nonResourceAttributes = { verb: "get", path: "/a" };
const requirements = [{}, { key: "a b", operator: "In" }, { key: "a", operator: "Exists", values: ["a b"] }, { key: "a", operator: "Near", values: ["b"] }];

export default cases({}, (c) => {
  for (const [kind, path] of [["SubjectAccessReview", ""], ["SelfSubjectAccessReview", ""], ["LocalSubjectAccessReview", "namespaces/{ns}/"]] as const) {
    const user = kind.startsWith("Self") ? undefined : "nobody";
    const review = (title: string, spec: object, metadata = {}) => c.request(`${kind}: ${title}`, `POST /apis/authorization.k8s.io/v1/${path}${kind.toLowerCase()}s`, { apiVersion: "authorization.k8s.io/v1", kind, metadata, spec });
    const namespace = c.namespace;
    review("valid", { user, resourceAttributes: { ...resourceAttributes, namespace } });
    review("empty", {});
    review("both attributes", { user, resourceAttributes, nonResourceAttributes });
    review("with a name", { user, nonResourceAttributes }, { name: "a" });
    for (const [title, selector] of Object.entries({ empty: {}, raw: { rawSelector: "a=b" }, unparsable: { rawSelector: "a b c" }, both: { rawSelector: "a=b", requirements }, "unknown operator": { requirements: requirements.slice(3) } })) review(`selectors: ${title}`, { user, resourceAttributes: { ...resourceAttributes, namespace, fieldSelector: selector, labelSelector: selector } });
  }

  const apiVersion = "authentication.k8s.io/v1";
  c.request("TokenReview without a token", `POST /apis/${apiVersion}/tokenreviews`, { apiVersion, kind: "TokenReview", spec: {} });
  const token = (title: string, spec: object) => c.request(`TokenRequest: ${title}`, "POST /api/v1/namespaces/{ns}/serviceaccounts/default/token", { apiVersion, kind: "TokenRequest", spec: { audiences: ["a"], ...spec } }, { only: ["spec"] });
  for (const expirationSeconds of [undefined, 599, 600, 2 ** 32 + 1]) token(`${expirationSeconds} seconds`, { expirationSeconds });
  token("bound to a ConfigMap", { boundObjectRef: { apiVersion: "v1", kind: "ConfigMap", name: "a" } });
  token("attestations without a webhook", { attestations: { admissionReviewAPIGroups: ["*"] } });
  const boundObjectRef = { apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration", name: "a" };
  token("webhook with two audiences", { boundObjectRef, audiences: ["a", "b"] });
  for (const attestations of [{ other: ["a"] }, ...[[], [""], ["A"], ["*"]].map((groups) => ({ admissionReviewAPIGroups: groups }))]) token(`webhook with ${JSON.stringify(attestations)}`, { boundObjectRef, attestations });
});
