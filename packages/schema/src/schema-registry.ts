/**
 * All kinds that a server knows: the built-in ones from the generated tables, custom resources added and
 * removed at run time. Lookups are maps; iteration is in kube-apiserver's order (group priority, then version
 * preference).
 */

import { CodedError } from "@quorate/base";
import { DEFAULT_FEATURE_GATES, type FeatureGates } from "@quorate/base/feature-gates";
import { type GroupVersionKind, ownField } from "@quorate/object";
import { withCrdResources } from "./crd-groups.ts";
import type { GroupTable, KindTable, ResourceTable, TypeName, TypeTable, VersionTable } from "./kind.ts";
import type { ReleaseDifferences } from "./release-differences.ts";
import type { Kind } from "./served-kind.ts";

/** What a registry is made of: the built-in kinds. */
export interface SchemaTables {
  /** Groups in order of priority, each with its versions, most preferred first. */
  readonly groups: readonly GroupTable[];
  /** Struct names by `apiVersion`, then kind. */
  readonly kinds: Readonly<Record<string, Readonly<Record<string, TypeName>>>>;
  /** The table of a struct; undefined where there is none of this name. */
  findStruct(name: TypeName): TypeTable | undefined;
  /** Built-in resources that are known, stored and yet not served; absent: none. */
  isHidden?(resource: ResourceTable): boolean;
  /** Absent: the defaults. */
  readonly gates?: FeatureGates;
  /** Absent: the default release. */
  readonly differences?: ReleaseDifferences | undefined;
  /** Makes the Kind of a built-in kind; called once for each. */
  kindOf(schema: SchemaRegistry, name: GroupVersionKind): Kind;
}

/** `""`, `v1` -> `v1`; `apps`, `v1` -> `apps/v1`. */
export function apiVersionOf(group: string, version: string): string {
  return group === "" ? version : `${group}/${version}`;
}

/** `v1` -> `["", "v1"]`; `apps/v1` -> `["apps", "v1"]`. More than one slash: undefined. */
export function parseApiVersion(apiVersion: string): { group: string; version: string } | undefined {
  const slash = apiVersion.indexOf("/");
  if (slash < 0) return { group: "", version: apiVersion };
  if (apiVersion.includes("/", slash + 1)) return undefined;
  return { group: apiVersion.slice(0, slash), version: apiVersion.slice(slash + 1) };
}

/** Kinds and resources by name. */
export class SchemaRegistry {
  /** The feature gates of the server that these kinds belong to. */
  readonly gates: FeatureGates;
  /** How the release that is served differs from the default one; undefined for that one. */
  readonly differences: ReleaseDifferences | undefined;
  readonly #tables: SchemaTables;
  readonly #resources = new Map<string, ResourceTable>();
  readonly #hidden = new Map<string, ResourceTable>();
  readonly #resourcesByKind = new Map<string, ResourceTable>();
  /** Of the tables, by group, version and kind. */
  readonly #kinds = new Map<string, Kind>();
  /**
   * The same by the identity of the caller's key (a resource or constant), so that a request builds no
   * string.
   */
  readonly #kindsByName = new WeakMap<GroupVersionKind, Kind>();
  /** Custom resources by their CRD's name. */
  readonly #defined = new Map<string, readonly ResourceTable[]>();
  /** Built lazily: CRDs can be added by the hundred. */
  #groups: readonly GroupTable[] | undefined;
  #generation = 0;

  constructor(tables: SchemaTables) {
    this.#tables = tables;
    this.differences = tables.differences;
    this.gates = tables.gates ?? DEFAULT_FEATURE_GATES;
    for (const group of tables.groups) this.#index(resourcesOf(group));
  }

  /** Goes up with every change of the served kinds: what caches of discovery and OpenAPI compare. */
  get generation(): number {
    return this.#generation;
  }

  /** Groups with their versions, in kube-apiserver's order; "" (core) first. */
  groups(): readonly GroupTable[] {
    this.#groups ??= withCrdResources(this.#servedGroups(), this.crdResources());
    return this.#groups;
  }

  findGroup(group: string): GroupTable | undefined {
    return this.groups().find((candidate) => candidate.group === group);
  }

  /** Every served resource of every version, in kube-apiserver's order. */
  *resources(): IterableIterator<ResourceTable> {
    for (const group of this.groups()) for (const version of group.versions) yield* version.resources;
  }

  /** Includes those that are not served, for code that maintains stored objects. */
  *knownResources(): IterableIterator<ResourceTable> {
    yield* this.resources();
    yield* this.#hidden.values();
  }

  /** Served or not. */
  findKnownResource(group: string, version: string, resource: string): ResourceTable | undefined {
    return this.findResource(group, version, resource) ?? this.#hidden.get(`${group}/${version}/${resource}`);
  }

  /** A served resource. */
  findResource(group: string, version: string, resource: string): ResourceTable | undefined {
    return this.#resources.get(`${group}/${version}/${resource}`);
  }

  /** The resource whose objects have this kind. */
  findResourceOfKind(group: string, version: string, kind: string): ResourceTable | undefined {
    return this.#resourcesByKind.get(`${group}/${version}/${kind}`);
  }

