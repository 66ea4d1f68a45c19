/** A struct value built by an expression: `JSONPatch{op: "add", ...}`. */
import type { Type } from "../type/type.ts";
import { MapValue } from "./collection.ts";

/** A struct with the fields that were given. */
export class StructValue extends MapValue {
  readonly #type: Type;
  readonly #fields: ReadonlyMap<string, unknown>;

  constructor(type: Type, fields: ReadonlyMap<string, unknown>) {
    super();
    this.#type = type;
    this.#fields = fields;
  }

  override get type(): Type {
    return this.#type;
  }

  get size(): number {
    return this.#fields.size;
  }

  get(name: unknown): unknown {
    return this.#fields.get(name as string);
  }

  keys(): string[] {
    return [...this.#fields.keys()];
  }
}
