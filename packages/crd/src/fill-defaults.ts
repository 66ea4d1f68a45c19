/**
 * Defaults of a custom resource's schema, filled in place from the outside in. A null counts as absent where
 * the schema does not allow it. Branches without a default are never visited.
 */
import {
  cloneJson,
  entityTooLarge,
  type JsonObject,
  type JsonValue,
  ownField,
  setOwn,
} from "@quorate/object";
import type { SchemaNode } from "./schema-node.ts";

/** Bound: defaults of items multiply, and so do lists that are defaults themselves. */
const ADDED_MIB_MAX = 8;
/** Quotes, colon and comma. */
const FIELD_LENGTH = 4;

/**
 * Fills in what `value` leaves out; returns whether there was anything. Throws a 413 where it is too much.
 */
export function fillDefaults(value: JsonValue | undefined, node: SchemaNode | undefined): boolean {
  const filling = new Filling();
  filling.value(value, node);
  return filling.addedLength > 0;
}

class Filling {
  addedLength = 0;

  value(value: JsonValue | undefined, node: SchemaNode | undefined): void {
    if (node === undefined || !node.hasDefaults || typeof value !== "object" || value === null) return;
    if (!Array.isArray(value)) this.#object(value, node);
    else if (node.items !== undefined) this.#list(value, node.items);
  }

  #list(list: JsonValue[], items: SchemaNode): void {
    for (let i = 0; i < list.length; i++) {
      if (takesDefault(list[i], items)) list[i] = this.#defaultOf(items, "");
      else this.value(list[i], items);
    }
  }

  #object(object: JsonObject, node: SchemaNode): void {
    for (const property of node.defaulted!) this.#field(object, property.name, property.node);
    if (node.additional === undefined) return;
    for (const key in object) if (!node.properties?.has(key)) this.#field(object, key, node.additional);
  }

  #field(object: JsonObject, name: string, node: SchemaNode): void {
    const value = ownField(object, name);
    if (takesDefault(value, node)) setOwn(object, name, this.#defaultOf(node, name));
    else this.value(value, node);
  }

  #defaultOf(node: SchemaNode, name: string): JsonValue {
    this.addedLength += node.defaultLength + name.length + FIELD_LENGTH;
    if (this.addedLength > ADDED_MIB_MAX * 2 ** 20) {
      throw entityTooLarge(`the defaults of its schema add more than ${ADDED_MIB_MAX} MiB to an object`);
    }
    if (typeof node.defaultValue !== "object") return node.defaultValue!;
    const copy = cloneJson(node.defaultValue);
    this.value(copy, node);
    return copy;
  }
}

function takesDefault(value: JsonValue | undefined, { defaultValue, nullable }: SchemaNode): boolean {
  return defaultValue !== undefined && (value === undefined || (value === null && !nullable));
}
