import { textOf } from "@quorate/object";
import test from "ava";
import {
  validateMutatingBinding,
  validateValidatingBinding,
} from "../src/admissionregistration/validation/bindings.ts";
import {
  validateMutatingPolicy,
  validateValidatingPolicy,
} from "../src/admissionregistration/validation/policies.ts";
import { context } from "./support/context.ts";

const matchConstraints = {
  matchPolicy: "Equivalent",
  namespaceSelector: {},
  objectSelector: {},
  resourceRules: [
    { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"], scope: "*" },
  ],
};

function policy(kind: string, spec: object, name = "p"): never {
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind,
    metadata: { name },
    spec: { failurePolicy: "Fail", matchConstraints, ...spec },
  } as never;
}

function validating(spec: object, current?: object): string[] {
  const kind = "ValidatingAdmissionPolicy";
  const validations = [{ expression: "true" }];
  const found = validateValidatingPolicy(
    policy(kind, { validations, ...spec }),
    current && policy(kind, { validations, ...current }),
    context,
  );
  return found.map((error) => textOf(error).split("\n")[0]!);
}

test("what does not compile is rejected with the compiler's words", (t) => {
  const compiled = (expression: string, more: object = {}) =>
    validating({ validations: [{ expression }], ...more });
  const at = "spec.validations[0].expression: Invalid value:";
  const failed = "compilation failed: ERROR: <input>:1:1:";
  t.deepEqual(compiled("object.data.size() > 1"), []);
  t.deepEqual(compiled("1"), [`${at} "1": must evaluate to bool but got int`]);
  t.deepEqual(compiled("params == null"), [
    `${at} "params == null": ${failed} undeclared reference to 'params' (in container '')`,
  ]);
  const variables = [{ name: "a", expression: "1" }];
  t.deepEqual(compiled("variables.a == 1"), [
    `${at} "variables.a == 1": ${failed} undeclared reference to 'variables' (in container '')`,
  ]);
  t.deepEqual(compiled("variables.a == 1", { variables }), []);
  t.regex(compiled("variables.a == 'x'", { variables })[0]!, /no matching overload for '_==_'/);
  // Match conditions come before the variables.
  const matchConditions = [{ name: "c", expression: "variables.a == 1" }];
  t.regex(validating({ variables, matchConditions })[0]!, /undeclared reference to 'variables'/);
});

test("an expression that is there already may use what the newest version brought", (t) => {
  const spec = { validations: [{ expression: "object.items.includes('a')" }] };
  t.regex(validating(spec)[0]!, /undeclared reference to 'includes'/);
  t.deepEqual(validating(spec, spec), []);
  const matchConditions = [{ name: "c", expression: "[1].includes(1)" }];
  t.is(validating({ matchConditions }).length, 1);
  t.deepEqual(validating({ matchConditions }, { matchConditions }), []);
});

test("a policy says what it is about and what it asks", (t) => {
  t.deepEqual(validating({ validations: [], matchConstraints: null, failurePolicy: "Perhaps" }), [
    'spec.failurePolicy: Unsupported value: "Perhaps": supported values: "Fail", "Ignore"',
    "spec.matchConstraints: Required value",
    "spec.validations: Required value: validations or auditAnnotations must contain at least one item",
    "spec.auditAnnotations: Required value: validations or auditAnnotations must contain at least one item",
  ]);
  t.deepEqual(validating({ paramKind: { apiVersion: "a/b/c", kind: "" } }), [
    'spec.paramKind.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c',
    "spec.paramKind.kind: Required value",
  ]);
  const resources = ["pods/*", "pods/log", "*", "nodes"];
  const resourceRules = [{ ...matchConstraints.resourceRules[0], resources, resourceNames: ["a", "a"] }];
  t.deepEqual(validating({ matchConstraints: { ...matchConstraints, resourceRules } }), [
    'spec.matchConstraints.resourceRules[0].resourceNames[1]: Duplicate value: "a"',
    `spec.matchConstraints.resourceRules[0].resources[1]: Invalid value: "pods/log": if 'pods/*' is present, must not specify pods/log`,
    `spec.matchConstraints.resourceRules[0].resources: Invalid value: ["pods/*","pods/log","*","nodes"]: if '*' is present, must not specify other resources without subresources`,
  ]);
});

test("mutations build what their type says", (t) => {
  const mutating = (mutation: object) =>
    validateMutatingPolicy(
      policy("MutatingAdmissionPolicy", { reinvocationPolicy: "Never", mutations: [mutation] }),
      undefined,
      context,
    ).map(textOf);
  t.deepEqual(
    mutating({ patchType: "ApplyConfiguration", applyConfiguration: { expression: "Object{}" } }),
    [],
  );
  const patch = {
    patchType: "JSONPatch",
    jsonPatch: { expression: "[JSONPatch{op: 'remove', path: '/a'}]" },
  };
  t.deepEqual(mutating(patch), []);
  t.deepEqual(mutating({ ...patch, applyConfiguration: { expression: "Object{}" } }), [
    'spec.mutations[0].applyConfiguration: Invalid value: "{applyConfiguration}": must not be specified when patchType is JSONPatch',
  ]);
  t.deepEqual(mutating({ patchType: "ApplyConfiguration" }), [
    "spec.mutations[0].applyConfiguration: Required value: must be specified when patchType is ApplyConfiguration",
  ]);
});

test("bindings name a policy, its parameters and what is done", (t) => {
  const binding = (spec: object, name?: string) => policy("Binding", spec, name);
  const good = { policyName: "p", validationActions: ["Warn", "Audit"] };
  t.deepEqual(validateValidatingBinding(binding(good), undefined, context), []);
  const bad = { policyName: "p", validationActions: ["Deny", "Warn"], paramRef: {} };
  t.deepEqual(
    validateValidatingBinding(binding(bad), undefined, context).map(({ type, field }) => `${type} ${field}`),
    [
      "Required spec.paramRef",
      "Required spec.paramRef.parameterNotFoundAction",
      "Invalid spec.validationActions",
    ],
  );
  const resourceRules = [{ ...matchConstraints.resourceRules[0], operations: ["DELETE"] }];
  const matchResources = { ...matchConstraints, resourceRules };
  t.deepEqual(
    validateMutatingBinding(binding({ policyName: "p", matchResources }), undefined, context).map(
      ({ field }) => field,
    ),
    ["spec.matchResources.resourceRules.operations"],
  );
  t.regex(
    textOf(validateMutatingBinding(binding(good, "a.static.k8s.io"), undefined, context)[0]!),
    /are reserved for static/,
  );
});

test("more expressions than anybody reads are rejected before they are compiled", (t) => {
  const validations = Array.from({ length: 5_000 }, (_, i) => ({ expression: `object.a == ${i}` }));
  const found = validating({ validations });
  t.is(found.length, 1);
  t.regex(found[0]!, /^spec.validations\[2500\].expression: Too long: all expressions together may not be/);
});
