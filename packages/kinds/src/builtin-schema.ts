/**
 * The built-in kinds: reads the generated tables into a SchemaRegistry. Struct tables are expanded on first
 * use.
 */

import { lookupTable } from "@quorate/base";
import { DEFAULT_FEATURE_GATES, type FeatureGateName, type FeatureGates } from "@quorate/base/feature-gates";
import { ownField } from "@quorate/object";
import type {
  GroupTable,
  ReleaseDifferences,
  ResourceTable,
  SchemaTables,
  SubresourceTable,
  TypeTable,
  Verb,
  VersionTable,
} from "@quorate/schema";
import { parseApiVersion, parseType, SchemaRegistry } from "@quorate/schema";
import resourceTables from "@quorate/schema/resources.json" with { type: "json" };
import typeTables from "@quorate/schema/types.json" with { type: "json" };
import { RESOURCE_GATES, RESOURCE_LIFECYCLES } from "./generated/resource-availability.ts";
import { tableKind } from "./table-kind.ts";

/** Selects the served versions; by default those that kube-apiserver enables by default. */
export interface BuiltinSchemaOptions {
  /** Absent: the defaults. */
  readonly gates?: FeatureGates;
  /** Those of the release that `gates` belong to, from `loadReleaseDifferences`. */
  readonly differences?: ReleaseDifferences | undefined;
  readonly isEnabled?: (group: string, version: string, enabledByDefault: boolean) => boolean;
  /**
   * Resources of enabled versions that are not served: their objects stay stored, and are used internally.
   */
  readonly isHidden?: (resource: ResourceTable) => boolean;
}

interface SubresourceRow {
  name: string;
  kind: string;
  group?: string;
  version?: string;
  verbs: string;
}

interface ResourceRow {
  resource: string;
  singular: string;
  kind: string;
  namespaced?: boolean;
  shortNames?: string[];
  categories?: string[];
  verbs: string;
  storageVersionHash?: string;
  storageVersion?: string;
  key?: string;
  flags?: string;
  fieldSelectors?: string[];
  gracePeriod?: number;
  deprecation?: string;
  subresources?: SubresourceRow[];
  /** These two are set in the rows of other releases; "" for no gate. */
  gate?: FeatureGateName | "";
  lifecycle?: number[];
}

interface VersionRow {
  group: string;
  version: string;
  enabledByDefault: boolean;
  resources: ResourceRow[];
}

const VERBS: Readonly<Record<string, Verb>> = lookupTable({
  C: "create",
  D: "delete",
  X: "deletecollection",
  G: "get",
  L: "list",
  P: "patch",
  U: "update",
  W: "watch",
});

const GATES: Readonly<Record<string, FeatureGateName>> = lookupTable(RESOURCE_GATES);

type Tables = Pick<SchemaTables, "kinds" | "findStruct"> & { readonly versions: readonly VersionRow[] };

/** Structs are expanded on first use. Releases share none, since decoders are cached by struct. */
function structFinder(differences?: ReleaseDifferences): Tables["findStruct"] {
  const structs = new Map<string, TypeTable>();
  const find = (name: string): TypeTable | undefined => {
    const known = structs.get(name);
    if (known !== undefined) return known;
    const text = ownField(differences?.types, name) ?? ownField<string>(typeTables.types, name);
    if (text === undefined) return undefined;
    const parsed = parseType(name, text, (inner) => find(inner)!);
    const validationTags = ownField(differences?.validationTags, name);
    const table = validationTags === undefined ? parsed : { ...parsed, validationTags };
    structs.set(name, table);
    return table;
  };
  return find;
}

const DEFAULT_TABLES: Tables = {
  versions: resourceTables.versions as VersionRow[],
  kinds: typeTables.kinds,
  findStruct: structFinder(),
};
const releaseTables = new WeakMap<ReleaseDifferences, Tables>();

function tablesOf(differences: ReleaseDifferences | undefined): Tables {
  if (differences === undefined) return DEFAULT_TABLES;
  if (!releaseTables.has(differences)) {
    const kinds = { ...DEFAULT_TABLES.kinds };
    for (const [apiVersion, more] of Object.entries(differences.kinds)) {
      kinds[apiVersion] = { ...kinds[apiVersion], ...more };
    }
    releaseTables.set(differences, {
      versions: versionsOf(differences),
      kinds,
      findStruct: structFinder(differences),
    });
  }
  return releaseTables.get(differences)!;
}

