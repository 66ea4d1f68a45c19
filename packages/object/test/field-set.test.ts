import test from "ava";
import { areSameFields, type FieldSet, isSubset } from "../src/apply/field-set.ts";

/** Every set of two names down to `depth`, with and without the marker of each node. */
function allSets(depth: number): FieldSet[] {
  const below = depth === 0 ? [] : allSets(depth - 1);
  const choices = (name: string, nodes: FieldSet[]) => [{}, ...nodes.map((node) => ({ [name]: node }))];
  return choices(".", [{}]).flatMap((self) =>
    choices("f:a", below).flatMap((a) => choices("f:b", below).map((b) => ({ ...self, ...a, ...b }))),
  );
}

test("two sets have the same fields exactly if each is a subset of the other", (t) => {
  const others = allSets(2);
  for (const a of allSets(2)) {
    const wrong = others.find((b) => areSameFields(a, b) !== (isSubset(a, b) && isSubset(b, a)));
    t.is(wrong, undefined, JSON.stringify(a));
  }
});
