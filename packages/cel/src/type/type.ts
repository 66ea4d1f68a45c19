/**
 * CEL types, for the checker and as values of `type(x)`. A type is immutable. Parameterized types such as
 * `list(int)` are interned, so types that share parts never cost more than their parts. Struct types know
 * their fields; the code that declares them must keep their names unique.
 */

/**
 * The base of values that JSON has no form for; it is declared here because each has a type and each type is
 * one. All other values are plain JSON, read in place:
 *
 *     int        a number without fraction; a bigint beyond 2^53
 *     double     a number with a fraction, NaN, infinity; Double where there is no fraction
 *     string, bool, null, list, map   themselves
 *
 * So a number's value distinguishes int from double, and no object is converted before a rule reads it.
 */
export abstract class Boxed {
  /** What `type(x)` gives. */
  abstract get type(): Type;
  /** CEL's `==`; numeric equality across types is not decided here. */
  abstract equals(other: unknown): boolean;
}

/** The kind of a type; `parameter` is an unresolved type parameter. */
export type Kind =
  | "any"
  | "bool"
  | "bytes"
  | "double"
  | "duration"
  | "dyn"
  | "error"
  | "int"
  | "list"
  | "map"
  | "null"
  | "opaque"
  | "parameter"
  | "string"
  | "struct"
  | "timestamp"
  | "type"
  | "uint";

/** The type of a struct's field by its name in expressions, or undefined where it has none of that name. */
export type FieldTypes = (name: string) => Type | undefined;

let count = 0;
/** Bound: a type with more names than this is abbreviated when printed. */
const WEIGHT_MAX = 1000;

/** A type, which is also the value of `type(x)`. */
export class Type extends Boxed {
  readonly kind: Kind;
  /** What `type(x)` prints: `int`, `google.protobuf.Timestamp`, `kubernetes.Quantity`. */
  readonly name: string;
  readonly parameters: readonly Type[];
  readonly fieldType: FieldTypes | undefined;
  /** Whether it contains an unresolved type parameter. */
  readonly isOpen: boolean;
  /** How many names its printed form has. */
  readonly #weight: number;
  readonly #age = ++count;
  /** Types with this one as their newest parameter. */
  #derived: Map<string, Type> | undefined;

  constructor(kind: Kind, name: string, parameters: readonly Type[] = [], fieldType?: FieldTypes) {
    super();
    this.kind = kind;
    this.name = name;
    this.parameters = parameters;
    this.fieldType = fieldType;
    this.isOpen = kind === "parameter" || parameters.some((part) => part.isOpen);
    this.#weight = parameters.reduce((sum, part) => sum + part.#weight, 1);
  }

  /** The one type with these parameters, of which there is at least one. */
  static of(kind: Kind, name: string, parameters: readonly Type[]): Type {
    const newest = parameters.reduce((a, b) => (a.#age > b.#age ? a : b));
    const key = `${name} ${parameters.map((part) => part.#age)}`;
    newest.#derived ??= new Map();
    let type = newest.#derived.get(key);
    if (!type) {
      type = new Type(kind, name, parameters);
      newest.#derived.set(key, type);
    }
    return type;
  }

  /** As errors of the compiler write it: `list(int)`, `timestamp`, `map(string, dyn)`. */
  override toString(): string {
    const short = SHORT_NAMES[this.kind];
    if (short !== undefined) return short;
    if (this.parameters.length === 0) return this.name;
    return `${this.name}(${this.#weight > WEIGHT_MAX ? "..." : this.parameters.join(", ")})`;
  }

  /** Whether both name the same type. */
  is(other: Type): boolean {
    if (this === other) return true;
    const haveNoParts = this.parameters.length === 0 && other.parameters.length === 0;
    return haveNoParts && this.kind === other.kind && this.name === other.name;
  }

  override get type(): Type {
    return TYPE;
  }

  /** At run time only the family counts: `type([1]) == type(['a'])`. */
  override equals(other: unknown): boolean {
    return other instanceof Type && other.name === this.name;
  }
}

const SHORT_NAMES: Readonly<Partial<Record<Kind, string>>> = {
  any: "any",
  duration: "duration",
  error: "!error!",
  null: "null",
  timestamp: "timestamp",
};

/** The dynamic type, resolved at run time. */
export const DYN = new Type("dyn", "dyn");
/** Like `dyn`, except that a comprehension cannot range over it. */
export const ANY = new Type("any", "google.protobuf.Any");
/** The type of an expression that failed to type-check. */
export const ERROR = new Type("error", "error");
/** Of `null`. */
export const NULL = new Type("null", "null_type");
/** Of `true` and `false`. */
export const BOOL = new Type("bool", "bool");
/** Signed, 64 bits. */
export const INT = new Type("int", "int");
/** Unsigned, 64 bits. */
export const UINT = new Type("uint", "uint");
/** As in JavaScript. */
export const DOUBLE = new Type("double", "double");
/** Of strings. */
export const STRING = new Type("string", "string");
/** Of `Uint8Array`s. */
export const BYTES = new Type("bytes", "bytes");
/** Of instants. */
export const TIMESTAMP = new Type("timestamp", "google.protobuf.Timestamp");
/** Of durations. */
export const DURATION = new Type("duration", "google.protobuf.Duration");
/** The type of types. */
export const TYPE = new Type("type", "type");

/** `list(element)`. */
export function listOf(element: Type): Type {
  return Type.of("list", "list", [element]);
}

/** `map(key, value)`. */
export function mapOf(key: Type, value: Type): Type {
  return Type.of("map", "map", [key, value]);
}

/** `type(of)`: what an identifier that names a type has. */
export function typeOfType(of: Type): Type {
  return Type.of("type", "type", [of]);
}

/** An opaque type of a library: its values are only compared, passed on, and used by its own functions. */
export function opaque(name: string, ...parameters: Type[]): Type {
  return parameters.length === 0 ? new Type("opaque", name) : Type.of("opaque", name, parameters);
}

/** `optional_type(of)`. */
export function optionalOf(of: Type): Type {
  return opaque("optional_type", of);
}

/** A type with named fields. */
export function struct(name: string, fieldType: FieldTypes = () => undefined): Type {
  return new Type("struct", name, [], fieldType);
}

/** A type parameter of a call or an empty literal. */
export function parameter(name: string): Type {
  return new Type("parameter", name);
}

/** What `type([])` gives. */
export const LIST = listOf(DYN);
/** What `type({})` gives. */
export const MAP = mapOf(DYN, DYN);

/** Whether the type is only known at run time. */
export function isDynamic(type: Type): boolean {
  return type.kind === "dyn" || type.kind === "any" || type.kind === "error" || type.kind === "parameter";
}

/** The content type of an optional, or undefined for other types. */
export function inOptional(type: Type): Type | undefined {
  return type.kind === "opaque" && type.name === "optional_type" ? type.parameters[0] : undefined;
}
