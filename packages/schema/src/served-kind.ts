/**
 * Everything that the generic handlers need from a kind, in one object: decoding, defaults, patches, columns,
 * selectable fields, scale, conversion, strategy. There are two providers: the generated tables
 * (`table-kind.ts` in package kinds) and CRDs. No caller looks any of this up by group and kind.
 */

import type {
  ColumnDefinition,
  JsonObject,
  JsonValue,
  KubernetesObject,
  MergeType,
  PatchSchema,
  TableRow,
} from "@quorate/object";
import type { DefaultsContext } from "./defaulter.ts";
import type { FieldMask } from "./field-mask.ts";
import type { KindStrategy } from "./strategy/kind-strategy.ts";

/** What was read, and what was left out of it. */
export interface CheckedObject {
  readonly object: JsonObject;
  /** Paths of dropped fields, in document order, each once: `spec.containers[0].foo`. */
  readonly unknownFields: readonly string[];
}

/** The rows of a table, in their order. */
export interface PrintedList {
  readonly objects: readonly KubernetesObject[];
  readonly cells: readonly (readonly unknown[])[];
}

/** How objects of a kind are shown as a table. Cells are complete, whatever a column's priority. */
export interface Printer<T = KubernetesObject> {
  readonly columns: readonly ColumnDefinition[];
  /** The cells of one object, one for each column; `nowMs` is milliseconds since the epoch. */
  print(object: T, nowMs: number): unknown[];
  /** For kinds whose rows depend on each other, or have an order of their own. */
  printList?(objects: readonly T[], nowMs: number): PrintedList;
  /** Conditions that a row carries. */
  rowConditions?(object: T): TableRow["conditions"];
  /** All that `print` and `rowConditions` read; worth giving for a kind with many large objects. */
  readonly printedFields?: FieldMask;
}

/** What a Scale shows of an object. */
export interface ScaleView {
  readonly replicas: number;
  readonly statusReplicas: number;
  /** The selector as text; "" where there is none. */
  readonly selector: string;
}

/** Where an object keeps what its scale subresource shows. */
export interface ScaleAccess {
  /** Throws a StatusError where the object has no scale to show. `unset` stands for absent replicas. */
  read(object: KubernetesObject, unset?: number): ScaleView;
  /** Sets the wanted replicas, in place. */
  write(object: KubernetesObject, replicas: number): void;
  /** The names on the way to the wanted replicas; absent: `spec`, `replicas`. */
  readonly replicasPath?: readonly string[];
}

/** One kind in one version. Immutable; a changed CRD makes another one. */
export interface Kind {
  /**
   * Checks decoded JSON and returns it in stored form, without unknown fields. The input may be changed and
   * shared. Throws DecodeError at the first value of a wrong type. `isApplied`: it is the result of an apply,
   * in which a custom resource's nulls stay, for validation to reject.
   */
  check(value: unknown, isApplied?: boolean): CheckedObject;
  /** Fills in defaults, in place; `object` has been checked. */
  applyDefaults(object: JsonObject, context: Pick<DefaultsContext, "now">): void;
  /** The schema for strategic merge patch; undefined if the kind does not support it. */
  readonly patchSchema: PatchSchema | undefined;
  /** The schema for managed fields and server-side apply. */
  readonly mergeType: MergeType;
  readonly hasProtobuf: boolean;
  readonly printer: Printer;
  readonly scale: ScaleAccess;
  /** The text of a selectable field; "" where it is absent. `valueAt` reads a path such as `spec.nodeName`. */
  readonly fieldText: (valueAt: (path: string) => JsonValue | undefined, field: string) => string;
  /** An object as the store gives it, in this version; the same object where it is that already. */
  fromStorage(object: KubernetesObject): KubernetesObject;
  /** As `fromStorage`, of a stored message; set where this version only renames the stored one's fields. */
  readonly messageFromStorage?: ((message: Buffer) => Buffer) | undefined;
  /** An object of this version as the store takes it; the same object where it is that already. */
  toStorage(object: KubernetesObject): KubernetesObject;
  /** What the store does before it writes. Only kinds of resources have one. */
  readonly strategy: KindStrategy;
  /**
   * Set where objects of several versions are stored side by side, by schemas that may change: custom
   * resources.
   */
  readonly versions?: KindVersions;
}

/** How stored objects become objects of one version, and back. */
export interface KindVersions {
  /** Of this version. */
  readonly apiVersion: string;
  /** The one in which objects are written. */
  readonly storedAs: string;
  /** `spec.conversion.webhook`; undefined: versions differ in apiVersion alone. */
  readonly webhook: JsonObject | undefined;
  /** The CRD is being deleted: creates are rejected. */
  readonly isTerminating: boolean;
  /** Whether objects that were just written are shown with more than was stored: a status with defaults. */
  readonly addsToWritten: boolean;
  /** Whether the CRD has other versions, whose fields admission may have added to an object of this one. */
  readonly hasOtherVersions: boolean;
  /** The same of another version; undefined where the CRD has none of this name. */
  find(apiVersion: string): (Kind & KindVersions) | undefined;
  /**
   * Prunes and defaults a stored object of this version by the current schema, in place; returns whether
   * anything changed. `fillsDefaults`: false for an object that has just been converted from another version.
   */
  refit(object: JsonObject, fillsDefaults: boolean): boolean;
  /** Whether defaulting may fill in the field at a path such as `spec.nodeName`. */
  mayDefault(field: string): boolean;
  /** The defaults of this version and those that objects are stored in, as text for comparing. */
  readDefaults(): string;
  /** Whether reading may prune a field that `before`, this version of an earlier state of the CRD, shows. */
  prunesMoreThan(before: KindVersions): boolean;
}
