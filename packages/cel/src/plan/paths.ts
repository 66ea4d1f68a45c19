/**
 * Variables, fields and items. Objects with a schema are walked as the JSON they are: a chain like
 * `self.spec.replicas` is one function, and allocates nothing.
 */
import type { Field } from "../type/shape.ts";
import { CelError, MissingError, noSuchKey } from "../value/cel-error.ts";
import { entryOf, isMap, type JsonObject } from "../value/collection.ts";
import { isNumeric, toDouble } from "../value/number.ts";
import { Optional } from "../value/optional.ts";
import { typeOf } from "../value/type-of.ts";
import type { Evaluate, Frame, JsonAccess, Planned } from "./planned.ts";

type PathAccess = Required<JsonAccess>["path"];

/** A variable; with a shape its slot holds JSON. */
export function variable(slot: number, shape: JsonAccess["shape"] | undefined): Planned {
  if (shape)
    return fromJson({ shape, path: { slot, keys: [], names: [] }, get: walk({ slot, keys: [], names: [] }) });
  const run: Evaluate = (frame) => {
    frame.cost += 1;
    return frame.slots[slot];
  };
  return { run, kind: "path", chain: { slot, names: [] } };
}

/** Wraps a JSON accessor so that it yields CEL values. */
function fromJson(json: JsonAccess): Planned {
  const { get } = json;
  const { read } = json.shape;
  if (!read) return { run: get, kind: "path", json };
  const run: Evaluate = (frame) => {
    const value = get(frame);
    return value === null || value instanceof CelError ? value : read(value);
  };
  return { run, kind: "path", json };
}

/** Names that every JavaScript object inherits: only an own property belongs to the JSON. */
const isInherited = (key: string) => key in Object.prototype;

/** A chain of fields; a missing one, or null, ends it. */
function walk({ slot, keys, names }: PathAccess): Evaluate {
  const cost = keys.length + 1;
  if (keys.length === 0) {
    return (frame) => {
      frame.cost += 1;
      return frame.slots[slot];
    };
  }
  const steps = (frame: Frame): unknown => {
    let value = frame.slots[slot] as JsonObject | null | undefined;
    for (let at = 0; at < keys.length; at++) {
      const key = keys[at]!;
      const next = value && Object.hasOwn(value, key) ? value[key] : undefined;
      if (next === undefined || next === null) {
        frame.cost += at + 2;
        return noSuchKey(names[at]);
      }
      value = next as JsonObject;
    }
    frame.cost += cost;
    return value;
  };
  if (keys.some(isInherited) || keys.length > 3) return steps;
  const [first, second, third] = keys as [string, string?, string?];
  if (second === undefined) {
    return (frame) => {
      const value = (frame.slots[slot] as JsonObject)[first];
      if (value === undefined || value === null) return steps(frame);
      frame.cost += 2;
      return value;
    };
  }
  return (frame) => {
    let value = (frame.slots[slot] as JsonObject)[first] as JsonObject | undefined;
    value = value?.[second] as JsonObject | undefined;
    if (third !== undefined) value = value?.[third] as JsonObject | undefined;
    if (value === undefined || value === null) return steps(frame);
    frame.cost += cost;
    return value;
  };
}

/** `operand.name`. */
export function select(operand: Planned, name: string): Planned {
  const { json } = operand;
  const field = json?.shape.fields && findField(json.shape.fields, name);
  if (json && field) return fieldOfJson(json, field, name);
  const entry = json?.shape.element && !json.shape.type.parameters[1] ? undefined : json?.shape.element;
  if (json && entry) {
    const get: Evaluate = (frame) => {
      const map = json.get(frame);
      if (map instanceof CelError) return map;
      frame.cost += 1;
      return Object.hasOwn(map as JsonObject, name) ? (map as JsonObject)[name] : noSuchKey(name);
    };
    return fromJson({ shape: entry, get });
  }
  const general = qualify(operand, (value) => fieldOf(value, name));
  if (!operand.chain) return general;
  return direct(general, { slot: operand.chain.slot, names: [...operand.chain.names, name] });
}

