/**
 * YAML as kube-apiserver reads it: the booleans and numbers of YAML 1.1, merge keys, no
 * timestamps. The library parses; values are built here, with a bound on alias expansion.
 */

import { isObject, type JsonObject, type JsonValue, objectJson, setOwn } from "@quorate/object";
import {
  EVENT_ID,
  type Event,
  getScalarValue,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  YAMLException,
} from "js-yaml";
import { parseLooseYaml } from "./loose-yaml.ts";
import { yamlScalar } from "./yaml-scalar.ts";

/** Bound: the same nesting depth as for JSON. */
const DEPTH_MAX = 1_000;
/** Bound: the size of alias expansion; a value counts as its characters and VALUE_WEIGHT. */
const ALIASED_MAX = 8 << 20;
const VALUE_WEIGHT = 16;
/** Bound: duplicate keys that are reported. */
const REPEATED_MAX = 100;
const MERGE_KEY = "<<";
const NOT_FINITE = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
const RESOLVED_TAGS: ReadonlySet<string> = new Set(["!!int", "!!float", "!!bool", "!!null"]);

/** One document as plain JSON; no two parts of it are the same object. */
export interface YamlDocument {
  readonly value: JsonValue;
  /** Duplicate keys of a map, with the lines of their later values, which win. */
  readonly repeated: readonly { readonly key: string; readonly line: number }[];
}

/** For callers that need other rules than kube-apiserver's. */
export interface YamlOptions {
  /** Resolves an unquoted scalar. */
  readonly scalar?: (text: string) => JsonValue;
  /** In place of ALIASED_MAX; 0 forbids aliases. */
  readonly aliasedMax?: number;
}

/** The values of `yamlDocuments`; throws for a duplicate key too. */
export function yamlValues(text: string, options?: YamlOptions): JsonValue[] {
  return yamlDocuments(text.replace(/\r\n?/g, "\n"), options).map(({ value, repeated: [twice] }) => {
    if (twice) throw new Error(`the key ${objectJson(twice.key)} stands twice at line ${twice.line}`);
    return value;
  });
}

/** Parses all non-empty documents. Throws a one-line error with the position. */
export function yamlDocuments(text: string, options: YamlOptions = {}): YamlDocument[] {
  try {
    return parseLooseYaml(text, (strict) => new DocumentReader(strict, options)).all();
  } catch (error) {
    if (!(error instanceof YAMLException) || error.mark === undefined) throw error;
    // The library's message quotes the surrounding input, which may hold a secret.
    throw new Error(`${error.reason} at line ${error.mark.line + 1}, column ${error.mark.column + 1}`);
  }
}

class DocumentReader {
  readonly #text: string;
  readonly #events: readonly Event[];
  readonly #resolve: (text: string) => JsonValue;
  readonly #aliasedMax: number;
  #next = 0;
  /** The input offset of the last node that has one. */
  #place = 0;
  #line = 1;
  #linePlace = 0;
  #aliased = 0;
  readonly #anchors = new Map<string, JsonValue>();
  #repeated: { key: string; line: number }[] = [];

  constructor(text: string, { scalar = yamlScalar, aliasedMax = ALIASED_MAX }: YamlOptions) {
    this.#resolve = scalar;
    this.#aliasedMax = aliasedMax;
    this.#text = text;
    this.#events = parseEvents(text, { maxDepth: DEPTH_MAX });
  }

  all(): YamlDocument[] {
    const documents: YamlDocument[] = [];
    while (this.#next++ < this.#events.length) {
      this.#repeated = [];
      while (!this.#ends()) {
        const value = this.#value(0);
        if (value !== null) documents.push({ value, repeated: this.#repeated });
      }
      this.#anchors.clear();
    }
    return documents;
  }

  /** Consumes the end of a collection or document, if that is next. */
  #ends(): boolean {
    const isEnd = this.#events[this.#next]!.type === EVENT_ID.POP;
    if (isEnd) this.#next++;
    return isEnd;
  }

  /** Reads the next node. */
  #peek() {
    const node = this.#events[this.#next] as Extract<Event, { anchorStart: number }>;
    const place = "valueStart" in node ? node.valueStart : "start" in node ? node.start : node.anchorStart;
    this.#place = Math.max(this.#place, place);
    return node;
  }

