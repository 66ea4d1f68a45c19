/** Reads the declarative validation rules (`+k8s:` tags) of a release's served kinds. */
import { join } from "node:path";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import type { TypeTable, ValueTable } from "../../../packages/schema/src/kind.ts";
import { apiVersionOf } from "../../../packages/schema/src/schema-registry.ts";
import { parseType } from "../../../packages/schema/src/type-notation.ts";
import { typesModule } from "../gates/read-resources.ts";
import { type GoField, type GoType, readGoTypes } from "../go-structs.ts";
import { reportsErrors, rulesOfField } from "../validation-rules.ts";
import type { KindTables } from "./kind-tables.ts";

interface Field {
  readonly name: string;
  readonly rules: readonly string[];
  /** The struct that validation descends into. */
  readonly struct: string | undefined;
}

/** Its rules are written by hand, since custom resources have them too. */
const OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

function structIn(value: ValueTable): string | undefined {
  if (value.elem) return structIn(value.elem);
  return value.type === "struct" && value.ref !== OBJECT_META ? value.ref : undefined;
}

/** The content of validation-tags.json. A struct is listed only if a rule applies in or below it. */
export function readValidationTags(source: ReleaseSource, tables: KindTables): Record<string, string> {
  const packages = new Map<string, Map<string, GoType>>();

  /** The Go package of a model: `io.k8s.api.apps.v1.Deployment` is in apps/v1 of the module k8s.io/api. */
  function packageOf(model: string): Map<string, GoType> {
    const [module, ...folders] = model.split(".").slice(2, -1);
    const key = join(module!, ...folders);
    if (!packages.has(key)) {
      packages.set(key, readGoTypes(join(source.directory(typesModule(source, module!)), ...folders)));
    }
    return packages.get(key)!;
  }

  function structOf(model: string): TypeTable {
    return parseType(model, tables.types[model]!, structOf);
  }

  /** The rules of a struct's fields by JSON name, with those of the structs that it embeds. */
  function rulesOfStruct({ name, goName, embedded, byName }: TypeTable): [string, string[]][] {
    const types = packageOf(name);
    const struct = types.get(goName);
    if (struct === undefined) throw new Error(`no Go source for ${name}`);
    const place = { structName: goName, struct, types };
    // OpenAPI, and so the kind tables, lack the values of some enums.
    const withValues = (rule: string, field: GoField) =>
      rule.endsWith("enum") && byName.get(field.name)?.enum === undefined
        ? `${rule}=${types.get(/\w+$/.exec(field.goType)![0])!.values.join()}`
        : rule;
    return [
      ...struct.fields.map((field): [string, string[]] => [
        field.name,
        rulesOfField(field, place).map((rule) => withValues(rule, field)),
      ]),
      ...embedded.flatMap((inner) => rulesOfStruct(structOf(inner))),
    ];
  }

  const structs = new Map<string, Field[]>();

  function visit(model: string): void {
    if (structs.has(model)) return;
    const type = structOf(model);
    const rulesByName = new Map(rulesOfStruct(type));
    const fields = type.fields.map(({ name, value }) => {
      const rules = rulesByName.get(name) ?? [];
      return { name, rules, struct: rules.includes("opaque") ? undefined : structIn(value) };
    });
    structs.set(model, fields);
    for (const { struct } of fields) if (struct) visit(struct);
  }

  for (const { group, version, resources: rows } of tables.versions) {
    for (const { kind } of rows) visit(tables.kinds[apiVersionOf(group, version)]![kind]!);
  }

  const validated = new Set<string | undefined>();
  const isValidated = ({ rules, struct }: Field) => reportsErrors(rules) || validated.has(struct);
  for (let size = -1; size < validated.size; ) {
    size = validated.size;
    for (const [model, fields] of structs) if (fields.some(isValidated)) validated.add(model);
  }

  const textOf = (model: string) =>
    structs
      .get(model)!
      .filter(isValidated)
      .map(({ name, rules }) => [name, ...rules].join(" "))
      .join("\n");
  const models = [...structs.keys()].filter((model) => validated.has(model)).sort();
  return Object.fromEntries(models.map((model) => [model, textOf(model)]));
}
