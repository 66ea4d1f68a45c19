import type { JsonObject, KubernetesObject } from "@quorate/object";
import test from "ava";
import { policyWarnings } from "../src/admissionregistration/type-checking/policy-warnings.ts";
import { builtinSchema } from "../src/builtin-schema.ts";

const schema = builtinSchema();

function warningsOf(spec: object, ...resources: string[]): string[] {
  const rule = { apiGroups: ["apps", ""], apiVersions: ["v1"], resources };
  const policy = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: "p" },
    spec: { matchConstraints: { resourceRules: [rule] }, ...spec } as unknown as JsonObject,
  } satisfies KubernetesObject;
  return policyWarnings(schema, policy).map(
    ({ fieldRef, warning }) => `${fieldRef}: ${warning.replaceAll(/\n.*[|^].*/g, "").trim()}`,
  );
}

const about = (expression: string, more: object = {}) => ({ validations: [{ expression, ...more }] });

test("expressions are checked against every kind that a policy names", (t) => {
  t.deepEqual(warningsOf(about("object.spec.replicas > 1"), "deployments", "replicasets"), []);
  t.deepEqual(warningsOf(about("object.spec.paused"), "deployments", "replicasets"), [
    "spec.validations[0].expression: apps/v1, Kind=ReplicaSet: ERROR: <input>:1:12: undefined field 'paused'",
  ]);
  t.deepEqual(warningsOf(about("object.nope"), "*"), []);
  const variables = [{ name: "images", expression: "object.spec.containers.map(c, c.image)" }];
  t.deepEqual(warningsOf({ ...about("variables.images.all(i, i.startsWith('a'))"), variables }, "pods"), []);
  t.regex(
    warningsOf({ ...about("variables.images == 1"), variables }, "pods")[0]!,
    /\(list\(string\), int\)/,
  );
});

test("what may be anything is no mistake, nor what only fails with its constants", (t) => {
  const limits = "quantity(object.spec.containers[0].resources.limits['cpu']).isGreaterThan(quantity('1'))";
  t.deepEqual(warningsOf(about(limits), "pods"), []);
  t.deepEqual(warningsOf(about("object.spec.strategy.rollingUpdate.maxSurge == '10%'"), "deployments"), []);
  t.deepEqual(warningsOf(about("bool('maybe')"), "pods"), []);
  const paramKind = { apiVersion: "v1", kind: "ConfigMap" };
  const message = { messageExpression: "params.data.owner + params.owner" };
  t.deepEqual(warningsOf({ ...about("params.data.size() > 0", message), paramKind }, "pods"), [
    "spec.validations[0].messageExpression: /v1, Kind=Pod: ERROR: <input>:1:27: undefined field 'owner'",
  ]);
});
