/** Validation of admission policies and their bindings. */
import { cases, long, times } from "../../src/cases.ts";
import { BAD_RULES, MATCH_CONDITIONS, POLICIES } from "./objects.ts";

const paramKind = { apiVersion: "v1", kind: "ConfigMap" };
const badMatch = { matchPolicy: "", namespaceSelector: { matchLabels: { "a b": "c" } }, objectSelector: { matchExpressions: [{}] }, resourceRules: [{ ...BAD_RULES[2], operations: ["DELETE"], resourceNames: ["a", "a", "a/b"] }], excludeResourceRules: BAD_RULES };

export default cases({}, (c) => {
  // Quorate type-checks stored policies itself, which kube-controller-manager does for kube-apiserver.
  const [validating, mutating, validatingBinding] = POLICIES.map((base) => {
    const x = c.kind(base).using({ without: ["status", "managedFields"] });
    const { kind } = base;
    const spec = x.at("spec");
    const each = (path: string, values: readonly unknown[]) => { for (const [index, value] of values.entries()) spec.create(`${kind} ${path} ${index}`, { [path]: value }); };
    x.create(kind);
    x.create(`empty ${kind}`, { spec: {}, "metadata.name": "a.static.k8s.io" });
    x.merge(`${kind} labels`, { metadata: { labels: { a: "b" } } });
    if (kind.endsWith("Binding")) {
      each("policyName", ["A"]);
      each("matchResources", [{}, badMatch]);
      each("paramRef", [{}, { name: "a", parameterNotFoundAction: "Deny" }, { name: "a/b", selector: { matchLabels: { "a b": "c" } }, parameterNotFoundAction: "Skip" }]);
      x.merge(`${kind} spec`, { spec: { policyName: "other" } });
      x.table(kind, { "spec.paramRef": { selector: { matchLabels: { a: "b" } }, parameterNotFoundAction: "Allow" } });
      return x;
    }
    each("failurePolicy", [""]);
    each("matchConstraints", [{}, badMatch]);
    each("matchConditions", MATCH_CONDITIONS);
    each("paramKind", [paramKind, {}, { apiVersion: "a/b/c", kind: "a b" }, { apiVersion: "A/V", kind: "A" }, { apiVersion: "/", kind: "A" }]);
    each("variables", [[{ name: "a", expression: "1" }, { name: "b", expression: "variables.a + 1" }], [{}, { name: "in", expression: "variables.c" }, { name: "c", expression: "params.a" }]]);
    const from = { "spec.matchConditions": MATCH_CONDITIONS[0], "spec.variables": [{ name: "a", expression: "true" }] };
    x.merge(`${kind} paramKind`, { spec: { paramKind } }, { from });
    x.merge(`${kind} conditions`, { spec: { matchConditions: MATCH_CONDITIONS[1] } }, { from });
    x.table(kind, { "spec.paramKind": paramKind });
    return x;
  });

  const policy = validating!.at("spec");
  policy.each("validations[0]", [{}, { expression: "1", message: " ", messageExpression: " ", reason: "" }, { expression: "true", message: "a\nb", messageExpression: "1", reason: "Gone" }, { expression: "true", message: "a\n", messageExpression: "'a'", reason: "Forbidden" }, { expression: "true", messageExpression: "string(authorizer)" }]);
  const annotation = { key: "a", valueExpression: "'b'" };
  policy.each("auditAnnotations", [[annotation], [annotation, { key: "a", valueExpression: " 1 " }, {}, { key: "a b", valueExpression: long(5121) }], times(21, (index) => ({ ...annotation, key: `k${index}` }))]);
  policy.create("annotation without a name", { auditAnnotations: [annotation], "/metadata.name": undefined });
  policy.merge("stored expressions", { spec: { failurePolicy: "Ignore" } }, { from: { auditAnnotations: [annotation], "validations[0].messageExpression": "'a'" } });
  for (const fieldRef of ["spec.validations[0].expression", " ", "a[", "a[x]"]) policy.merge(`fieldRef ${fieldRef}`, { status: { typeChecking: { expressionWarnings: [{ fieldRef, warning: "w" }] } } }, { sub: "status" });
  policy.merge("empty status entries", { status: { typeChecking: { expressionWarnings: [{}] }, conditions: [{}] } }, { sub: "status" });

  const applyConfiguration = { expression: "Object{}" };
  const mutation = mutating!.at("spec");
  mutation.each("mutations[0]", [{}, { patchType: "Merge" }, { patchType: "JSONPatch", applyConfiguration }, { patchType: "ApplyConfiguration", jsonPatch: {} }, { patchType: "JSONPatch", jsonPatch: {} }, { patchType: "ApplyConfiguration", applyConfiguration: {} }, { patchType: "JSONPatch", jsonPatch: { expression: "1" } }, { patchType: "ApplyConfiguration", applyConfiguration: { expression: "1" } }, { patchType: "ApplyConfiguration", applyConfiguration }]);
  mutation.each("reinvocationPolicy", ["Always"]);
  mutation.update("stored apply configuration", { reinvocationPolicy: "IfNeeded" }, { from: { "mutations[0]": { patchType: "ApplyConfiguration", applyConfiguration } } });
  validatingBinding!.each("spec.validationActions", [["Deny", "Warn"], ["Audit", "Audit", "Log"]]);
});
