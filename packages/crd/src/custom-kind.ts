/**
 * One version of a custom resource as a Kind. Its schema is compiled on first use. Handlers work on objects
 * of this version; the registry converts stored objects to it and back (`refit`).
 */
import {
  type JsonObject,
  type KubernetesObject,
  type MergeType,
  objectIn,
  type PatchSchema,
  setOwn,
} from "@quorate/object";
import type {
  CheckedObject,
  Kind,
  KindStrategy,
  KindVersions,
  Printer,
  ResourceTable,
  ScaleAccess,
  SchemaRegistry,
} from "@quorate/schema";
import { type RuleNode, ruleTree } from "./cel-rule-tree.ts";
import { customMergeType } from "./custom-merge-type.ts";
import { type ColumnProps, customPrinter } from "./custom-printer.ts";
import { customScale, type ScaleProps } from "./custom-scale.ts";
import { CustomStrategy } from "./custom-strategy.ts";
import { describeDefaults } from "./describe-defaults.ts";
import { fillDefaults } from "./fill-defaults.ts";
import {
  defaultMetadataReader,
  metadataMergeType,
  metadataReader,
  storedMetadataReader,
} from "./metadata-reader.ts";
import { pruneDefaults } from "./prune-defaults.ts";
import { prunesMore } from "./prunes-more.ts";
import { type ReadMetadata, ValueReader } from "./read-value.ts";
import { SchemaNode } from "./schema-node.ts";
import type { SchemaProps } from "./schema-props.ts";

/** What a version needs from its CRD; `compiled-crd.ts` implements and documents it. */
interface ServedCrd {
  readonly schema: SchemaRegistry;
  readonly group: string;
  readonly kind: string;
  readonly plural: string;
  readonly listKind: string;
  readonly namespaced: boolean;
  readonly storageVersion: string;
  readonly storedVersions: readonly string[];
  readonly versionCount: number;
  readonly isTerminating: boolean;
  readonly preservesUnknown: boolean;
  readonly webhook: JsonObject | undefined;
  readonly resources: readonly ResourceTable[];
  findKind(version: string): CustomKind | undefined;
  readVersion(name: string): JsonObject | undefined;
}

/** The parts of a version that are read when the kind is used. */
interface VersionPlan {
  readonly node: SchemaNode;
  readonly printer: Printer;
  readonly scale: ScaleProps | undefined;
}

const KEEPS_ALL: SchemaProps = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const NO_SCALE: ScaleProps = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };

/** A kind that a CRD describes. */
export class CustomKind implements Kind, KindVersions {
  readonly crd: ServedCrd;
  readonly version: string;
  readonly apiVersion: string;
  readonly patchSchema: PatchSchema | undefined = undefined;
  readonly hasProtobuf = false;
  #plan: VersionPlan | undefined;
  #readMetadata: ReadMetadata | undefined;
  #readStored: ReadMetadata | undefined;
  #strategy: KindStrategy | undefined;
  #mergeType: MergeType | undefined;
  #rules: RuleNode | undefined;

  constructor(crd: ServedCrd, version: string) {
    this.crd = crd;
    this.version = version;
    this.apiVersion = `${crd.group}/${version}`;
  }

  /** The schema's CEL rules; undefined if it has none. */
  get rules(): RuleNode | undefined {
    if (!this.node.hasRules) return undefined;
    this.#rules ??= ruleTree(this.readSchema() ?? {}, { isStored: true });
    return this.#rules;
  }

  /** The compiled schema of this version. */
  get node(): SchemaNode {
    return this.plan.node;
  }

  get plan(): VersionPlan {
    this.#plan ??= this.#read();
    return this.#plan;
  }

