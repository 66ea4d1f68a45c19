/**
 * What a schema adds to a value's type: how its JSON is read, and its size limits. Expressions use it to read
 * objects in place; the cost of a rule is estimated from its sizes.
 */
import type { Type } from "./type.ts";

/** A field of an object. */
export interface Field {
  /** The key in JSON; expressions may have to escape it. */
  readonly key: string;
  readonly shape: Shape;
}

/** What is known of a value from its schema. */
export interface Shape {
  readonly type: Type;
  /** Characters, items or entries at most. */
  readonly maxElements: number;
  /** The fewest bytes that a value takes in JSON. */
  readonly minBytes: number;
  /** Of a list's items or a map's values. */
  readonly element?: Shape;
  /** Of an object, by their names in expressions. */
  readonly fields?: ReadonlyMap<string, Field>;
  /** The properties of an object that expressions can't read: they have no type, or no usable name. */
  readonly untypedKeys?: ReadonlySet<string>;
  /** Converts the JSON to a CEL value; absent if it already is one. */
  readonly read?: (json: unknown) => unknown;
}
