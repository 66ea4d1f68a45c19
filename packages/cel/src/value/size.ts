/** `size(x)`, which also determines the cost of calls. */

import { Boxed } from "../type/type.ts";
import { isMap, mapSize } from "./collection.ts";
import { codePointCount } from "./text.ts";

/** A value that reports its own size, as addresses do. */
export interface Sized {
  readonly costSize: number;
}

/** Code points, bytes, items or entries; undefined where a value has no size. */
export function sizeOf(value: unknown): number | undefined {
  if (typeof value === "string") return codePointCount(value);
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length;
  return isMap(value) ? mapSize(value) : undefined;
}

/** The size for a cost: 1 where there is none. */
export function costSize(value: unknown): number {
  const size = sizeOf(value);
  if (size !== undefined) return size;
  return value instanceof Boxed && "costSize" in value ? (value as Boxed & Sized).costSize : 1;
}
