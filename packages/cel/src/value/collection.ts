/**
 * Maps of three forms under one set of functions: a JSON object (read in place), a map that an expression
 * made (its keys may be numbers), and an object with a schema. Lists are always arrays.
 */
import { Boxed, MAP, type Type } from "../type/type.ts";
import { oncePerRun } from "./effort.ts";
import { isInt, Uint } from "./number.ts";

/** A map that is no plain JSON object. */
export abstract class MapValue extends Boxed {
  abstract get size(): number;
  /** The value at a key, `undefined` where there is none. */
  abstract get(key: unknown): unknown;
  abstract keys(): readonly unknown[];

  override get type(): Type {
    return MAP;
  }

  /** Equality of maps needs equality of their values: `equal` does it. */
  override equals(): boolean {
    return false;
  }
}

/** An object as `parseJson` makes it. */
export type JsonObject = { readonly [key: string]: unknown };

/** Whether a value is a JSON object (no list, no bytes, no value of ours). */
export function isJsonObject(value: unknown): value is JsonObject {
  return (
    typeof value === "object" &&
    value !== null &&
    !Array.isArray(value) &&
    !(value instanceof Boxed) &&
    !(value instanceof Uint8Array)
  );
}

/** Whether a value is a map of any form. */
export function isMap(value: unknown): value is MapValue | JsonObject {
  return value instanceof MapValue || isJsonObject(value);
}

/** A map that an expression made. Numbers that are equal are one key, whatever their type. */
export class CelMap extends MapValue {
  readonly #entries = new Map<unknown, { readonly key: unknown; readonly value: unknown }>();
  #keys: readonly unknown[] | undefined;

  /** Sets or replaces an entry. Only while the map is being made. */
  set(key: unknown, value: unknown): void {
    this.#entries.set(identityOf(key), { key, value });
    this.#keys = undefined;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: unknown): unknown {
    return this.#entries.get(identityOf(key))?.value;
  }

  keys(): readonly unknown[] {
    this.#keys ??= Array.from(this.#entries.values(), ({ key }) => key);
    return this.#keys;
  }
}

/** A key identity shared by equal strings, numbers and booleans of any type; other values are their own. */
export function identityOf(key: unknown): unknown {
  if (key instanceof Boxed && "value" in key) return identityOf(key.value);
  if (typeof key === "number" && !Number.isSafeInteger(key) && isInt(key)) return BigInt(key);
  return key;
}

/** Whether a value can be a key. */
export function isKey(value: unknown): boolean {
  return typeof value === "string" || typeof value === "boolean" || value instanceof Uint || isInt(value);
}

/** The value at a key, `undefined` where there is none. */
export function entryOf(map: MapValue | JsonObject, key: unknown): unknown {
  if (map instanceof MapValue) return map.get(key);
  return typeof key === "string" && Object.hasOwn(map, key) ? map[key] : undefined;
}

const keysOfJson = oncePerRun<JsonObject, readonly string[]>(Object.keys, (keys) => keys.length);

/** The keys of a map of any form, in its order. */
export function keysOf(map: MapValue | JsonObject): readonly unknown[] {
  return map instanceof MapValue ? map.keys() : keysOfJson(map);
}

/** The number of a map's entries. */
export function mapSize(map: MapValue | JsonObject): number {
  return map instanceof MapValue ? map.size : keysOfJson(map).length;
}
