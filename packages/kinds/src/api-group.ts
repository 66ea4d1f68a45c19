/** What an API group's `kinds.ts` registers: the hand-written part of its kinds. */

import type { ReleaseChange } from "@quorate/base/feature-gates";
import type { JsonObject, KubernetesObject } from "@quorate/object";
import type { Defaulters, KindRules, Printer, SchemaRegistry } from "@quorate/schema";
import type { CellPrinter } from "./generic/columns.ts";

/** Strategy, validation, warnings and printer columns of one kind. What is left out is generic. */
export interface KindEntry<T = KubernetesObject>
  extends KindRules<T>,
    Pick<Printer<T>, "printList" | "rowConditions" | "printedFields"> {
  /**
   * Printer columns, separated by spaces, each as `Name[:type][/format][*]`. `_` is a space in a name; `*`
   * marks a column that only `-o wide` shows (priority 1).
   */
  readonly columns?: string;
  /** Returns one cell for each of `columns`. */
  readonly cells?: CellPrinter<T>;
  /** What releases without a change have instead of `columns`, `cells` and `printList`. */
  readonly printedBefore?: {
    readonly change: ReleaseChange;
    readonly columns?: string;
    readonly cells: CellPrinter<T>;
    readonly printList?: undefined;
  };
}

/** Registers rules that are written for a kind's generated type: decoding has given objects that shape. */
export function defineKind<T>(entry: KindEntry<T>): KindEntry {
  return entry as KindEntry;
}

/** Converts an object to another version of its kind; the caller normalises the result. */
export type Conversion = (schema: SchemaRegistry, object: JsonObject) => JsonObject;

/** The hand-written part of a built-in API group, for all its versions. */
export interface ApiGroup {
  /** "" for the core group. */
  readonly name: string;
  /** By kind. A kind that is not listed has only its metadata validated, and the default columns. */
  readonly kinds: Readonly<Record<string, KindEntry>>;
  readonly defaults?: Defaulters;
  /** By `Kind from to`, with both apiVersions. Versions of the same shape need no entry. */
  readonly conversions?: Readonly<Record<string, Conversion>>;
  /** By the same keys, for a conversion from the stored version that does nothing but rename these fields. */
  readonly renamedFields?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}
