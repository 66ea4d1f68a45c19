/** Writes the tables of a release other than the default one, as `ReleaseDifferences`. */
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import { bootstrapKey } from "../../../packages/controllers/src/bootstrap/release-objects.ts";
import { builtinSchema } from "../../../packages/kinds/src/builtin-schema.ts";
import { isConvertible } from "../../../packages/kinds/src/convert.ts";
import { TAGGED_FIELDS } from "../../../packages/kinds/src/generated/gated-fields.ts";
import type { KubernetesObject } from "../../../packages/object/src/index.ts";
import {
  apiVersionOf,
  type ReleaseDifferences,
  type SchemaRegistry,
} from "../../../packages/schema/src/index.ts";
import { structValidator } from "../../../packages/schema/src/validation/declarative/struct-validator.ts";
import { readGatedFields, type TaggedFields } from "../gates/read-gated-fields.ts";
import { type GatedRole, readGatedRoles } from "../gates/read-gated-roles.ts";
import { type KindTables, readJson, readKindTables } from "./kind-tables.ts";
import { generatedIn, writeJson } from "./output.ts";
import { readValidationTags } from "./read-validation-tags.ts";
import type { ReleaseGates } from "./release-gates.ts";
import { runKindsProgram } from "./run-kinds-program.ts";

type Table<Value> = Readonly<Record<string, Value>>;

/** The entries that `base` lacks or has otherwise; with `absent`, also those that only `base` has. */
function changed<Value>(base: Table<Value> = {}, own: Table<Value>, absent?: Value): Table<Value> {
  const gone = absent === undefined ? [] : Object.keys(base).filter((key) => !(key in own));
  return Object.fromEntries([
    ...Object.entries(own).filter(([key, value]) => !isDeepStrictEqual(value, base[key])),
    ...gone.map((key) => [key, absent]),
  ]);
}

function changedItems<Item>(file: string, own: readonly Item[], keyOf: (item: Item) => string) {
  const byKey = (items: readonly Item[]) => Object.fromEntries(items.map((item) => [keyOf(item), item]));
  return changed<Item | null>(byKey(readJson(generatedIn("controllers"), file)), byKey(own), null);
}

function withoutEmpty<Value extends object>(entries: (readonly [string, Value])[]): Table<Value> {
  return Object.fromEntries(entries.filter(([, value]) => Object.keys(value).length > 0));
}

function changedDescriptions(base: KindTables, own: KindTables): ReleaseDifferences["descriptions"] {
  const positions = new Map(base.descriptions.texts.map((text, index) => [text, index]));
  const textsOf = ({ descriptions: { texts, types } }: KindTables) =>
    Object.fromEntries(
      Object.entries(types).map(([name, numbers]) => [
        name,
        numbers.split(" ").map((number) => positions.get(texts[Number(number)]!) ?? texts[Number(number)]!),
      ]),
    );
  return changed(textsOf(base), textsOf(own));
}

/** Subresources without a handler. The gates that they need cannot be enabled. */
const NOT_SERVED = new Set(["pods/dynamic"]);

/** The subresources that are served, as `<resource>/<subresource>`. */
function subresourcesOf({ versions }: KindTables): Set<string> {
  const names = versions
    .flatMap(({ resources }) => resources)
    .flatMap(({ resource, subresources = [] }) => subresources.map(({ name }) => `${resource}/${name}`));
  return new Set(names.filter((name) => !NOT_SERVED.has(name)));
}

/** The rules that `structValidator` has no code for. */
function unknownRules(schema: SchemaRegistry, tags: Table<string>): string[] {
  return Object.keys(tags).flatMap((name) => {
    try {
      if (tags[name] !== "") structValidator(schema.resolve(name), (ref) => schema.resolve(ref));
      return [];
    } catch (error) {
      return `${name}: ${(error as Error).message}`;
    }
  });
}

/** A resource that the default release has is stored in that release's version. */
function changedVersions(base: KindTables, own: KindTables) {
  const rows = base.versions.flatMap(({ group, version, resources }) =>
    resources.map((row) => ({ group, version, row })),
  );
  return own.versions.map(({ group, version, resources }) => {
    const listed = resources.map((given) => {
      const known = rows.filter((one) => one.group === group && one.row.resource === given.resource);
      const stored = known[0]
        ? (known[0].row.storageVersion ?? apiVersionOf(group, known[0].version))
        : given.storageVersion;
      const row = { ...given, storageVersion: stored === apiVersionOf(group, version) ? undefined : stored };
      if (row.subresources) {
        row.subresources = row.subresources.filter(({ name }) => !NOT_SERVED.has(`${row.resource}/${name}`));
      }
      const same = known.find((one) => one.version === version)?.row;
      return isDeepStrictEqual({ storageVersion: undefined, ...same }, row) ? row.resource : row;
    });
    return [`${group}/${version}`, listed] as const;
  });
}

