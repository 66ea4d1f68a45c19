/** How the lists and maps of built-in kinds are merged. */
import type { MergeType } from "@quorate/object";
import { mergeTypeOf } from "@quorate/schema";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";

const schema = builtinSchema();

function typeAt(group: string, version: string, kind: string, path: string): MergeType {
  let type = mergeTypeOf(schema.typeOf({ group, version, kind }), (ref) => schema.resolve(ref));
  for (const name of path.split(".")) {
    type = (name === "[]" ? type.list?.element : (type.map?.field(name) ?? type.map?.element)) as MergeType;
  }
  return type;
}

test("lists say how their items are reported apart", (t) => {
  const relations = (path: string) => {
    const { list } = typeAt("apps", "v1", "Deployment", path);
    return [list?.relation, list?.keys];
  };
  t.deepEqual(relations("spec.template.spec.containers"), ["map", ["name"]]);
  t.deepEqual(relations("spec.template.spec.containers.[].ports"), ["map", ["containerPort", "protocol"]]);
  t.deepEqual(relations("metadata.finalizers"), ["set", []]);
  t.deepEqual(relations("spec.template.spec.tolerations"), ["atomic", []]);
});

test("a key that an item lacks has its default", (t) => {
  const { list } = typeAt("apps", "v1", "Deployment", "spec.template.spec.containers.[].ports");
  t.is(list?.keyDefault("protocol"), "TCP");
  t.is(list?.keyDefault("name"), undefined);
});

test("structs and maps are owned field by field or as a whole", (t) => {
  t.true(typeAt("apps", "v1", "Deployment", "spec.selector").map?.isAtomic);
  t.true(typeAt("", "v1", "Service", "spec.selector").map?.isAtomic);
  t.false(typeAt("", "v1", "Service", "metadata.labels").map?.isAtomic);
  t.is(typeAt("", "v1", "Service", "spec").map?.field("nonsense"), undefined);
  t.is(typeAt("", "v1", "Service", "spec").map?.element, undefined);
});