/** Resources that only the default release has stay, as removed ones: objects are stored in them. */
function versionsOf(differences: ReleaseDifferences): VersionRow[] {
  const defaults = new Map(
    DEFAULT_TABLES.versions.map((row) => [`${row.group}/${row.version}`, row.resources]),
  );
  return [...new Set([...Object.keys(differences.versions), ...defaults.keys()])].map((name) => {
    const [group = "", version = ""] = name.split("/");
    const rows = defaults.get(name) ?? [];
    const own = (differences.versions[name] ?? []).map((row) =>
      typeof row === "string"
        ? rows.find(({ resource }) => resource === row)!
        : (row as unknown as ResourceRow),
    );
    const absent = rows.filter((row) => !own.some(({ resource }) => resource === row.resource));
    const resources = [...own, ...absent.map((row) => ({ ...row, lifecycle: [0, 0, 0] }))];
    return { group, version, enabledByDefault: !/alpha|beta/.test(version), resources };
  });
}

/**
 * A registry of the built-in kinds. Custom resources are added to the one it returns; struct tables are
 * shared.
 */
export function builtinSchema(options: BuiltinSchemaOptions = {}): SchemaRegistry {
  const isEnabled = options.isEnabled ?? ((_group, _version, byDefault) => byDefault);
  const groups = new Map<string, VersionTable[]>();
  const { differences, gates = DEFAULT_FEATURE_GATES } = options;
  const { versions: rows, kinds, findStruct } = tablesOf(differences);
  for (const row of rows) {
    if (!isEnabled(row.group, row.version, row.enabledByDefault)) continue;
    const versions = groups.get(row.group) ?? [];
    groups.set(row.group, versions);
    versions.push(versionTable(row, gates));
  }
  const tables: GroupTable[] = [...groups].map(([group, versions]) => ({ group, versions }));
  return new SchemaRegistry({
    groups: tables,
    kinds,
    findStruct,
    differences,
    kindOf: tableKind,
    isHidden: options.isHidden,
    gates,
  });
}

function versionTable(row: VersionRow, gates: FeatureGates): VersionTable {
  const resources = row.resources.map((resource) => resourceTable(row, resource, gates));
  return { version: row.version, enabledByDefault: row.enabledByDefault, resources };
}

function resourceTable(of: VersionRow, row: ResourceRow, gates: FeatureGates): ResourceTable {
  const flags = row.flags ?? "";
  const [introduced = 0, deprecated, removed] =
    row.lifecycle ?? RESOURCE_LIFECYCLES[`${of.group}/${of.version}`]?.[row.resource] ?? [];
  const subresources = (row.subresources ?? []).map((sub) => subresourceTable(of, sub));
  return {
    group: of.group,
    version: of.version,
    resource: row.resource,
    singular: row.singular,
    kind: row.kind,
    namespaced: row.namespaced ?? false,
    shortNames: row.shortNames ?? [],
    categories: row.categories ?? [],
    verbs: verbsOf(row.verbs),
    storageVersionHash: row.storageVersionHash,
    subresources,
    storage:
      row.storageVersion === undefined
        ? { group: of.group, version: of.version }
        : parseApiVersion(row.storageVersion)!,
    keyPrefix: `/registry/${row.key ?? row.resource}/`,
    flags: {
      unconditionalUpdate: !flags.includes("n"),
      createOnUpdate: flags.includes("c"),
      deleteReturnsObject: flags.includes("d"),
    },
    fieldSelectors: (row.fieldSelectors ?? []).filter(
      (name) => name !== "spec.pool.name" || gates.hasChange("PoolNameSelector"),
    ),
    hasStatus: subresources.some((sub) => sub.name === "status"),
    defaultGracePeriod: row.gracePeriod,
    enabledByDefault: of.enabledByDefault,
    deprecation: (deprecated ?? 0) <= gates.version.emulated ? row.deprecation : undefined,
    gate: (row.gate ?? GATES[`${row.resource}.${of.group}`]) || undefined,
    lifecycle: { introduced, deprecated, removed },
  };
}

function subresourceTable(of: VersionRow, row: SubresourceRow): SubresourceTable {
  return {
    name: row.name,
    group: row.version === undefined ? of.group : (row.group ?? ""),
    version: row.version ?? of.version,
    kind: row.kind,
    verbs: verbsOf(row.verbs),
  };
}

function verbsOf(letters: string): readonly Verb[] {
  return [...letters].map((letter) => VERBS[letter]!);
}
