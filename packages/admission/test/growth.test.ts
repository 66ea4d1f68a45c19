/** The indexes behind the escalation check and the merge of tolerations agree with a plain search. */

import { HeldRules, missingPermissions, type PolicyRule, ruleAllows } from "@quorate/auth";
import { type JsonObject, jsonEqual } from "@quorate/object";
import test from "ava";
import fc from "fast-check";
import { covers, mergeTolerations } from "../src/plugins/pods/tolerations.ts";

const SEEDED = { seed: 1, numRuns: 1000 };
const NO_RIGHTS: PolicyRule = {
  verbs: [],
  apiGroups: [],
  resources: [],
  resourceNames: [],
  nonResourceURLs: [],
};

test("tolerations are merged as by comparing every pair", (t) => {
  const toleration = fc.record(
    {
      key: fc.constantFrom("a", "b"),
      operator: fc.constantFrom("Exists", "Equal", "Equal", "Gt"),
      value: fc.constantFrom("1", "2"),
      effect: fc.constantFrom("NoExecute", "NoExecute", "NoSchedule"),
      tolerationSeconds: fc.constantFrom(1, 2, 3),
    },
    { requiredKeys: [] },
  );
  fc.assert(
    fc.property(fc.array(toleration, { maxLength: 14, size: "max" }), (all: JsonObject[]) => {
      const merged: JsonObject[] = [];
      for (const [index, one] of all.entries()) {
        if (merged.some((other) => covers(other, one))) continue;
        if (!all.slice(index + 1).some((other) => !jsonEqual(one, other) && covers(other, one)))
          merged.push(one);
      }
      t.true(jsonEqual(mergeTolerations(all, []), merged));
    }),
    SEEDED,
  );
});

test("a single right is held exactly where a rule allows its request", (t) => {
  const some = (...values: string[]) => fc.array(fc.constantFrom(...values), { maxLength: 2 });
  const rule = fc.record({
    verbs: some("get", "list", "*"),
    apiGroups: some("", "apps", "*"),
    resources: some("pods", "pods/log", "*/log", "*"),
    resourceNames: some("a", "*"),
    nonResourceURLs: some("/a", "/a*", "*"),
  });
  const request = fc.record({
    isResource: fc.boolean(),
    subresource: fc.constantFrom("", "log"),
    name: fc.constantFrom("", "a", "b"),
    path: fc.constantFrom("/a", "/ab", "/b"),
  });
  fc.assert(
    fc.property(fc.array(rule, { maxLength: 8 }), request, (drawn, wanted) => {
      // Validation refuses a rule with both URLs and names.
      const held = drawn.map((one) => (one.resourceNames.length > 0 ? { ...one, nonResourceURLs: [] } : one));
      const { isResource, subresource, name, path } = wanted;
      const resources = [subresource === "" ? "pods" : "pods/log"];
      const what = isResource
        ? { apiGroups: [""], resources, resourceNames: name ? [name] : [] }
        : { nonResourceURLs: [path] };
      const attributes = {
        ...wanted,
        verb: "get",
        group: "",
        version: "v1",
        resource: "pods",
        namespace: "",
      };
      const isHeld = missingPermissions(held, [{ ...NO_RIGHTS, verbs: ["get"], ...what }]).length === 0;
      t.is(
        isHeld,
        held.some((own) => ruleAllows(own, attributes)),
      );
    }),
    SEEDED,
  );
});

test("each of a thousand rules is compared with a few held ones", (t) => {
  const rules = Array.from({ length: 1000 }, (_, i) => ({
    ...NO_RIGHTS,
    verbs: ["get"],
    apiGroups: [""],
    resources: ["secrets"],
    resourceNames: [`s${i}`],
  }));
  const held = new HeldRules(rules);
  t.true(rules.every((rule) => held.covers(rule, 5000)));
  t.false(held.covers(rules[0]!, 10), "beyond the bound nothing counts as held");
});

test("held rules for other API groups are not indexed, nor those of the role that is bound", (t) => {
  const wanted = { ...NO_RIGHTS, verbs: ["get"], apiGroups: ["apps"], resources: ["deployments"] };
  const other = {
    ...wanted,
    apiGroups: ["example.com"],
    get resources(): string[] {
      throw new Error("indexed");
    },
  };
  t.deepEqual(missingPermissions([other, { ...wanted, apiGroups: ["batch", "*"] }], [wanted]), []);
  t.is(missingPermissions([other], [wanted]).length, 1);
  t.deepEqual(missingPermissions([other], [other]), []);
});