  #value(depth: number, isKey = false): JsonValue {
    const node = this.#peek();
    this.#next++;
    const anchor = node.anchorStart < 0 ? "" : this.#text.slice(node.anchorStart, node.anchorEnd);
    let value: JsonValue;
    if (node.type === EVENT_ID.ALIAS) {
      if (!this.#anchors.has(anchor)) this.#fail("an alias names no anchor that ends before it");
      return this.#copy(this.#anchors.get(anchor)!, depth);
    }
    if (node.type === EVENT_ID.SCALAR) value = this.#scalar(node, isKey);
    else if (node.type === EVENT_ID.MAPPING) value = this.#map(depth + 1);
    else for (value = []; !this.#ends(); ) value.push(this.#value(depth + 1));
    if (anchor !== "") this.#anchors.set(anchor, value);
    return value;
  }

  #scalar(node: ScalarEvent, isKey: boolean): JsonValue {
    const text = getScalarValue(this.#text, node);
    const tag = node.tagStart < 0 ? "" : this.#text.slice(node.tagStart, node.tagEnd);
    if (tag === "!!binary") return this.#binary(text);
    if (this.#lacksLastBreak(node) && text.endsWith("\n")) return text.slice(0, -1);
    const isResolved = tag === "" ? node.style === SCALAR_STYLE.PLAIN : RESOLVED_TAGS.has(tag);
    // Only an escape between double quotes can make half a surrogate pair.
    if (!isResolved) return node.style === SCALAR_STYLE.DOUBLE_QUOTED ? text.toWellFormed() : text;
    if (!isKey && NOT_FINITE.test(text)) this.#fail(`JSON has no number ${text}: quote it to send a string`);
    return this.#resolve(text);
  }

  #binary(text: string): string {
    const base64 = text.replace(/[\r\n]/g, "");
    if (base64.length % 4 !== 0 || !BASE64.test(base64))
      this.#fail("!!binary value contains invalid base64 data");
    return Buffer.from(base64, "base64").toString("utf8");
  }

  /** Compat: Go adds no final line break to a block scalar at the end of a file that lacks one. */
  #lacksLastBreak({ style, valueEnd }: ScalarEvent): boolean {
    const isBlock = style === SCALAR_STYLE.LITERAL_BLOCK || style === SCALAR_STYLE.FOLDED_BLOCK;
    if (!isBlock || valueEnd < this.#text.length) return false;
    const lastBreak = Math.max(this.#text.lastIndexOf("\n"), this.#text.lastIndexOf("\r"));
    return this.#text.slice(lastBreak + 1).trim() !== "";
  }

  #map(depth: number): JsonObject {
    const map: JsonObject = {};
    /** The keys that only a merge has set: to set one of them is no repetition. */
    let merged: Set<string> | undefined;
    while (!this.#ends()) {
      const node = this.#peek();
      const read = this.#value(depth, true);
      if (typeof read === "object") this.#fail("a key must be a text");
      // Compat: a key is resolved like a value and then written as a string: `on` is "true", `0x10` is "16".
      const key = String(read);
      if (key === MERGE_KEY && node.type === EVENT_ID.SCALAR && node.style === SCALAR_STYLE.PLAIN) {
        merged ??= new Set();
        this.#merge(map, [this.#value(depth)].flat(), merged);
        continue;
      }
      if (Object.hasOwn(map, key) && !merged?.delete(key)) this.#noteRepeated(key);
      setOwn(map, key, this.#value(depth));
    }
    return map;
  }

  /** Compat: in Go, and so in kubectl, a merge overrides the keys before it. The earlier source wins. */
  #merge(map: JsonObject, sources: readonly JsonValue[], merged: Set<string>): void {
    for (const source of sources.toReversed()) {
      if (!isObject(source)) this.#fail(`${MERGE_KEY} takes a map or a list of maps`);
      for (const key in source) {
        this.#weigh(0);
        if (!Object.hasOwn(map, key)) merged.add(key);
        setOwn(map, key, source[key]!);
      }
    }
  }

  /** Safety: pruning and defaults change values in place, each place by its own schema. */
  #copy(value: JsonValue, depth: number): JsonValue {
    this.#weigh(typeof value === "string" ? value.length : 0);
    if (typeof value !== "object" || value === null) return value;
    if (depth >= DEPTH_MAX) this.#fail(`aliases nest deeper than ${DEPTH_MAX} levels`);
    if (Array.isArray(value)) return value.map((item) => this.#copy(item, depth + 1));
    const copy: JsonObject = {};
    for (const key in value) {
      this.#weigh(key.length);
      setOwn(copy, key, this.#copy(value[key]!, depth + 1));
    }
    return copy;
  }

  #weigh(characters: number): void {
    this.#aliased += VALUE_WEIGHT + characters;
    if (this.#aliased > this.#aliasedMax) this.#fail("document contains excessive aliasing");
  }

  #noteRepeated(key: string): void {
    if (this.#repeated.length >= REPEATED_MAX) return;
    this.#peek();
    for (; this.#linePlace < this.#place; this.#linePlace++)
      if (this.#text[this.#linePlace] === "\n") this.#line++;
    this.#repeated.push({ key, line: this.#line });
  }

  #fail(why: string): never {
    return YAMLException.throwAt(this.#text, this.#place, why);
  }
}