/** Names that lists, strings and numbers of JavaScript have, where JSON has them only by chance. */
const BORROWED: ReadonlySet<string> = new Set(
  [Object, Array, String, Number, Boolean].flatMap(({ prototype }) => Object.getOwnPropertyNames(prototype)),
);

/** Fast path for the usual case: the variable is a plain JSON object with all of the fields. */
function direct(general: Planned, chain: NonNullable<Planned["chain"]>): Planned {
  const { slot, names } = chain;
  if (names.some((name) => BORROWED.has(name))) return general;
  const [first, ...others] = names as [string, ...string[]];
  const cost = names.length + 1;
  const { run } = general;
  return {
    ...general,
    chain,
    run: (frame) => {
      const object = frame.slots[slot];
      if (typeof object !== "object" || object === null || Object.getPrototypeOf(object) !== plainPrototype) {
        return run(frame);
      }
      let value = (object as JsonObject)[first] as JsonObject | null | undefined;
      for (let at = 0; at < others.length && value; at++) value = value[others[at]!] as JsonObject;
      if (value === undefined || value === null) return run(frame);
      frame.cost += cost;
      return value;
    },
  };
}

/** A field by its name in expressions; a keyword may be written as it is. */
export function findField(fields: ReadonlyMap<string, Field>, name: string): Field | undefined {
  return fields.get(name) ?? fields.get(`__${name}__`);
}

function fieldOfJson(json: JsonAccess, { key, shape }: Field, name: string): Planned {
  if (json.path) {
    const { slot, keys, names } = json.path;
    const path = { slot, keys: [...keys, key], names: [...names, name] };
    return fromJson({ shape, path, get: walk(path) });
  }
  const get: Evaluate = (frame) => {
    const object = json.get(frame);
    if (object instanceof CelError) return object;
    frame.cost += 1;
    const value = Object.hasOwn(object as JsonObject, key) ? (object as JsonObject)[key] : undefined;
    return value === undefined || value === null ? noSuchKey(name) : value;
  };
  return fromJson({ shape, get });
}

/** Appends a name or index to a path; starts a path if the operand is not one. */
function qualify(operand: Planned, get: (value: unknown, frame: Frame) => unknown): Planned {
  const { run } = operand;
  const cost = operand.kind === "value" ? 2 : 1;
  return {
    kind: operand.kind === "choice" ? "choice" : "path",
    run: (frame) => {
      const value = run(frame);
      if (value instanceof CelError) {
        frame.cost += cost - 1;
        return value;
      }
      frame.cost += cost;
      const found = get(value, frame);
      // Compat: an absent optional field costs nothing.
      if (found === Optional.none && value instanceof Optional) frame.cost -= 1;
      return found;
    },
  };
}

const plainPrototype = Object.prototype;

/** A field of a dynamic value; the field of an optional is optional too. */
function fieldOf(value: unknown, name: string): unknown {
  const found = findIn(value, name);
  return found === undefined ? noSuchKey(name) : found;
}

/** The value at a name; undefined where there is none. */
function findIn(value: unknown, name: string): unknown {
  if (typeof value === "object" && value !== null && Object.getPrototypeOf(value) === plainPrototype) {
    return Object.hasOwn(value, name) ? (value as JsonObject)[name] : undefined;
  }
  if (value instanceof Optional) return findOptional(value, name);
  if (Array.isArray(value)) return wrongIndex(name);
  return isMap(value) ? entryOf(value, name) : undefined;
}

/** `a.?b`: the value if present, else none; further selections apply inside the optional. */
function findOptional(value: Optional, key: unknown): unknown {
  if (!value.hasValue) return value;
  const found = itemOf(value.value, key);
  if (found instanceof MissingError) return Optional.none;
  return found instanceof CelError ? found : new Optional(found);
}

