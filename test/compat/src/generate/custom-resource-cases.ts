/**
 * Generates structural schemas with values for them, and broken schemas. All valid schemas are properties of
 * one CRD, because kube-apiserver delays each create in a CRD's first seconds.
 */
import { type Draw, times } from "../cases.ts";
import { changed } from "../changes.ts";
import { type Fields, isFields } from "../exact-json.ts";
import type { Script } from "../script.ts";
import { Dice } from "./dice.ts";
import { WRONG_TYPES } from "./field-values.ts";

type Choices = Readonly<Record<string, readonly unknown[]>>;

const rules = (...texts: string[]) => texts.map((rule) => [{ rule }]);
const RULES = "x-kubernetes-validations";
const NAMES = ["a", "b", "c"];
const FORMATS = "date date-time duration byte uuid ipv4 ipv6 cidr hostname email uri mac k8s-short-name";
const STRINGS = [
  ...[
    "",
    "a",
    "b",
    "abc",
    "abcdef",
    "é€😀",
    "A-1",
    "2020-01-02",
    "2020-01-02T03:04:05Z",
    "1h",
    "YQ==",
    "10%",
  ],
  ...["10.0.0.1", "::1", "10.0.0.0/8", "a@b.c", "https://a.b/c", "00000000-0000-4000-8000-000000000001"],
];
const NUMBERS = [0, 1, 2, 3, 4, 6, 10, -1, 2 ** 31, 2n ** 53n + 1n];
const BOUNDS = { minimum: [0, 2], maximum: [4, 10], multipleOf: [2, 3], not: [{ enum: [3] }] };
/** Valid keywords by type. */
const KEYWORDS: Readonly<Record<string, Choices>> = {
  string: {
    ...{ minLength: [1, 3], maxLength: [3, 20], pattern: ["^a", "^[a-z]*$", "\\d"], enum: [["a", "abc"]] },
    ...{ format: FORMATS.split(" "), anyOf: [[{ maxLength: 1 }, { pattern: "c$" }]] },
    [RULES]: rules("self == oldSelf"),
  },
  integer: {
    ...{ ...BOUNDS, format: ["int32", "int64"], oneOf: [[{ minimum: 2 }, { maximum: 4 }]] },
    [RULES]: rules("self >= oldSelf", "self != 2", "10 / self > 1"),
  },
  number: { ...BOUNDS, allOf: [[{ minimum: 1 }, { maximum: 6 }]], [RULES]: rules("self < 5.5") },
  boolean: { enum: [[true]], [RULES]: rules("self", "self || !oldSelf") },
  array: { minItems: [1, 2], [RULES]: rules("size(self) != 1", "size(self) >= size(oldSelf)") },
  object: { minProperties: [1, 2], "x-kubernetes-map-type": ["atomic", "granular"] },
};
/** Keywords for any place, most of which are wrong at most places. */
const ANY_KEYWORD: Choices = {
  ...{ type: [undefined, "", "null", "string", "object", "array", "int"], nullable: [true], id: ["a"] },
  ...{ default: WRONG_TYPES, enum: [[], [null], [{}]], $ref: ["#/a"], uniqueItems: [true], pattern: ["("] },
  ...{ items: [undefined, {}, [{}], { type: "string" }], additionalProperties: [true, false, {}] },
  ...{ properties: [undefined, { metadata: { type: "string" } }, { kind: { type: "integer" } }] },
  ...{ required: [["z"]], patternProperties: [{ a: {} }], definitions: [{ a: {} }], additionalItems: [true] },
  ...{ not: [{ type: "string" }, { properties: { z: {} } }], allOf: [[{ default: 1, description: "d" }]] },
  ...{ anyOf: [[{ type: "integer" }, { type: "string" }], [{ items: { nullable: true } }]], format: ["x"] },
  "x-kubernetes-list-type": [undefined, "set", "map", "atomic", "x"],
  "x-kubernetes-list-map-keys": [undefined, ["a"], ["a", "a"], ["z"]],
  "x-kubernetes-map-type": ["atomic", "x"],
  "x-kubernetes-int-or-string": [true],
  "x-kubernetes-embedded-resource": [true],
  "x-kubernetes-preserve-unknown-fields": [true, false],
  [RULES]: rules("", "self.z", "self", "self == oldSelf", "self.all(x, self.all(y, x == y))", "self.a > 1"),
};