  check(value: unknown, isApplied = false): CheckedObject {
    const given = value as JsonObject;
    this.#readMetadata ??= metadataReader(this.crd.schema);
    const unknownFields = this.#readMetadata(given, "");
    const { kind, apiVersion, metadata } = given;
    const object: JsonObject = { kind, apiVersion, metadata, ...given };
    const keepsAll = this.crd.preservesUnknown;
    const reader = new ValueReader(this.#readMetadata, { keepsAll, keepsNulls: isApplied });
    reader.root(object, this.node);
    return { object, unknownFields: unknownFields.concat(reader.unknown.sort()) };
  }

  applyDefaults(object: JsonObject): void {
    fillDefaults(object, this.node);
  }

  get mergeType(): MergeType {
    this.#mergeType ??= customMergeType(this.node, metadataMergeType(this.crd.schema));
    return this.#mergeType;
  }

  get printer(): Printer {
    return this.plan.printer;
  }

  get scale(): ScaleAccess {
    return customScale(this.plan.scale ?? NO_SCALE);
  }

  /** An object that was stored under an earlier schema may have anything there. */
  readonly fieldText: Kind["fieldText"] = (valueAt, field) => {
    const value = valueAt(field) ?? "";
    return typeof value === "object" ? "" : String(value);
  };

  /** For callers that read an object of another version directly; the registry does the full conversion. */
  fromStorage(object: KubernetesObject): KubernetesObject {
    return object.apiVersion === this.apiVersion ? object : { ...object, apiVersion: this.apiVersion };
  }

  toStorage(object: KubernetesObject): KubernetesObject {
    return object;
  }

  get strategy(): KindStrategy {
    if (this.#strategy === undefined) {
      const { group, kind, namespaced, resources } = this.crd;
      const hasStatus = resources.find((one) => one.version === this.version)?.hasStatus ?? false;
      this.#strategy = new CustomStrategy(this, { group, kind, namespaced, hasStatus });
    }
    return this.#strategy;
  }

  /** Itself: see KindVersions. */
  get versions(): KindVersions {
    return this;
  }

  get storedAs(): string {
    return `${this.crd.group}/${this.crd.storageVersion}`;
  }

  get webhook(): JsonObject | undefined {
    return this.crd.webhook;
  }

  get isTerminating(): boolean {
    return this.crd.isTerminating;
  }

  get hasOtherVersions(): boolean {
    return this.crd.versionCount > 1;
  }

  get addsToWritten(): boolean {
    const status = this.node.properties?.get("status");
    return status !== undefined && (status.hasDefaults || status.defaultValue !== undefined);
  }

  find(apiVersion: string): CustomKind | undefined {
    return this.crd.findKind(apiVersion.slice(apiVersion.indexOf("/") + 1));
  }

  refit(object: JsonObject, fillsDefaults: boolean): boolean {
    this.#readStored ??= storedMetadataReader(this.crd.schema);
    const isMended = fillsDefaults && mendMetadata(object, this.#readStored);
    const { kind, apiVersion, metadata, ...rest } = object;
    const reader = new ValueReader(this.#readStored, { keepsAll: this.crd.preservesUnknown });
    reader.root(rest, this.node);
    const isFilled = fillsDefaults && fillDefaults(rest, this.node);
    if (!reader.hasDropped && reader.unknown.length === 0 && !isFilled && !isMended) return false;
    for (const key of Object.keys(object)) delete object[key];
    Object.assign(object, { kind, apiVersion, metadata });
    for (const key of Object.keys(rest)) setOwn(object, key, rest[key]!);
    return true;
  }

  mayDefault(field: string): boolean {
    let node: SchemaNode | undefined = this.node;
    for (const name of field.split(".")) {
      node = node?.child(name);
      if (node?.defaultValue !== undefined) return true;
    }
    return false;
  }

  readDefaults(): string {
    const names = new Set([this.version, ...this.crd.storedVersions]);
    const texts = Array.from(names, (name) => describeDefaults(schemaOf(this.crd.readVersion(name))));
    return [...new Set(texts)].join("\n");
  }

  prunesMoreThan(before: KindVersions): boolean {
    const earlier = before as CustomKind;
    if (earlier.crd.preservesUnknown && !this.crd.preservesUnknown) return true;
    const stored = earlier.crd.storedVersions.filter((name) => this.crd.storedVersions.includes(name));
    const names = new Set([this.version, ...stored]);
    return [...names].some((name) =>
      prunesMore(this.crd.findKind(name)?.node, earlier.crd.findKind(name)?.node),
    );
  }

  /** The schema as currently stored in the CRD, with descriptions; not cached. */
  readSchema(): SchemaProps | undefined {
    return schemaOf(this.crd.readVersion(this.version));
  }

  /** The paths that field selectors may name. */
  selectableFields(): readonly string[] {
    const resource = this.crd.resources.find((one) => one.version === this.version);
    return resource?.fieldSelectors ?? [];
  }

  #read(): VersionPlan {
    const version = this.crd.readVersion(this.version) ?? {};
    const schema = schemaOf(version);
    const subresources = version.subresources as { scale?: ScaleProps } | undefined;
    return {
      node: this.#compile(schema),
      printer: customPrinter(version.additionalPrinterColumns as unknown as ColumnProps[] | undefined),
      scale: subresources?.scale,
    };
  }

  #compile(schema: SchemaProps | undefined): SchemaNode {
    const { preservesUnknown, schema: registry } = this.crd;
    const { gates } = registry;
    if (preservesUnknown || schema === undefined) return new SchemaNode({ ...schema, ...KEEPS_ALL }, gates);
    const node = new SchemaNode(schema, gates);
    if (!node.hasEmbedded || !node.hasDefaults) return node;
    return new SchemaNode(pruneDefaults(schema, node, defaultMetadataReader(registry)), gates);
  }
}

/** Returns whether it changed anything. Compat: an old etcd can hold objects without a generation. */
function mendMetadata(object: JsonObject, readStored: ReadMetadata): boolean {
  const hasDropped = readStored(object, "").length > 0;
  const metadata = objectIn(object, "metadata");
  if (metadata.generation) return hasDropped;
  object.metadata = { ...metadata, generation: 1 };
  return true;
}

function schemaOf(version: JsonObject | undefined): SchemaProps | undefined {
  return (version?.schema as { openAPIV3Schema?: SchemaProps } | undefined)?.openAPIV3Schema;
}