  /**
   * Everything that the generic handlers need from a kind. A resource brings its own where it is a custom
   * one, so that a request sees one state of its CRD from end to end. Where there is no such kind, its use
   * throws CodedError `UnknownKind`.
   */
  kindOf(name: GroupVersionKind | ResourceTable): Kind {
    const own = (name as Partial<ResourceTable>).customKind;
    if (own !== undefined) return own;
    const known = this.#kindsByName.get(name);
    if (known !== undefined) return known;
    const key = `${name.group}/${name.version}/${name.kind}`;
    const resource = this.#resourcesByKind.get(key);
    if (resource?.customKind !== undefined) return resource.customKind;
    let kind = this.#kinds.get(key);
    if (kind === undefined) {
      kind = this.#tables.kindOf(this, name);
      this.#kinds.set(key, kind);
    }
    this.#kindsByName.set(name, kind);
    return kind;
  }

  /** The kind's struct; options and Status are found in every group/version, as clients send them. */
  findKind(group: string, version: string, kind: string): KindTable | undefined {
    const type =
      ownField(ownField(this.#tables.kinds, apiVersionOf(group, version)), kind) ??
      ownField(this.#tables.kinds["meta.k8s.io/v1"], kind);
    return type === undefined ? undefined : { group, version, kind, type };
  }

  findType(gvk: GroupVersionKind): TypeTable | undefined {
    const kind = this.findKind(gvk.group, gvk.version, gvk.kind);
    return kind === undefined ? undefined : this.#tables.findStruct(kind.type);
  }

  /** The struct of a kind; throws CodedError `UnknownKind`. */
  typeOf(gvk: GroupVersionKind): TypeTable {
    const type = this.findType(gvk);
    if (type !== undefined) return type;
    const apiVersion = apiVersionOf(gvk.group, gvk.version);
    throw new CodedError("UnknownKind", `no kind "${gvk.kind}" is registered for version "${apiVersion}"`);
  }

  /** The struct behind a reference of a table; throws CodedError `UnknownType`. */
  resolve(ref: TypeName): TypeTable {
    const type = this.#tables.findStruct(ref);
    if (type === undefined) throw new CodedError("UnknownType", `no type "${ref}" in the kind tables`);
    return type;
  }

  /** The kinds by `apiVersion` and name, custom ones not included: for OpenAPI. */
  builtinKinds(): SchemaTables["kinds"] {
    return this.#tables.kinds;
  }

  /**
   * Replaces the resources of a CRD, one for each served version; an empty list removes it. Built-in versions
   * and resources are left out: a CRD never replaces what the server itself serves.
   */
  setCrdResources(crd: string, given: readonly ResourceTable[]): void {
    const resources = given.filter((resource) => !this.#isBuiltin(resource));
    const former = this.#defined.get(crd);
    if (former === undefined && resources.length === 0) return;
    if (former !== undefined) this.#forget(former);
    if (resources.length === 0) this.#defined.delete(crd);
    else this.#defined.set(crd, resources);
    this.#index(resources);
    this.#groups = undefined;
    this.#generation++;
  }

  /** The resources of all CRDs. */
  *crdResources(): IterableIterator<ResourceTable> {
    for (const resources of this.#defined.values()) yield* resources;
  }

  #isBuiltin({ group, version, resource }: ResourceTable): boolean {
    const versions = this.#tables.groups.find((one) => one.group === group)?.versions ?? [];
    // Safety: admission, authorizers and controllers find a store by group and resource, in any version.
    return versions.some(
      (one) => one.version === version || one.resources.some((table) => table.resource === resource),
    );
  }

  #servedGroups(): readonly GroupTable[] {
    if (this.#hidden.size === 0) return this.#tables.groups;
    const isServed = ({ group, version, resource }: ResourceTable) =>
      !this.#hidden.has(`${group}/${version}/${resource}`);
    return this.#tables.groups
      .map(({ group, versions }) => ({
        group,
        versions: versions
          .map((version) => ({ ...version, resources: version.resources.filter(isServed) }))
          .filter(({ resources }) => resources.length > 0),
      }))
      .filter(({ versions }) => versions.length > 0);
  }

  #index(resources: Iterable<ResourceTable>): void {
    for (const resource of resources) {
      const prefix = `${resource.group}/${resource.version}/`;
      const isHidden = resource.customKind === undefined && this.#tables.isHidden?.(resource);
      const served = isHidden ? this.#hidden : this.#resources;
      served.set(prefix + resource.resource, resource);
      this.#resourcesByKind.set(prefix + resource.kind, resource);
    }
  }

  #forget(resources: Iterable<ResourceTable>): void {
    for (const resource of resources) {
      const prefix = `${resource.group}/${resource.version}/`;
      this.#resources.delete(prefix + resource.resource);
      // After a rebuild of the cache, the CRD that has taken over the kind may have come first.
      if (this.#resourcesByKind.get(prefix + resource.kind) !== resource) continue;
      this.#resourcesByKind.delete(prefix + resource.kind);
      this.#kinds.delete(prefix + resource.kind);
    }
  }
}

function* resourcesOf(group: GroupTable): IterableIterator<ResourceTable> {
  for (const version of group.versions as readonly VersionTable[]) yield* version.resources;
}
