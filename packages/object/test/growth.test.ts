/** Operations on long lists do work in proportion to them, and agree with their plain definitions. */
import test from "ava";
import fc from "fast-check";
import {
  applyJsonPatch,
  applyStrategicMergePatch,
  canonicalQuantity,
  ERROR_CHARACTERS_MAX,
  ERRORS_MAX,
  FieldSelector,
  type FieldSet,
  invalid,
  invalidObject,
  JsonSet,
  jsonEqual,
  type LabelOperator,
  LabelSelector,
  MORE_ERRORS,
  type OwnedFields,
  ownedBy,
  type PatchSchema,
  Quantity,
  tidyOwnership,
} from "../src/index.ts";

const SEEDED = { seed: 1, numRuns: 300 };
const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));

/** How much more often `run` reads the objects that it passes to `counted`, at ten times the size. */
function growthOfReads(run: (size: number, counted: <T extends object>(value: T) => T) => void): number {
  const [small, large] = [100, 1000].map((size) => {
    let reads = 0;
    const get = (target: object, key: string | symbol) => {
      reads++;
      return Reflect.get(target, key);
    };
    run(size, (value) => new Proxy(value, { get }) as typeof value);
    return reads;
  });
  return large! / small!;
}

const BY_NAME: PatchSchema = { field: () => ({ strategies: ["merge"], mergeKey: "name", schema: BY_NAME }) };

test("a JsonSet has what jsonEqual finds, however many members it has", (t) => {
  const leaf = fc.constantFrom(0, 1, "1", "", null, true);
  const value = fc.oneof(
    leaf,
    fc.array(leaf, { maxLength: 2 }),
    fc.dictionary(fc.constantFrom("a", "b"), fc.oneof(leaf, fc.constant(undefined))),
  );
  fc.assert(
    fc.property(fc.array(value, { maxLength: 60, size: "max" }), (values) => {
      const set = new JsonSet();
      for (const [index, one] of values.entries()) {
        const isKnown = values.slice(0, index).some((other) => jsonEqual(other, one));
        t.deepEqual([set.has(one), set.add(one)], [isKnown, !isKnown]);
      }
    }),
    { ...SEEDED, numRuns: 50 },
  );
});

for (const [what, more] of Object.entries({ merges: { value: "x" }, deletes: { $patch: "delete" } })) {
  test(`a strategic patch that ${what} every item of a list reads each a few times`, (t) => {
    const growth = growthOfReads((size, counted) => {
      const env = times(size, (i) => counted({ name: `n${i}` }));
      const patch = { env: times(size, (i) => ({ name: `n${i}`, ...more })) };
      const patched = applyStrategicMergePatch({ env }, patch, BY_NAME);
      t.is((patched.env as unknown[]).length, what === "merges" ? size : 0);
    });
    t.true(growth < 15, `${growth}`);
  });
}

test("a strategic patch may name an item twice, but not merge into a large one again and again", (t) => {
  const patchOf = (count: number) => ({
    list: times(count, (i) => ({ name: "c", env: [{ name: `n${i}` }] })),
  });
  t.deepEqual(applyStrategicMergePatch({ list: [] }, patchOf(2), BY_NAME), {
    list: [{ name: "c", env: [{ name: "n1" }, { name: "n0" }] }],
  });
  t.throws(() => applyStrategicMergePatch({ list: [] }, patchOf(5000), BY_NAME), {
    message: /name each item once/,
  });
});

test("a JSON patch may not shift a very long list thousands of times", (t) => {
  const operations = times(10_000, () => ({ op: "add", path: "/list/1", value: 0 }));
  const error = t.throws(() => applyJsonPatch({ list: new Array(100_000).fill(0) }, operations));
  t.regex(JSON.stringify(error), /replace the list as a whole/);
});

test("a long label selector matches as its requirements do one by one", (t) => {
  const [key, value] = [fc.constantFrom("a", "b", "c"), fc.constantFrom("1", "2", "3", "x")];
  const operator = fc.constantFrom<LabelOperator>("in", "notin", "=", "!=", "exists", "!", "gt", "lt");
  const requirement = fc.record({ key, operator, values: fc.array(value, { maxLength: 3 }) });
  const padding = times(100, (i) => ({ key: `k${i}`, operator: "!" as const, values: [] }));
  fc.assert(
    fc.property(
      fc.array(requirement, { maxLength: 3 }),
      fc.dictionary(key, value),
      (requirements, labels) => {
        const expected = new LabelSelector(requirements).matches(labels);
        t.is(new LabelSelector([...requirements, ...padding]).matches(labels), expected);
      },
    ),
    { ...SEEDED, numRuns: 2000 },
  );
});

test("a long field selector reads each field once, and matches as its requirements do one by one", (t) => {
  const [field, value] = [fc.constantFrom("a", "b"), fc.constantFrom("1", "2", "")];
  const requirement = fc.record({ field, operator: fc.constantFrom<"=" | "!=">("=", "!="), value });
  const padding = times(100, (i) => ({ field: "a", operator: "!=" as const, value: `v${i}` }));
  fc.assert(
    fc.property(fc.array(requirement, { maxLength: 3 }), value, (requirements, actual) => {
      let reads = 0;
      const matches = new FieldSelector([...padding, ...requirements]).matches(() =>
        reads++ < 2 ? actual : "again",
      );
      t.is(
        matches,
        new FieldSelector(requirements).matches(() => actual),
      );
      t.true(reads <= 2);
    }),
    SEEDED,
  );
});

test("the oldest of a thousand updaters are joined into one entry with all their fields", (t) => {
  const entries: OwnedFields[] = times(1000, (i) => {
    const owner = { manager: `m${i}`, operation: "Update" as const, apiVersion: "v1", subresource: "" };
    return ownedBy(owner, { "f:data": { [`f:k${i}`]: {} } }, new Date(i * 1000).toISOString());
  });
  const [ancient, ...others] = tidyOwnership([...entries]);
  t.deepEqual(others, entries.slice(-9));
  t.like(ancient, { manager: "ancient-changes", time: entries.at(-10)!.time });
  t.is(Object.keys((ancient!.fieldsV1 as FieldSet)["f:data"]!).length, 991);
});

test("a 422 lists a bounded number of errors and characters, and says that there are more", (t) => {
  const kind = { group: "", kind: "Pod" };
  const statusOf = (count: number, value: string) =>
    invalidObject(
      kind,
      "p",
      times(count, (i) => invalid(`f${i}`, value, "no")),
    ).status;
  t.false(statusOf(ERRORS_MAX, "x").message!.includes(MORE_ERRORS));
  t.is(statusOf(ERRORS_MAX + 1, "x").details!.causes!.length, ERRORS_MAX);
  const { message = "" } = statusOf(5000, "x".repeat(100_000));
  t.true(message.endsWith(`, ${MORE_ERRORS}]`) && message.length < ERROR_CHARACTERS_MAX + 200_000);
});

test("a quantity may have thousands of digits, and no more", (t) => {
  t.is(canonicalQuantity(`${"7".repeat(3000)}000`), `${"7".repeat(3000)}k`);
  for (const grows of [`1${"0".repeat(3001)}e0`, "1000e1000", `${"7".repeat(4094)}.5`]) {
    t.notThrows(() => Quantity.parse(grows));
    t.throws(() => canonicalQuantity(grows), { code: "BadQuantity" });
  }
  t.throws(() => Quantity.parse("1".repeat(5000)), { message: /may not be longer than 4096/ });
});
