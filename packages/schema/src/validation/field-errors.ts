/**
 * Collects the field errors of one object (Go's field.ErrorList), with the checks that many kinds share.
 * `field` is the path of the value (`spec.containers[0].name`); each check adds errors with kube-apiserver's
 * messages, and nothing for a valid value.
 */

import { DEFAULT_FEATURE_GATES, type FeatureGates } from "@quorate/base/feature-gates";
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  checkPercent,
  checkPortName,
  checkPortNumber,
  checkQualifiedName,
  duplicate,
  ERRORS_MAX,
  type FieldError,
  fieldNotFound,
  fieldOf,
  forbidden,
  hasField,
  type Int64,
  invalid,
  notSupported,
  required,
  semanticEqual,
  stringIn,
  tooLong,
  tooMany,
  validateDomainPath,
} from "@quorate/object";
import { IMMUTABLE, validateLabels } from "./metadata.ts";

/** The name of a field of `T`, so that a misspelt one fails to compile. */
export type FieldName<T> = unknown extends T ? string : keyof NonNullable<T> & string;

export type StringCheck = (value: string) => string[];

/** How a field of an enumeration may be empty. */
export interface EnumOptions {
  readonly optional?: boolean;
  readonly pointer?: boolean;
}

/** A pointer that may be absent, and that is not empty where it is there. */
export const POINTER: EnumOptions = { optional: true, pointer: true };

const DRIVER_NAME_MAX = 63;

/** Ends the validation of an object that has more errors than a response lists. */
class TooManyErrors extends Error {
  readonly errors: FieldError[];

  constructor(errors: FieldError[]) {
    super("the object has too many errors");
    this.errors = errors;
  }
}

/** What `validate` returns, or the errors that it had found when it was stopped for their number. */
export function collectErrors(validate: () => FieldError[]): FieldError[] {
  try {
    return validate();
  } catch (error) {
    if (error instanceof TooManyErrors) return error.errors;
    throw error;
  }
}

/** To be used within `collectErrors`. */
export class FieldErrors {
  readonly list: FieldError[] = [];
  /** Decide the form of errors that changed with a release. */
  readonly gates: FeatureGates;

  constructor(gates = DEFAULT_FEATURE_GATES) {
    this.gates = gates;
  }

