/**
 * A custom resource's schema as managed fields and server-side apply need it: the MergeType port of package
 * object. Where unknown fields are preserved, they are preserved at every level below.
 */

import { lookupTable } from "@quorate/base";
import {
  ATOMIC_JSON,
  FREE_JSON,
  type JsonValue,
  type MergeList,
  type MergeMap,
  type MergeScalar,
  type MergeType,
} from "@quorate/object";
import type { SchemaNode } from "./schema-node.ts";

const STRING: MergeType = { scalar: "string" };
const SCALARS: Readonly<Record<string, MergeScalar>> = lookupTable({
  integer: "numeric",
  number: "numeric",
  boolean: "boolean",
  string: "string",
});

/** The merge type of whole objects; `metadata` is that of the metadata of every kind. */
export function customMergeType(root: SchemaNode, metadata: MergeType): MergeType {
  return new NodeMergeType(root, false, metadata, true);
}

class NodeMergeType implements MergeType {
  readonly #node: SchemaNode;
  readonly #keepsAll: boolean;
  readonly #metadata: MergeType;
  readonly #isWhole: boolean;
  readonly #fields = new Map<string, MergeType>();
  readonly scalar: MergeScalar | undefined;
  readonly list: MergeList | undefined;
  readonly map: MergeMap | undefined;
  readonly mayChange = true;
  #items: MergeType | undefined;

  constructor(node: SchemaNode, keepsAll: boolean, metadata: MergeType, isWhole = node.isEmbedded) {
    this.#node = node;
    this.#keepsAll = keepsAll || node.preservesUnknown;
    this.#metadata = metadata;
    this.#isWhole = isWhole;
    const type = node.types.length === 1 ? node.types[0]! : "";
    // Strings with a format are compared literally.
    const isText = type === "string" && !node.isPlainString;
    this.scalar = type === "" || isText ? "untyped" : SCALARS[type];
    this.list = type === "" || type === "array" ? this.#listType() : undefined;
    this.map = type === "" || type === "object" ? this.#mapType() : undefined;
  }

  #listType(): MergeList {
    const { listType, listMapKeys, items } = this.#node;
    const element = (): MergeType => {
      this.#items ??= items === undefined ? ATOMIC_JSON : this.#of(items);
      return this.#items;
    };
    return {
      relation: listType === "map" || listType === "set" ? listType : "atomic",
      keys: listType === "map" ? listMapKeys : [],
      keyDefault: (key): JsonValue | undefined => items?.properties?.get(key)?.defaultValue,
      get element() {
        return element();
      },
    };
  }

  #mapType(): MergeMap {
    const { additional, allowsAdditional, properties, mapType } = this.#node;
    const isFree = allowsAdditional ?? (this.#keepsAll || (properties === undefined && !this.#isWhole));
    const field = (name: string) => this.#field(name);
    const element = (): MergeType | undefined => {
      if (additional === undefined) return isFree ? FREE_JSON : undefined;
      this.#items ??= this.#of(additional);
      return this.#items;
    };
    return {
      isAtomic: mapType === "atomic",
      field,
      get element() {
        return element();
      },
    };
  }

  #field(name: string): MergeType | undefined {
    if (this.#isWhole) {
      if (name === "metadata") return this.#metadata;
      if (name === "kind" || name === "apiVersion") return STRING;
    }
    let type = this.#fields.get(name);
    if (type === undefined) {
      const node = this.#node.properties?.get(name);
      if (node === undefined) return undefined;
      type = this.#of(node);
      this.#fields.set(name, type);
    }
    return type;
  }

  #of(node: SchemaNode): MergeType {
    return new NodeMergeType(node, this.#keepsAll, this.#metadata);
  }
}
