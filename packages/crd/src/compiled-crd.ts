/**
 * A CRD as the API server serves it: its accepted names, and one Kind for each version. Only names and a few
 * settings are cached; schemas are read from the stored CRD on a kind's first use, so that hundreds of unused
 * CRDs cost little.
 */
import { createHash } from "node:crypto";
import {
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { ResourceTable, SchemaRegistry, SubresourceTable, Verb } from "@quorate/schema";
import { compareVersions } from "@quorate/schema";
import { CustomKind } from "./custom-kind.ts";

const VERBS: readonly Verb[] = [
  "delete",
  "deletecollection",
  "get",
  "list",
  "patch",
  "create",
  "update",
  "watch",
];
/** The verbs in discovery while a CRD is terminating. Updates still work: finalizers must be removable. */
const LAST_VERBS: readonly Verb[] = ["delete", "deletecollection", "get", "list", "watch"];
const PART_VERBS: readonly Verb[] = ["get", "patch", "update"];
const HASH_BYTES = 8;

/** Reads the currently stored CRD; the caller owns the result. */
export type ReadCrd = () => KubernetesObject;

/** What the versions of a custom resource have in common. */
export class CompiledCrd {
  readonly schema: SchemaRegistry;
  readonly group: string;
  readonly plural: string;
  readonly kind: string;
  readonly listKind: string;
  readonly namespaced: boolean;
  /** The version in which objects are stored. */
  readonly storageVersion: string;
  /** That version, then the former ones in which objects may still be stored. */
  readonly storedVersions: readonly string[];
  readonly isTerminating: boolean;
  /** `spec.preserveUnknownFields` of a legacy CRD: nothing is pruned. */
  readonly preservesUnknown: boolean;
  /** `spec.conversion.webhook` if the CRD has a conversion webhook. */
  readonly webhook: JsonObject | undefined;
  /** Of the served versions, most preferred first. */
  readonly resources: readonly ResourceTable[];
  readonly #kinds = new Map<string, CustomKind>();
  readonly #read: ReadCrd;

  /** `crd` is established; `read` gives it again. */
  constructor(schema: SchemaRegistry, crd: KubernetesObject, read: ReadCrd) {
    const { spec = {}, status = {} } = crd;
    const names = objectIn(status, "acceptedNames");
    this.schema = schema;
    this.#read = read;
    this.group = stringIn(spec, "group");
    this.plural = stringIn(names, "plural");
    this.kind = stringIn(names, "kind");
    this.listKind = stringIn(names, "listKind");
    this.namespaced = stringIn(spec, "scope") === "Namespaced";
    this.isTerminating = hasCondition(crd, "Terminating");
    this.preservesUnknown = isTrueIn(spec, "preserveUnknownFields");
    const conversion = objectIn(spec, "conversion");
    this.webhook = conversion.strategy === "Webhook" ? objectIn(conversion, "webhook") : undefined;
    const versions = objectsIn(spec, "versions");
    this.storageVersion = stringIn(
      versions.find((version) => version.storage === true),
      "name",
    );
    this.storedVersions = [...new Set([this.storageVersion, ...stringsIn(status, "storedVersions")])];
    for (const version of versions) {
      const name = stringIn(version, "name");
      this.#kinds.set(name, new CustomKind(this, name));
    }
    const [best] = versions
      .filter((version) => version.served === true && version.deprecated !== true)
      .map((version) => stringIn(version, "name"))
      .sort(compareVersions);
    // A terminating CRD's objects are deleted in the storage version, whether or not it is served.
    this.resources = versions
      .filter((version) => version.served === true || (this.isTerminating && version.storage === true))
      .map((version) => this.#resource(version, names, best))
      .sort((a, b) => compareVersions(a.version, b.version));
  }

  /** Served or not. */
  get versionCount(): number {
    return this.#kinds.size;
  }

  /** The kind in one of the CRD's versions, served or not. */
  findKind(version: string): CustomKind | undefined {
    return this.#kinds.get(version);
  }

  /** A version as the CRD has it now; undefined where it is gone. */
  readVersion(name: string): JsonObject | undefined {
    return objectsIn(this.#read().spec, "versions").find((version) => version.name === name);
  }

  #resource(version: JsonObject, names: JsonObject, best: string | undefined): ResourceTable {
    const { group, kind, plural, namespaced } = this;
    const name = stringIn(version, "name");
    const subresources = subresourcesOf(objectIn(version, "subresources"), group, name, kind);
    return {
      group,
      version: name,
      resource: plural,
      singular: stringIn(names, "singular"),
      kind,
      listKind: this.listKind,
      namespaced,
      shortNames: stringsIn(names, "shortNames"),
      categories: stringsIn(names, "categories"),
      verbs: VERBS,
      listedVerbs: this.isTerminating ? LAST_VERBS : undefined,
      storageVersionHash: hashOf(`${group}/${this.storageVersion}/${kind}`),
      subresources,
      storage: { group, version: name },
      keyPrefix: `/registry/${group}/${plural}/`,
      flags: { unconditionalUpdate: false, createOnUpdate: false, deleteReturnsObject: false },
      fieldSelectors: objectsIn(version, "selectableFields").map((field) =>
        stringIn(field, "jsonPath").replace(/^\./, ""),
      ),
      hasStatus: subresources.some((one) => one.name === "status"),
      enabledByDefault: true,
      ...(version.deprecated === true ? { deprecation: deprecationOf(group, kind, version, best) } : {}),
      customKind: this.#kinds.get(name)!,
    };
  }
}

/** Whether a CRD's status has the condition as True. */
export function hasCondition(crd: KubernetesObject, type: string): boolean {
  return objectsIn(crd.status, "conditions").some((one) => one.type === type && one.status === "True");
}

function subresourcesOf(
  given: JsonObject,
  group: string,
  version: string,
  kind: string,
): readonly SubresourceTable[] {
  const found: SubresourceTable[] = [];
  if (given.status) found.push({ name: "status", group, version, kind, verbs: PART_VERBS });
  if (given.scale) {
    found.push({ name: "scale", group: "autoscaling", version: "v1", kind: "Scale", verbs: PART_VERBS });
  }
  return found;
}

/** `best` is the most preferred version that is served and not deprecated. */
function deprecationOf(group: string, kind: string, version: JsonObject, best: string | undefined): string {
  if (typeof version.deprecationWarning === "string") return version.deprecationWarning;
  const name = stringIn(version, "name");
  const text = `${group}/${name} ${kind} is deprecated`;
  if (best === undefined || compareVersions(best, name) >= 0) return text;
  return `${text}; use ${group}/${best} ${kind}`;
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest().subarray(0, HASH_BYTES).toString("base64");
}