/** `isCorrelated`: whether an old value can be found for it, which rules with `oldSelf` need. */
function schemaOf(dice: Dice, depth: number, isCorrelated: boolean): Fields {
  if (dice.chance(0.06)) return { "x-kubernetes-int-or-string": true };
  if (dice.chance(0.04)) return { "x-kubernetes-preserve-unknown-fields": true };
  const nested = depth < 2 ? ["array", "array", "object", "object", "object"] : [];
  const type = dice.pick(["string", "string", "integer", "number", "boolean", ...nested]);
  const schema: Fields = { type };
  if (depth > 0 && nested.length === 0 && dice.chance(0.25)) {
    return { type, default: { string: "a", boolean: true }[type] ?? 1, nullable: dice.chance(0.3) };
  }
  for (const [keyword, choices] of Object.entries(KEYWORDS[type]!)) {
    const value = dice.pick(choices);
    if (dice.chance(0.22) && (isCorrelated || !JSON.stringify(value).includes("oldSelf")))
      schema[keyword] = value;
  }
  if (type === "string" && schema[RULES]) schema.maxLength ??= 40;
  if (schema.minimum !== undefined && dice.chance(0.3)) schema.exclusiveMinimum = true;
  if (schema.maximum !== undefined && dice.chance(0.3)) schema.exclusiveMaximum = true;
  if (depth === 0 && dice.chance(0.2)) schema.nullable = true;
  if (type === "array") return { ...schema, maxItems: 3, ...itemsOf(dice, depth + 1, isCorrelated) };
  if (type !== "object") return schema;
  const inner = () => schemaOf(dice, depth + 1, isCorrelated);
  if (dice.chance(0.3)) return { ...schema, maxProperties: 3, additionalProperties: inner() };
  if (dice.chance(0.15)) schema["x-kubernetes-preserve-unknown-fields"] = true;
  if (dice.chance(0.3)) schema.required = [dice.pick(NAMES)];
  return { ...schema, properties: Object.fromEntries(NAMES.map((name) => [name, inner()])) };
}

function itemsOf(dice: Dice, depth: number, isCorrelated: boolean): Fields {
  const listType = dice.pick(["atomic", "set", "map"]);
  const list = { "x-kubernetes-list-type": listType };
  if (listType === "atomic") return { items: schemaOf(dice, depth, false) };
  if (listType === "set") return { ...list, items: { type: dice.pick(["string", "integer"]) } };
  const properties = { a: { type: "integer" }, b: schemaOf(dice, depth + 1, isCorrelated) };
  return {
    ...list,
    "x-kubernetes-list-map-keys": ["a"],
    items: { type: "object", required: ["a"], properties },
  };
}

function valueFor(dice: Dice, schema: Fields): unknown {
  if (dice.chance(0.07)) return dice.pick(WRONG_TYPES);
  const { type, items, additionalProperties } = schema;
  if (type === "array") return times(dice.int(5), () => valueFor(dice, items as Fields));
  if (type === "boolean") return dice.chance(0.5);
  if (type === "string") return dice.pick(STRINGS);
  if (type === "integer") return dice.pick(NUMBERS);
  if (type === "number") return dice.pick([...NUMBERS, 0.5, 2.5]);
  if (type !== "object") return dice.pick([1, "a", 1.5, { z: [null] }]);
  const names = [...NAMES.filter(() => dice.chance(0.7)), ...(dice.chance(0.15) ? ["z"] : [])];
  const schemaAt = (name: string) =>
    (schema.properties as Fields | undefined)?.[name] ?? additionalProperties;
  return Object.fromEntries(names.map((name) => [name, valueFor(dice, (schemaAt(name) ?? {}) as Fields)]));
}

/** Sets a random keyword on the schema or on one below it. */
function broken(dice: Dice, schema: Fields): Fields {
  const below = ["items", "additionalProperties"].filter((keyword) => isFields(schema[keyword]));
  if (below.length > 0 && dice.chance(0.5)) {
    return { ...schema, [below[0]!]: broken(dice, schema[below[0]!] as Fields) };
  }
  const properties = schema.properties as Record<string, Fields> | undefined;
  if (properties?.a && dice.chance(0.5))
    return changed(schema, { "properties.a": broken(dice, properties.a) });
  const [keyword, choices] = dice.pick(Object.entries(ANY_KEYWORD));
  return changed(schema, { [keyword]: dice.pick(choices) });
}

function crdOf(plural: string, kind: string, properties: Fields): Fields {
  const openAPIV3Schema = { type: "object", properties: { spec: { type: "object", properties } } };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }];
  return {
    ...{ apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition" },
    metadata: { name: `${plural}.schemas.example.com` },
    spec: { group: "schemas.example.com", scope: "Namespaced", names: { plural, kind }, versions },
  };
}

/** Writes the cases of both sorts. */
export function writeCustomResourceCases(script: Script, { seed, scale }: Draw): void {
  const dice = new Dice(seed, "custom resources");
  const draft = script.kind(crdOf("drafts", "Draft", {})).at("spec.versions[0].schema.openAPIV3Schema");
  for (let done = 0; done < 120 * scale; done++) {
    const once = broken(dice, schemaOf(dice, 0, true));
    const schema = dice.chance(0.3) ? broken(dice, once) : once;
    draft.create(JSON.stringify(schema), { [dice.chance(0.1) ? "" : "properties.spec"]: schema });
  }
  const schemas = times(40 * scale, () => schemaOf(dice, 0, true));
  script.given(
    crdOf("samples", "Sample", Object.fromEntries(schemas.map((one, index) => [`p${index}`, one]))),
  );
  const sample = script.kind({ apiVersion: "schemas.example.com/v1", kind: "Sample", spec: {} });
  for (const [index, schema] of schemas.entries()) {
    script.section(JSON.stringify(schema), () => {
      const next = () => ({ [`spec.p${index}`]: valueFor(dice, schema) });
      const live = sample.live();
      for (const manager of ["one", "two"]) {
        live.update("", next());
        live.merge("", changed({}, next()));
        const changes = next();
        live.apply("", changes, { manager, force: dice.chance(0.7) });
      }
    });
  }
}
