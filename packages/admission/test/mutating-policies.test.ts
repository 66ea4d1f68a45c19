import type { JsonObject } from "@quorate/object";
import type { AdmissionFixture } from "./support/admission-fixture.ts";
import { defineDials } from "./support/define-dials.ts";
import { configMap, enforce } from "./support/policies.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const apply = (expression: string) => ({
  patchType: "ApplyConfiguration",
  applyConfiguration: { expression },
});
const patch = (expression: string) => ({ patchType: "JSONPatch", jsonPatch: { expression } });

function change(fixture: AdmissionFixture, name: string, ...mutations: object[]): Promise<void> {
  return enforce(fixture, "Mutating", { name, spec: { reinvocationPolicy: "Never", mutations } });
}

test(
  "each mutation sees what those before it have made",
  withFixture(async (t, fixture) => {
    await change(
      fixture,
      "a",
      apply("Object{data: {'b': object.data.a + '+'}}"),
      patch("[JSONPatch{op: 'add', path: '/data/c', value: object.data.b + '+'}]"),
      patch("[JSONPatch{op: 'test', path: '/data/a', value: 'no'}, JSONPatch{op: 'remove', path: '/data'}]"),
    );
    const changed = await fixture.admit(configMap({ a: "1" }));
    t.deepEqual(changed["data"], { a: "1", b: "1+", c: "1++" });
  }),
);

test(
  "a mutation that does not fit its object is refused, and nothing of it is kept",
  withFixture(async (t, fixture) => {
    await change(fixture, "unknown", apply("Object{nope: 1}"));
    const { code, message } = await rejectionOf(t, () => fixture.admit(configMap({ a: "1" })));
    t.is(code, 403);
    const why = "failed to convert patch object to typed object: .nope: field not declared in schema";
    t.is(message, `policy 'unknown' with binding 'unknown' denied request: error applying patch: ${why}`);
    await change(fixture, "a", patch("[JSONPatch{op: 'replace', path: '/kind', value: 'Secret'}]"));
    const other = await rejectionOf(t, () => fixture.admit(configMap()));
    t.regex(other.message, /apiVersion and kind may not be changed$/);
  }),
);

test(
  "lists are merged, but what is one value can't be set in part",
  withFixture(async (t, fixture) => {
    await change(
      fixture,
      "finalizers",
      apply("Object{metadata: Object.metadata{finalizers: ['example.com/a']}}"),
    );
    const changed = await fixture.admit(configMap({}, { finalizers: ["example.com/b"] }));
    t.deepEqual(changed.metadata.finalizers, ["example.com/b", "example.com/a"]);
    const owner = "Object.metadata.ownerReferences{uid: 'u'}";
    await change(fixture, "owners", apply(`Object{metadata: Object.metadata{ownerReferences: [${owner}]}}`));
    const { message } = await rejectionOf(t, () => fixture.admit(configMap()));
    t.regex(message, /may not mutate atomic arrays, maps or structs: \.metadata\.ownerReferences\[0\]$/);
  }),
);

test(
  "a policy that asks for it sees what later ones have changed",
  withFixture(async (t, fixture) => {
    const first = patch("[JSONPatch{op: 'add', path: '/data/seen', value: string(object.data.size())}]");
    await enforce(fixture, "Mutating", {
      name: "a-first",
      spec: { reinvocationPolicy: "IfNeeded", mutations: [first] },
    });
    await change(fixture, "b-second", apply("Object{data: {'late': 'yes'}}"));
    const changed = await fixture.admit(configMap({ a: "1" }));
    t.deepEqual(changed["data"], { a: "1", seen: "3", late: "yes" });
  }),
);

test(
  "a mutation in one version of a custom resource keeps the fields of the others",
  withFixture(async (t, fixture) => {
    await defineDials(fixture);
    const set = (name: string, version: string, field: string, value: string) => {
      const rule = { apiGroups: ["example.com"], apiVersions: [version], resources: ["dials"] };
      const matchConstraints = { resourceRules: [{ ...rule, operations: ["CREATE"] }] };
      const mutations = [patch(`[JSONPatch{op: 'add', path: '/items/0/${field}', value: ${value}}]`)];
      const spec = { matchConstraints, reinvocationPolicy: "Never", mutations };
      return enforce(fixture, "Mutating", { name, spec });
    };
    const admitted = async (version: string, item: JsonObject) => {
      const dial = { apiVersion: `example.com/${version}`, kind: "Dial", metadata: { name: "d" } };
      return (await fixture.admit({ ...dial, items: [item] }))["items"];
    };
    await set("b", "v1beta1", "both", "'b'");
    t.deepEqual(await admitted("v1", { added: "own" }), [{ added: "own", both: "b", dropped: "d" }]);
    await set("a", "v1", "added", "'a'");
    t.deepEqual(await admitted("v1beta1", { dropped: "own" }), [{ dropped: "own", added: "a", both: "b" }]);
    await set("c", "v1beta1", "both", "null");
    t.deepEqual(await admitted("v1", {}), [{ added: "a", dropped: "d" }]);
  }),
);
