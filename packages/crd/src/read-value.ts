/**
 * Pruning: reads decoded JSON by a schema, in place. Unknown fields are dropped and reported, and so is null
 * where it is neither allowed nor replaced by a default. Embedded resources
 * (`x-kubernetes-embedded-resource`) keep their kind and apiVersion, and their metadata is read as
 * ObjectMeta.
 */
import { ERRORS_MAX, type JsonObject, type JsonValue } from "@quorate/object";
import type { SchemaNode } from "./schema-node.ts";

/**
 * Reads the metadata of an object in place; returns the paths that it dropped. Throws where it can't be read.
 */
export type ReadMetadata = (object: JsonObject, path: string) => readonly string[];

/** The fields that every resource has, whatever its schema says. */
export const TYPE_FIELDS: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata"]);

/** One pass over an object of a custom resource. */
export class ValueReader {
  /** Paths of what was dropped. */
  readonly unknown: string[] = [];
  /** Whether anything was dropped, a null included. */
  hasDropped = false;
  readonly #readMetadata: ReadMetadata;
  readonly #keepsAll: boolean;
  readonly #keepsNulls: boolean;
  readonly #path: (string | number)[] = [];

  /** `keepsAll`: nothing but metadata is pruned, at any depth, as in legacy CRDs. */
  constructor(readMetadata: ReadMetadata, { keepsAll = false, keepsNulls = false } = {}) {
    this.#keepsAll = keepsAll;
    this.#keepsNulls = keepsAll || keepsNulls;
    this.#readMetadata = readMetadata;
  }

  /** Reads a whole object but for its own kind, apiVersion and metadata. */
  root(object: JsonObject, node: SchemaNode): void {
    this.#object(object, node, true, node.preservesUnknown);
  }

  /** Reads a value inside of an object. */
  value(value: JsonValue, node: SchemaNode): void {
    this.#path.push("");
    this.#value(value, node, false);
    this.#path.pop();
  }

  /** `keeps`: unknown fields stay, as in the items of a list that preserves them. */
  #value(value: JsonValue, node: SchemaNode | undefined, keeps: boolean): void {
    if (typeof value !== "object" || value === null) return;
    const keepsHere = keeps || node?.preservesUnknown === true;
    if (!Array.isArray(value)) {
      this.#object(value, node, node?.isEmbedded === true, keepsHere);
      return;
    }
    if (keepsHere && node?.items === undefined) return;
    for (let i = 0; i < value.length; i++) {
      const item = value[i]!;
      if (typeof item !== "object" || item === null) continue;
      this.#path.push(i);
      this.#value(item, node?.items, keepsHere);
      this.#path.pop();
    }
  }

  #object(object: JsonObject, node: SchemaNode | undefined, isWhole: boolean, keeps: boolean): void {
    const isRoot = this.#path.length === 0;
    for (const key in object) {
      if (isWhole && TYPE_FIELDS.has(key)) continue;
      const child = node?.properties?.get(key);
      if (child === undefined && !node?.allowsAdditional) {
        if (keeps || this.#keepsAll) continue;
        const isReported = this.unknown.length <= ERRORS_MAX && !(isRoot && TYPE_FIELDS.has(key));
        if (isReported) this.unknown.push(this.#pathOf(key));
        this.hasDropped = true;
        delete object[key];
        continue;
      }
      const known = child ?? node?.additional;
      const value = object[key]!;
      if (value === null && !this.#keepsNulls) {
        if (known === undefined || known.nullable || known.defaultValue !== undefined) continue;
        this.hasDropped = true;
        delete object[key];
      } else if (typeof value === "object") {
        this.#path.push(key);
        this.#value(value, known, false);
        this.#path.pop();
      }
    }
    if (isWhole && !isRoot) this.#embedded(object);
  }

  #embedded(object: JsonObject): void {
    for (const path of this.#readMetadata(object, this.#pathOf(""))) this.unknown.push(path);
  }

  #pathOf(key: string): string {
    let text = "";
    for (const part of this.#path) {
      if (typeof part === "number") text += `[${part}]`;
      else text += text === "" ? part : `.${part}`;
    }
    if (key === "") return text;
    return text === "" ? key : `${text}.${key}`;
  }
}
