/**
 * The JSONPath that printer columns are written in, kubectl's: fields, indexes, slices, wildcards, filters
 * and recursive descent. A path is read once and run for every object.
 *
 *   .spec.replicas          .status.conditions[?(@.type=="Ready")].status
 *   .spec.hosts[0]          .metadata.annotations.example\.com/owner
 */
import { CodedError, lookupTable } from "@quorate/base";
import {
  goQuote,
  isJsonNumber,
  type JsonObject,
  type JsonValue,
  jsonInteger,
  objectJson,
} from "@quorate/object";

/** The values that a path leads to, in order; none where there is nothing. */
export interface JsonPath {
  (value: JsonValue): readonly JsonValue[];
  /** The field names that the path begins with. It reads nothing outside the value that they lead to. */
  readonly fields: readonly string[];
}

interface Step {
  (values: readonly JsonValue[]): readonly JsonValue[];
  /** Set if the step only takes this field. */
  readonly field?: string;
}

/** Bound: values that one step of a path may give. */
const VALUES_MAX = 10_000;
const FIELD = /(?:\\.|[^ \t\r\n.,[\]$@{}\\])+/sy;
const WORD = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[+-]?\d[\d.]*|[\p{L}_][^\s.,[\]$@{}]*/uy;
const KEY = /^'([^']*)'$/;
const SLICE = /^(-?\d*)(?:(:)(-?\d*))?(?:(:)(-?\d*))?$/;
const COMPARISON = /^([^!<>=]+)([!<>=]+)([^\n]+)$/;

/** Reads a path without its braces. Throws CodedError `BadPath`. */
export function compileJsonPath(text: string): JsonPath {
  const steps = new PathReader(text).steps();
  const fields: string[] = [];
  for (const { field } of steps) {
    if (field === undefined) break;
    fields.push(field);
  }
  return Object.assign((value: JsonValue) => follow(steps, [value]), { fields });
}

function follow(steps: readonly Step[], from: readonly JsonValue[]): readonly JsonValue[] {
  let values = from;
  for (const step of steps) {
    values = step(values);
    if (values.length === 0) break;
  }
  return values;
}