function wrongIndex(key: unknown): CelError {
  return new CelError(`unsupported index type '${typeOf(key).name}' in list`);
}

/** `operand[index]`. */
export function index(operand: Planned, at: Planned): Planned {
  const { json } = operand;
  const element = json?.shape.element;
  const indexKind = at.kind;
  const atRun = at.run;
  if (json && element && json.shape.type.kind === "list") {
    const get: Evaluate = (frame) => {
      const list = json.get(frame);
      if (list instanceof CelError) return list;
      const place = atRun(frame);
      if (indexKind !== "path") frame.cost += 1;
      const item = typeof place === "number" ? (list as unknown[])[place] : undefined;
      return item === undefined ? itemOf(list, place) : item;
    };
    return fromJson({ shape: element, get });
  }
  return qualify(operand, (value, frame) => {
    const place = atRun(frame);
    // Compat: a path as an index costs its own 1, and nothing for being one.
    if (indexKind === "path") frame.cost -= 1;
    return place instanceof CelError ? place : itemOf(value, place);
  });
}

/** An item of a list by number, or a map's value by key. */
function itemOf(container: unknown, key: unknown): unknown {
  if (Array.isArray(container)) return itemAt(container, key);
  if (container instanceof Optional) return findOptional(container, key);
  return (isMap(container) ? entryOf(container, key) : undefined) ?? missingUnlessNull(container, key);
}

/** A null value counts as present. */
function missingUnlessNull(container: unknown, key: unknown): unknown {
  return isMap(container) && entryOf(container, key) === null ? null : noSuchKey(key);
}

function itemAt(list: readonly unknown[], key: unknown): unknown {
  if (!isNumeric(key)) return wrongIndex(key);
  const place = toDouble(key);
  if (!Number.isInteger(place)) return new CelError(`unsupported index value ${place} in list`);
  const item = list[place];
  return item === undefined
    ? new MissingError(`index out of bounds: ${typeof key === "bigint" ? key : place}`)
    : item;
}

/** `operand.?name` and `operand[?at]`. */
export function optionalItem(operand: Planned, at: Planned): Planned {
  const { run } = operand;
  const atRun = at.run;
  const cost = operand.kind === "value" ? 1 : 0;
  return {
    kind: operand.kind === "choice" ? "choice" : "path",
    run: (frame) => {
      const value = run(frame);
      if (value instanceof CelError) return value;
      const key = atRun(frame);
      if (key instanceof CelError) return key;
      frame.cost += cost - (at.kind === "path" ? 1 : 0);
      const found = findOptional(value instanceof Optional ? value : new Optional(value), key);
      // Compat: an absent item is not charged.
      if (!(found instanceof Optional) || found.hasValue) frame.cost += 1;
      return found;
    },
  };
}

/** `has(operand.name)`: a field of a schema is present if it isn't null, a key of a map whatever it holds. */
export function has(operand: Planned, name: string): Planned {
  const { json, run, kind } = operand;
  const field = json?.shape.fields && findField(json.shape.fields, name);
  // Compat: the test itself is free, and so is the variable that the path begins with.
  const cost = kind === "path" ? 0 : 1;
  const test = (get: Evaluate, isThere: (value: unknown) => unknown): Planned => ({
    kind: "value",
    run: (frame) => {
      const value = get(frame);
      if (value instanceof CelError) return value;
      frame.cost += cost;
      return isThere(value);
    },
  });
  if (json && field) {
    const { key } = field;
    return test(json.get, (object) => {
      return Object.hasOwn(object as JsonObject, key) && (object as JsonObject)[key] !== null;
    });
  }
  return test(run, (value) => {
    const found = findIn(value, name);
    if (found instanceof Optional) return found.hasValue;
    return found instanceof CelError ? found : found !== undefined;
  });
}
