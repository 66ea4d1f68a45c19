/**
 * How one step of a path is written in managed fields (`f:name`, `k:{"port":80}`, `v:"x"`), and how it is
 * shown in messages (`.name`, `[port=80]`, `[="x"]`).
 */
import { goJson, goQuote } from "../go-quote.ts";
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { objectJson } from "../object-json.ts";
import { parseJson } from "../parse-json.ts";
import { ownField } from "../set-own.ts";
import type { MergeList } from "./merge-type.ts";

/** Bound: cached elements, and the length of one. */
const NAMES_MAX = 10_000;
const NAME_LENGTH_MAX = 256;
const elements = new Map<string, string>();

/** The element of a struct's field or a map's key. */
export function fieldElement(name: string): string {
  let element = elements.get(name);
  if (element === undefined) {
    if (name.length > NAME_LENGTH_MAX) return `f:${name}`;
    if (elements.size >= NAMES_MAX) elements.clear();
    element = `f:${name}`;
    elements.set(name, element);
  }
  return element;
}

/** A list item that can't be identified, which its list type requires. */
export class ItemError extends Error {}

/** Strings that JSON and Go both write without escapes. */
const PLAIN = /^[\w ./:=@+*-]*$/;

function scalarText(value: JsonValue): string {
  if (typeof value === "string" && PLAIN.test(value)) return `"${value}"`;
  return typeof value === "number" ? String(value) : goJson(value);
}

/** The element of an item of a set or map list. Throws ItemError if the item has no identity. */
export function itemElement(list: MergeList, item: JsonValue | undefined): string {
  if (list.relation === "map") return keyElement(list, item);
  if (item === null || item === undefined) {
    throw new ItemError("associative list without keys has an element that's an explicit null");
  }
  if (Array.isArray(item)) {
    throw new ItemError("not supported: associative list with lists as elements");
  }
  if (typeof item === "object") {
    throw new ItemError("associative list without keys has an element that's a map type");
  }
  return `v:${scalarText(item)}`;
}

function keyElement(list: MergeList, item: JsonValue | undefined): string {
  if (item === null || item === undefined) {
    throw new ItemError("associative list with keys may not have a null element");
  }
  if (typeof item !== "object" || Array.isArray(item)) {
    throw new ItemError("associative list with keys may not have non-map elements");
  }
  const name = item.name;
  const isByName = list.keys.length === 1 && list.keys[0] === "name" && typeof name === "string";
  if (!isByName || name.length > NAME_LENGTH_MAX) return keyText(list, item);
  let element = namedItems.get(name);
  if (element === undefined) {
    if (namedItems.size >= NAMES_MAX) namedItems.clear();
    element = keyText(list, item);
    namedItems.set(name, element);
  }
  return element;
}

/** Most lists are keyed by name, and the same names recur in many objects. */
const namedItems = new Map<string, string>();

function keyText(list: MergeList, item: JsonObject): string {
  let text = "";
  for (const { key, head } of keyHeads(list.keys)) {
    const given = ownField(item, key);
    const value = given === undefined ? list.keyDefault(key) : given;
    if (value !== undefined) text += (text === "" ? "" : ",") + head + scalarText(value);
  }
  if (text === "") {
    const names = list.keys.map(goQuote).join(" ");
    const why = "(and doesn't have default values for any key fields)";
    throw new ItemError(
      `associative list with keys has an element that omits all key fields [${names}] ${why}`,
    );
  }
  return `k:{${text}}`;
}

interface KeyHead {
  readonly key: string;
  /** The prefix before the key's value: `"name":`. */
  readonly head: string;
}

const heads = new WeakMap<readonly string[], readonly KeyHead[]>();

/** Keys in the order in which elements name them. */
function keyHeads(keys: readonly string[]): readonly KeyHead[] {
  let known = heads.get(keys);
  if (known === undefined) {
    known = [...keys].sort().map((key) => ({ key, head: `${goJson(key)}:` }));
    heads.set(keys, known);
  }
  return known;
}

const canonical = new Map<string, string | undefined>();

/** The canonical form of a key or value element, however a client wrote it; undefined if it is not JSON. */
export function canonicalElement(element: string): string | undefined {
  if (element.length > NAME_LENGTH_MAX) return readElement(element);
  if (canonical.has(element)) return canonical.get(element);
  if (canonical.size >= NAMES_MAX) canonical.clear();
  const text = readElement(element);
  canonical.set(element, text);
  return text;
}

function readElement(element: string): string | undefined {
  let value: unknown;
  try {
    value = parseJson(element.slice(2));
  } catch {
    return undefined;
  }
  if (element[0] === "v") return `v:${goJson(value)}`;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `k:{${fields.map(([name, field]) => `${goJson(name)}:${goJson(field)}`).join(",")}}`;
}

/** An element as messages show it. */
export function elementText(element: string): string {
  const content = element.slice(2);
  switch (element[0]) {
    case "f":
      return `.${content}`;
    case "v":
      return `[=${valueText(parseJson(content))}]`;
    case "k": {
      const fields = Object.entries(parseJson(content) as JsonObject);
      return `[${fields.map(([name, value]) => `${name}=${valueText(value)}`).join(",")}]`;
    }
    default:
      return `[${content}]`;
  }
}

function valueText(value: unknown): string {
  return typeof value === "string" ? goQuote(value) : objectJson(value);
}

/** The order in which messages name the fields of a node. */
export function compareElements(a: string, b: string): number {
  if (a[0] !== b[0]) return RANK.indexOf(a[0]!) - RANK.indexOf(b[0]!);
  return a < b ? -1 : a > b ? 1 : 0;
}

const RANK = "fkvi";