class PathReader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  steps(): readonly Step[] {
    const steps: Step[] = [];
    while (this.#at < this.#text.length) {
      const step = this.#step();
      if (step !== undefined) steps.push(step);
    }
    return steps;
  }

  #step(): Step | undefined {
    const text = this.#text;
    if (text.startsWith("[?(", this.#at)) return this.#filter();
    if (text.startsWith("..", this.#at)) {
      this.#at += 1;
      // The second dot begins the field that is looked for.
      if (!/[\w*]/.test(text[this.#at + 1] ?? "")) this.#at += 1;
      return descend;
    }
    const char = text[this.#at]!;
    if (char === " " || char === "@" || char === "$") {
      this.#at++;
      return undefined;
    }
    if (char === "[") return this.#brackets();
    if (char === "}") return this.#rest();
    if (char === ".") return this.#field();
    return this.#word();
  }

  /** Compat: a column's path is put between braces, so `.a}/{.b` is a template. Its first part is shown. */
  #rest(): undefined {
    const next = this.#text.indexOf("{", this.#at);
    if (next >= 0) {
      this.#at = next + 1;
      this.steps();
    }
    this.#at = this.#text.length;
  }

  /** A constant, or an unquoted word, which can be parsed but leads nowhere. */
  #word(): Step {
    WORD.lastIndex = this.#at;
    const word = WORD.exec(this.#text)?.[0];
    if (word === undefined) throw this.#bad(`unrecognized character ${goQuote(this.#text[this.#at]!)}`);
    this.#at += word.length;
    const value = /^["']/.test(word) ? word.slice(1, -1).replace(/\\(.)/g, "$1") : plainValue(word);
    return (values) => (value === undefined ? [] : values.map(() => value));
  }

  #field(): Step {
    FIELD.lastIndex = ++this.#at;
    const name = FIELD.exec(this.#text)?.[0] ?? "";
    this.#at += name.length;
    return name === "*" ? allValues : fieldStep(name.replaceAll("\\", ""));
  }

  #brackets(): Step {
    const end = this.#text.indexOf("]", this.#at);
    if (end < 0) throw this.#bad("unterminated array");
    const inner = this.#text.slice(this.#at + 1, end);
    this.#at = end + 1;
    const parts = inner.split(",").map((part) => this.#bracket(part.trim()));
    if (parts.length === 1 && parts[0]!.length === 1) return parts[0]![0]!;
    return (values) => parts.flatMap((steps) => follow(steps, values));
  }

  #bracket(text: string): readonly Step[] {
    if (text === "*") return [allItems];
    const key = KEY.exec(text);
    // Compat: `['a.b']` is `.a.b`; a dot in a name needs its backslash here too.
    if (key !== null) return new PathReader(`.${key[1]}`).steps();
    const slice = SLICE.exec(text);
    if (slice === null) throw this.#bad(`invalid array index ${text}`);
    const [, first = "", isSlice, last = "", , step = ""] = slice;
    if (isSlice === undefined) return [indexStep(Number(first))];
    return [sliceStep(Number(first), last === "" ? undefined : Number(last), Number(step) || 1)];
  }

  #filter(): Step {
    const start = this.#at + "[?(".length;
    const end = this.#filterEnd(start);
    this.#at = end + ")]".length;
    const inner = this.#text.slice(start, end);
    const comparison = COMPARISON.exec(inner);
    if (comparison === null) {
      const exists = compileJsonPath(inner.trim());
      return (values) => itemsOf(values).filter((item) => exists(item).length > 0);
    }
    const left = compileJsonPath(comparison[1]!);
    const right = compileJsonPath(comparison[3]!);
    const test = COMPARISONS[comparison[2]!] ?? (() => false);
    return (values) =>
      itemsOf(values).filter((item) => {
        const [a] = left(item);
        const [b] = right(item);
        return a !== undefined && b !== undefined && test(a, b);
      });
  }

  /** Where `)]` closes a filter; brackets in quotes don't count. */
  #filterEnd(start: number): number {
    let quote = "";
    for (let i = start; i < this.#text.length; i++) {
      const char = this.#text[i]!;
      if (quote !== "") {
        if (char === quote && this.#text[i - 1] !== "\\") quote = "";
      } else if (char === '"' || char === "'") quote = char;
      else if (char === ")" && this.#text[i + 1] === "]") return i;
    }
    throw this.#bad("unterminated filter");
  }

  #bad(why: string): CodedError<"BadPath"> {
    return new CodedError("BadPath", `${why} in ${objectJson(this.#text)}`);
  }
}

type Compare = (a: JsonValue, b: JsonValue) => boolean;

const COMPARISONS: Readonly<Record<string, Compare>> = lookupTable({
  "==": (a, b) => a === b,
  "!=": (a, b) => a !== b,
  "<": ordered((a, b) => a < b),
  ">": ordered((a, b) => a > b),
  "<=": ordered((a, b) => a <= b),
  ">=": ordered((a, b) => a >= b),
});

/** Only values of one type have an order. */
function ordered(test: (a: string | number, b: string | number) => boolean): Compare {
  return (a, b) =>
    (typeof a === "string" ? typeof b === "string" : isJsonNumber(a) && isJsonNumber(b)) &&
    test(a as never, b as never);
}

function plainValue(text: string): JsonValue | undefined {
  if (text === "true" || text === "false") return text === "true";
  if (/^[+-]?\d{1,19}$/.test(text)) return jsonInteger(BigInt(text));
  return /^[+-]?\d+(\.\d*)?$/.test(text) ? Number(text) : undefined;
}

function isObject(value: JsonValue): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function fieldStep(name: string): Step {
  const step: Step = (values) => {
    const found: JsonValue[] = [];
    for (const value of values) {
      const field = isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
      if (field !== undefined) found.push(field);
    }
    return found;
  };
  return Object.assign(step, { field: name });
}

function indexStep(index: number): Step {
  return (values) =>
    values.flatMap((value) => {
      const item = Array.isArray(value) ? value.at(index) : undefined;
      return item === undefined ? [] : [item];
    });
}

function sliceStep(first: number, last: number | undefined, step: number): Step {
  return (values) =>
    itemsOf(values, (list) => list.slice(first, last)).filter((_, i) => step > 0 && i % step === 0);
}

const allItems: Step = (values) => itemsOf(values);

const allValues: Step = (values) => values.flatMap(childrenOf);

/** Every value below, those that contain others first. */
const descend: Step = (values) => {
  const found: JsonValue[] = [];
  const waiting = [...values].reverse();
  while (waiting.length > 0 && found.length < VALUES_MAX) {
    const value = waiting.pop()!;
    const children = childrenOf(value);
    if (children.length === 0) continue;
    found.push(value);
    for (let i = children.length - 1; i >= 0; i--) waiting.push(children[i]!);
  }
  return found;
};

function itemsOf(
  values: readonly JsonValue[],
  part: (list: JsonValue[]) => JsonValue[] = (list) => list,
): JsonValue[] {
  return values.flatMap((value) => (Array.isArray(value) ? part(value) : []));
}

function childrenOf(value: JsonValue): readonly JsonValue[] {
  if (typeof value !== "object" || value === null) return [];
  return Array.isArray(value) ? value : (Object.values(value) as JsonValue[]);
}