function addedGatedFields({ paths }: TaggedFields): ReleaseDifferences["gatedFields"] {
  const known: ReleaseDifferences["gatedFields"] = TAGGED_FIELDS;
  const added = (scope: string, byGate: Map<string, string[]>) =>
    withoutEmpty(
      [...byGate].map(([gate, all]) => [gate, all.filter((path) => !known[scope]?.[gate]?.includes(path))]),
    );
  return withoutEmpty([...paths].map(([scope, byGate]) => [scope, added(scope, byGate)]));
}

/** The fields that a release adds to structs of the default one. */
function newFields(base: KindTables, own: KindTables): string[] {
  const namesOf = (text: string) =>
    text
      .split("\n")
      .slice(1)
      .map((line) => line.split(" ")[0]!);
  return Object.entries(own.types).flatMap(([type, text]) => {
    const known = namesOf(base.types[type] ?? text);
    return namesOf(text).flatMap((name) =>
      known.includes(name) ? [] : `field without rules: ${type}.${name}`,
    );
  });
}

/** Returns what needs a hand. `defaults` is the default release, whose tables must be current. */
export function writeDifferences(
  source: ReleaseSource,
  defaults: ReleaseSource,
  gates: ReleaseGates,
  bootstrapObjects: readonly KubernetesObject[],
): string[] {
  const folder = join(source.folder, "tables");
  runKindsProgram(source, folder);
  const [base, own] = [readKindTables(defaults, generatedIn("schema")), readKindTables(source, folder)];
  // Releases without this gate enforce no tags. They have the same rules by hand, so they borrow the tags.
  const tags = gates.specs.has("DeclarativeValidationBeta")
    ? changed(
        readJson<Table<string>>(generatedIn("schema"), "validation-tags.json"),
        readValidationTags(source, own),
        "",
      )
    : {};
  const roles = readGatedRoles(source, gates.settable);
  const differences = {
    types: changed(base.types, own.types),
    kinds: withoutEmpty(
      Object.entries(own.kinds).map(([name, kinds]) => [name, changed(base.kinds[name], kinds)]),
    ),
    validationTags: Object.fromEntries(Object.entries(tags).filter(([type]) => type in own.types)),
    descriptions: changedDescriptions(base, own),
    leaves: changed(base.descriptions.leaves, own.descriptions.leaves),
    versions: Object.fromEntries(changedVersions(base, own)),
    gatedFields: {},
    bootstrapObjects: changedItems("bootstrap-objects.json", bootstrapObjects, bootstrapKey),
    gatedRoles: changedItems<GatedRole>("gated-roles.json", roles, ({ object }) => bootstrapKey(object)),
  } as unknown as ReleaseDifferences;
  const schema = builtinSchema({ differences, isEnabled: () => true });
  const tagged = readGatedFields(source, schema, gates);
  const gatedFields = addedGatedFields(tagged);
  writeJson("schema", `releases/1.${source.minor}.json`, { ...differences, gatedFields }, 2);
  const known = subresourcesOf(base);
  const isNew = (group: string, kind: string) =>
    !base.versions.some((row) => row.group === group && row.resources.some((one) => one.kind === kind));
  return [
    ...newFields(base, own),
    ...unknownRules(schema, differences.validationTags),
    ...[...subresourcesOf(own)].flatMap((name) => (known.has(name) ? [] : `new subresource: ${name}`)),
    ...Object.entries(gatedFields).flatMap(([scope, byGate]) =>
      Object.entries(byGate).map(
        ([gate, paths]) => `fields of ${scope} that ${gate} drops: ${paths.join(", ")}`,
      ),
    ),
    ...[...schema.resources()].flatMap((resource) => {
      const { group, version, kind, lifecycle } = resource;
      if (lifecycle?.removed === 0) return [];
      if (isNew(group, kind)) return `kind without rules: ${group}/${version} ${kind}`;
      return isConvertible(schema, resource) ? [] : `no conversion: ${group}/${version} ${kind}`;
    }),
    ...tagged.problems,
  ];
}
