/** An object with a schema: its fields by their names in expressions, read lazily. */
import { escapeName } from "../type/names.ts";
import type { Field, Shape } from "../type/shape.ts";
import { type JsonObject, MapValue } from "./collection.ts";

/** An object of the API as a value. */
export class JsonStruct extends MapValue {
  readonly json: JsonObject;
  readonly shape: Shape;

  constructor(json: JsonObject, shape: Shape) {
    super();
    this.json = json;
    this.shape = shape;
  }

  /** Compat: counts all keys in the JSON, including those that the schema doesn't name. */
  get size(): number {
    return Object.keys(this.json).length;
  }

  get(name: unknown): unknown {
    const field = this.#field(name);
    const value = field && Object.hasOwn(this.json, field.key) ? this.json[field.key] : undefined;
    if (value === undefined || value === null) return undefined;
    return field!.shape.read ? field!.shape.read(value) : value;
  }

  keys(): string[] {
    const names: string[] = [];
    for (const [name, { key }] of this.shape.fields ?? []) {
      if (Object.hasOwn(this.json, key) && this.json[key] !== null) names.push(name);
    }
    return names;
  }

  /** A string may also hold the name as it is in JSON: `['a-b']`. */
  #field(name: unknown): Field | undefined {
    if (typeof name !== "string") return undefined;
    return this.shape.fields?.get(name) ?? this.shape.fields?.get(escapeName(name) ?? "");
  }
}