  /** Safety: it throws rather than drops errors, for callers filter the list and may be left with none. */
  #add(error: FieldError): void {
    if (this.list.push(error) > ERRORS_MAX) throw new TooManyErrors(this.list);
  }

  addAll(errors: readonly FieldError[]): void {
    for (const error of errors) this.#add(error);
  }

  required(field: string, detail = ""): void {
    this.#add(required(field, detail));
  }

  invalid(field: string, value: unknown, detail: string): void {
    this.#add(invalid(field, value, detail));
  }

  forbidden(field: string, detail: string): void {
    this.#add(forbidden(field, detail));
  }

  duplicate(field: string, value: unknown, detail = ""): void {
    this.#add({ ...duplicate(field, value), detail });
  }

  notFound(field: string, value: unknown, detail = ""): void {
    this.#add({ ...fieldNotFound(field, value), detail });
  }

  notSupported(field: string, value: unknown, supported: readonly string[]): void {
    this.#add(notSupported(field, value, supported));
  }

  tooLong(field: string, bytesMax: number): void {
    this.#add(tooLong(field, bytesMax));
  }

  tooMany(field: string, actual: number, max: number): void {
    this.#add(tooMany(field, actual, max));
  }

  /** Adds an Invalid error for each message of `check`. */
  string(field: string, value: string, check: StringCheck): void {
    for (const detail of check(value)) this.invalid(field, value, detail);
  }

  /** As `string`, for a field of `holder` that is set. */
  optionalString<T>(holder: T, key: FieldName<T>, field: string, check: StringCheck): void {
    const value = stringIn(holder, key);
    if (value !== "") this.string(`${field}.${key}`, value, check);
  }

  /** As `string`, for a pointer field: an explicit "" is checked too. */
  pointerString<T>(holder: T, key: FieldName<T>, field: string, check: StringCheck): void {
    if (hasField(holder, key)) this.string(`${field}.${key}`, stringIn(holder, key), check);
  }

  requiredString<T>(holder: T, key: FieldName<T>, field: string, check?: StringCheck): void {
    const value = stringIn(holder, key);
    if (value === "") this.required(`${field}.${key}`);
    else if (check) this.string(`${field}.${key}`, value, check);
  }

  /** The name of a CSI driver. */
  driverName(field: string, name: string): void {
    if (name === "") {
      this.required(field);
      if (this.gates.hasChange("EmptyDriverNameOnce")) return;
    }
    if (name.length > DRIVER_NAME_MAX) this.tooLong(field, DRIVER_NAME_MAX);
    for (const detail of checkDns1123Subdomain(name.toLowerCase())) this.invalid(field, name, detail);
  }

  /** A domain, a slash and a name: `acme.io/foo`. */
  domainPath(field: string, path: string): void {
    this.addAll(validateDomainPath(field, path));
  }

  label(field: string, value: string): void {
    this.string(field, value, checkDns1123Label);
  }

  subdomain(field: string, value: string): void {
    this.string(field, value, checkDns1123Subdomain);
  }

  qualifiedName(field: string, value: string): void {
    this.string(field, value, checkQualifiedName);
  }

  /**
   * A field of an enumeration. "" is missing, and an error unless `optional`; where the field is a
   * `pointer`, "" that is written is a value like any other.
   */
  oneOf<T>(
    holder: T,
    key: FieldName<T>,
    field: string,
    supported: readonly string[],
    options: EnumOptions = {},
  ): void {
    const value = stringIn(holder, key);
    if (value === "" && !(options.pointer && hasField(holder, key))) {
      if (!options.optional) this.required(`${field}.${key}`);
    } else if (!supported.includes(value)) this.notSupported(`${field}.${key}`, value, supported);
  }

  nonNegative<T>(holder: T, key: FieldName<T>, field: string): void {
    const value = (fieldOf(holder, key) ?? 0) as Int64;
    if (value < 0) this.invalid(`${field}.${key}`, value, "must be greater than or equal to 0");
  }

  positive<T>(holder: T, key: FieldName<T>, field: string): void {
    const value = (fieldOf(holder, key) ?? 0) as Int64;
    if (value <= 0) this.invalid(`${field}.${key}`, value, "must be greater than 0");
  }

  portNumber(field: string, port: number): void {
    for (const detail of checkPortNumber(port)) this.invalid(field, port, detail);
  }

  /** A number, or the name of a port. */
  portNumberOrName(field: string, port: unknown): void {
    if (typeof port === "string") this.string(field, port, checkPortName);
    else this.portNumber(field, typeof port === "number" ? port : 0);
  }

  /** A whole number from 0 on, or a percentage. */
  intOrPercent(field: string, value: unknown): void {
    if (typeof value === "string") this.string(field, value, checkPercent);
    else if (typeof value === "number" && value < 0) {
      this.invalid(field, value, "must be greater than or equal to 0");
    }
  }

  notMoreThan100Percent(field: string, value: unknown): void {
    if (typeof value !== "string" || !/^[0-9]+%$/.test(value)) return;
    if (Number(value.slice(0, -1)) > 100) this.invalid(field, value, "must not be greater than 100%");
  }

  labels(labels: Readonly<Record<string, string>>, field: string): void {
    validateLabels(labels, field, this.list);
  }

  /** The value may not have changed, by `semanticEqual`. */
  immutable(next: unknown, current: unknown, field: string): void {
    const name = field.slice(field.lastIndexOf(".") + 1);
    if (!semanticEqual(next, current, name)) this.invalid(field, next ?? null, IMMUTABLE);
  }

  /** None but one of `keys` may be set in `holder`; returns how many are. */
  countSet<T>(holder: T, keys: readonly FieldName<T>[]): number {
    return keys.filter((key) => hasField(holder, key)).length;
  }
}
