/** The rules of CRDs are tested in package crd; this shows that the kind's strategy runs them. */
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";

test("the strategy of CRDs validates creates and updates, and returns warnings", (t) => {
  const name = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" };
  const { strategy } = builtinSchema().kindOf(name);
  const openAPIV3Schema = { type: "object", properties: { a: { type: "string", format: "semver" } } };
  const crd = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: name.kind,
    metadata: { name: "widgets.example.com", resourceVersion: "1" },
    spec: { scope: "Sometimes", versions: [{ name: "v1", schema: { openAPIV3Schema } }] },
  };
  const context = {
    namespace: "",
    subresource: "",
    now: "",
    userName: "",
    userGroups: [],
    gates: DEFAULT_FEATURE_GATES,
    dryRun: false,
  } as const;
  t.true(strategy.validateCreate(crd, context).some(({ field }) => field === "spec.scope"));
  t.true(strategy.validateUpdate(crd, crd, context).some(({ field }) => field === "spec.scope"));
  t.deepEqual(strategy.warnings!(crd, undefined, context), ['unrecognized format "semver"']);
});
