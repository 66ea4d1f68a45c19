/** Validation of webhook configurations. */
import { cases } from "../../src/cases.ts";
import { BAD_RULES, MATCH_CONDITIONS, webhookConfiguration } from "./objects.ts";

export default cases({}, (c) => {
  for (const type of ["Mutating", "Validating"] as const) {
    const base = webhookConfiguration(type);
    const x = c.kind(base);
    const hook = x.at("webhooks[0]");
    const each = (path: string, values: readonly unknown[]) => { for (const [index, value] of values.entries()) hook.create(`${type} ${path} ${index}`, { [path]: value }); };
    x.create(type);
    x.create(`${type} with a reserved name`, { "metadata.name": "a.static.k8s.io" });
    x.create(`${type} with an empty and a repeated webhook`, { webhooks: [{}, ...base.webhooks, ...base.webhooks] });
    hook.create(`${type} with bad values`, { name: "a.b", failurePolicy: "", matchPolicy: "Any", sideEffects: "Some", timeoutSeconds: 31, reinvocationPolicy: "Always", namespaceSelector: { matchLabels: { "a b": "c" } }, objectSelector: { matchExpressions: [{ key: "a", operator: "In", values: ["a b"] }] }, rules: BAD_RULES });
    each("admissionReviewVersions", [["v2"], ["v1", "v1", "V"]]);
    each("clientConfig", [{ url: "https://example.com/a" }, { url: "http://u@/a?b#c" }, { url: "https://a", service: {} }, { service: { name: "s" } }, { service: { namespace: "n", port: 0, path: "a//B" } }]);
    each("matchConditions", MATCH_CONDITIONS);
    each("rules[0].resources", [["e", "*"], ["*", "a/b"]]);
    const reviews = { "rules[0].apiGroups": ["authorization.k8s.io", "authentication.k8s.io"], "rules[0].resources": ["tokenreviews", "subjectaccessreviews", "localsubjectaccessreviews", "tokenreviews"] };
    hook.create(`${type} for reviews`, reviews);
    hook.create(`${type} for reviews and all`, { ...reviews, "rules[0].resources": ["tokenreviews", "*"] });
    hook.update(`${type} for reviews`, reviews, { from: { matchConditions: MATCH_CONDITIONS[0] } });
    hook.update(`${type} conditions`, { "matchConditions[+]": { name: "b", expression: "1" } }, { from: { matchConditions: MATCH_CONDITIONS[0] } });
    x.update(`${type} with bad values`, { "webhooks[+]": { ...base.webhooks[0], sideEffects: "Unknown", admissionReviewVersions: ["v2"] } });
    x.update(`${type} labels`, { "metadata.labels": { a: "b" } });
    x.table(type);
  }
});
