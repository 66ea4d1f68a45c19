import { type JsonObject, semanticEqual } from "@quorate/object";
import { checkObject, DecodeError, parseApiVersion, type ValueTable } from "@quorate/schema";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { type DecodeRow, readFixture } from "./support/fixture.ts";

const schema = builtinSchema();
const resolve = (ref: string) => schema.resolve(ref);

function typeOf(object: JsonObject) {
  return schema.typeOf({ ...parseApiVersion(object.apiVersion as string)!, kind: object.kind as string });
}

for (const row of readFixture<DecodeRow>("decode")) {
  const input = JSON.parse(row.input) as JsonObject;
  const title = `${input.apiVersion} ${input.kind} ${row.input.slice(0, 300)}`;
  if (row.error !== undefined) {
    test(`is refused with the reference's words: ${title}`, (t) => {
      const error = t.throws(() => checkObject(typeOf(input), input, resolve), { instanceOf: DecodeError });
      t.is(error?.message, row.error!);
    });
    continue;
  }
  test(`is read as the reference reads it: ${title}`, (t) => {
    const { object, unknownFields } = checkObject(typeOf(input), input, resolve);
    t.is(JSON.stringify(object), JSON.stringify(JSON.parse(row.decoded!)));
    t.deepEqual(
      unknownFields.map((path) => `unknown field "${path}"`),
      row.unknown ?? [],
    );
  });
}

test("semanticEqual compares by value exactly the fields that the tables call quantities", (t) => {
  const schema = builtinSchema();
  const sample = ({ type, elem }: ValueTable, text: string): unknown =>
    elem ? (type === "list" ? [sample(elem, text)] : { max: sample(elem, text) }) : text;
  const leafOf = (value: ValueTable): ValueTable => (value.elem ? leafOf(value.elem) : value);
  const names = new Set(Object.values(schema.builtinKinds()).flatMap((kinds) => Object.values(kinds)));
  const wrong: string[] = [];
  for (const name of names) {
    const { fields, byName } = schema.resolve(name);
    const siblings = Object.fromEntries(
      ["name", "key"].filter((key) => byName.has(key)).map((key) => [key, "a"]),
    );
    for (const { name: field, value } of fields) {
      const { type, ref } = leafOf(value);
      if (type === "struct") names.add(ref!);
      if (type !== "string" && type !== "quantity") continue;
      const [a, b] = ["1", "1000m"].map((text) => ({ ...siblings, [field]: sample(value, text) }));
      if (semanticEqual(a, b) !== (type === "quantity")) wrong.push(`${name}.${field}`);
    }
  }
  t.true(names.size > 500);
  t.deepEqual(wrong, []);
});
