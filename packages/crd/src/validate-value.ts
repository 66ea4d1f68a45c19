/**
 * Validates decoded JSON against a compiled OpenAPI schema, with kube-apiserver's field errors. A valid value
 * costs no allocation: paths are built only for errors.
 *
 * Ratcheting: on update, errors in an unchanged part are dropped, if the old part can be correlated (by field
 * name, or by the keys of a map list).
 *
 * If no alternative of `anyOf` or `oneOf` matches, the errors of the one that passed most checks are
 * reported; `#matches` counts them as kube-apiserver does.
 */
import {
  type FieldError,
  goFloatText,
  invalid,
  isInt64,
  isJsonNumber,
  isObject,
  type JsonObject,
  type JsonValue,
  notSupported,
  objectJson,
  ownField,
  required,
  tooLong,
  tooMany,
  typeInvalid,
} from "@quorate/object";
import { CRD_ERRORS_MAX } from "./add-errors.ts";
import { isCertainlyValid, isInRange } from "./fast-validation.ts";
import { isUnchanged, itemFinder } from "./list-items.ts";
import type { Junctors, SchemaNode, ValueLimits } from "./schema-node.ts";

/**
 * Field errors of a value. `old`: what it was before an update; undefined for a new one. `prefix`: the field
 * that the value is.
 */
export function validateValue(
  node: SchemaNode,
  value: JsonValue,
  old: JsonValue | undefined,
  prefix = "",
): FieldError[] {
  if (isCertainlyValid(node, value)) return [];
  const validation = new Validation(prefix);
  validation.value(node, value, old);
  return [...new Map(validation.errors.map(({ text, error }) => [text, error])).values()];
}

interface ValueError {
  readonly error: FieldError;
  /** Identifies an error, so that each is reported once. */
  readonly text: string;
}

class Validation {
  errors: ValueError[] = [];
  readonly #prefix: string;
  readonly #path: (string | number)[] = [];
  #matches = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  value(node: SchemaNode, value: JsonValue, old: JsonValue | undefined): void {
    const before = this.errors.length;
    // Safety: errors are ratcheted only for an unchanged part, and this value is within that part.
    if (before >= CRD_ERRORS_MAX) return;
    if (value === null) this.#null(node);
    else this.#present(node, value, old);
    if (this.errors.length === before || old === undefined || !isUnchanged(node, value, old)) return;
    this.errors.length = before;
  }

  #null(node: SchemaNode): void {
    const { types, nullable } = node;
    if (types.length > 0 && !nullable && !types.includes("null")) this.#wrongType(types.join(","), "null");
    else this.#matches++;
    if (node.enum !== undefined) this.#notInEnum(node.enum, null);
  }

  #present(node: SchemaNode, value: Exclude<JsonValue, null>, old: JsonValue | undefined): void {
    // What kube-apiserver counts for every value, whatever its schema says.
    this.#matches += 4;
    if (node.types.length > 0 || node.format !== "") this.#type(node, value);
    if (node.junctors !== undefined) this.#junctors(node.junctors, value);
    if (typeof value === "string") this.#text(node, value, value === old);
    else if (isJsonNumber(value)) this.#number(node, value);
    else if (Array.isArray(value)) this.#list(node, value, old);
    if (node.enum !== undefined && !node.isInEnum(value)) {
      this.#notInEnum(node.enum, value);
    }
    if (typeof value === "object" && !Array.isArray(value)) this.#object(node, value, old);
  }

  #type({ types, format }: SchemaNode, value: Exclude<JsonValue, null>): void {
    this.#matches++;
    const isTextual = typeof value === "string" || Array.isArray(value);
    const type = jsonType(value);
    const isNumeric = types.includes("number") || types.includes("integer");
    const fits = types.includes(type) || (type === "integer" && types.includes("number"));
    if (format !== "" && !isTextual && !fits) {
      this.#wrongType(format, type === "integer" ? "int64" : type === "number" ? "float64" : "");
    } else if (!fits && !(format !== "" && isTextual && !isNumeric)) this.#wrongType(types.join(","), type);
    else this.#matches++;
  }

  /** `isOld`: its errors would be ratcheted. */
  #text(node: SchemaNode, value: string, isOld: boolean): void {
    const { limits, format, checkFormat } = node;
    this.#matches++;
    if (limits !== undefined && !isOld) this.#textLimits(node, limits, value);
    if (checkFormat === undefined) return;
    this.#matches++;
    if (!checkFormat(value)) this.#wrongType(format, value);
  }

  #textLimits(node: SchemaNode, { minLength, maxLength, pattern }: ValueLimits, value: string): void {
    // Strings have as many characters as code units, or fewer.
    if (maxLength !== undefined && value.length > maxLength && [...value].length > maxLength) {
      this.#add(tooLong(this.#field(), maxLength), `${this.#name()} is longer than ${maxLength}`);
    } else if (minLength !== undefined && isShorter(value, minLength)) {
      this.#tooShort(node, value, minLength);
    } else if (pattern !== undefined && !pattern.test(value)) {
      this.#invalid(value, `should match '${pattern.source}'`);
    }
  }

  #number(node: SchemaNode, value: number | bigint): void {
    this.#matches += 2;
    this.#checkRange(node, value, "Checked");
    if (node.limits === undefined) return;
    const { multipleOf, maximum, minimum, exclusiveMaximum, exclusiveMinimum } = node.limits;
    if (multipleOf !== undefined) this.#multiple(value, this.#limit(node, value, multipleOf, "MultipleOf"));
    if (maximum !== undefined) {
      const max = this.#limit(node, value, maximum, "Maximum boundary");
      const given = typeof max === "number" ? Number(value) : value;
      if (exclusiveMaximum ? given >= max : given > max) {
        this.#invalid(
          value,
          `should be less than ${exclusiveMaximum ? "" : "or equal to "}${limitText(max)}`,
        );
      }
    }
    if (minimum !== undefined) {
      const min = this.#limit(node, value, minimum, "Minimum boundary");
      const given = typeof min === "number" ? Number(value) : value;
      if (exclusiveMinimum ? given <= min : given < min) {
        this.#invalid(
          value,
          `should be greater than ${exclusiveMinimum ? "" : "or equal to "}${limitText(min)}`,
        );
      }
    }
  }

  #checkRange(node: SchemaNode, value: number | bigint, what: string): boolean {
    if (isInRange(node, value)) return true;
    const format = node.format === "" ? "(default format)" : `with format ${node.format}`;
    this.#plain(`${what} value must be of type ${node.types[0]} ${format} in ${this.#name()}`);
    return false;
  }

  /**
   * A limit as it is applied to `value`. Compat: for an integer it loses its fraction and the arithmetic is
   * exact, which a bigint stands for here; otherwise both are doubles.
   */
  #limit(node: SchemaNode, value: number | bigint, limit: number, what: string): number | bigint {
    // Compat: in earlier releases such a limit overflows when it is compared with an integer.
    const overflows = Math.abs(limit) >= 2 ** 63 && !node.gates.hasChange("NumberRangesEnforced");
    if (overflows && isInt64(value)) return -(2n ** 63n);
    const isExact = this.#checkRange(node, limit, what) && isInt64(value) && Math.abs(limit) < 2 ** 63;
    return isExact ? BigInt(Math.trunc(limit)) : limit;
  }

  #multiple(value: number | bigint, factor: number | bigint): void {
    if (factor <= 0) {
      const message = `factor MultipleOf declared for ${this.#name()} must be positive: ${limitText(factor)}`;
      this.#add(invalid(this.#field(), factor, message), message);
      return;
    }
    const isMultiple =
      typeof factor === "bigint"
        ? BigInt(value) % factor === 0n
        : isNearInteger(factor < 1 ? (1 / factor) * Number(value) : Number(value) / factor);
    if (!isMultiple) this.#invalid(value, `should be a multiple of ${limitText(factor)}`);
  }

  #list(node: SchemaNode, value: JsonValue[], old?: JsonValue): void {
    const { items, limits, listType, listMapKeys } = node;
    this.#matches += 2;
    if (items !== undefined) {
      const find = listType === "map" && Array.isArray(old) ? itemFinder(old, listMapKeys) : undefined;
      for (let i = 0; i < value.length && this.errors.length < CRD_ERRORS_MAX; i++) {
        const item = value[i]!;
        this.#path.push(i);
        this.value(items, item, find?.(item));
        this.#path.pop();
      }
    }
    if (limits === undefined) return;
    const { minItems, maxItems } = limits;
    if (minItems !== undefined && value.length < minItems) {
      this.#tooShort(node, value.length, minItems);
    }
    if (maxItems !== undefined && value.length > maxItems) this.#tooMany(value.length, maxItems, "items");
  }

  #object(node: SchemaNode, value: JsonObject, given: JsonValue | undefined): void {
    this.#matches++;
    const { properties, additional, allowsAdditional, limits } = node;
    const old = isObject(given) ? given : undefined;
    if (limits !== undefined) this.#objectLimits(limits, value);
    for (const key in value) {
      const child = properties?.get(key) ?? additional;
      if (child === undefined) {
        if (allowsAdditional === false) {
          const text = `${this.#name()}.${key} in body is a forbidden property`;
          this.#add(invalid(this.#field(), key, text), text);
        }
        continue;
      }
      this.#path.push(key);
      // kind and apiVersion never count as unchanged: the old object may be of another version.
      const isTypeField = this.#path.length === 1 && (key === "kind" || key === "apiVersion");
      this.value(child, value[key]!, isTypeField ? undefined : ownField(old, key));
      this.#path.pop();
    }
    if (node.required === undefined) return;
    for (const name of node.required) {
      if (ownField(value, name) !== undefined) continue;
      this.#path.push(name);
      this.#add(required(this.#field()), `${this.#name()} is required`);
      this.#path.pop();
    }
  }

  #objectLimits({ minProperties, maxProperties }: ValueLimits, value: JsonObject): void {
    if (minProperties === undefined && maxProperties === undefined) return;
    const count = Object.keys(value).length;
    if (minProperties !== undefined && count < minProperties) {
      this.#invalid(count, `should have at least ${minProperties} properties`);
    }
    if (maxProperties !== undefined && count > maxProperties) {
      this.#tooMany(count, maxProperties, "properties");
    }
  }

  #junctors({ anyOf, oneOf, allOf, not }: Junctors, value: JsonValue): void {
    if (anyOf !== undefined) this.#anyOf(anyOf, value);
    if (oneOf !== undefined) this.#oneOf(oneOf, value);
    if (allOf !== undefined) this.#allOf(allOf, value);
    if (not !== undefined && this.#trial(not, value).errors.length === 0) {
      this.#plain(`"${this.#name()}" must not validate the schema (not)`);
    }
  }

  #anyOf(nodes: readonly SchemaNode[], value: JsonValue): void {
    let best: Trial | undefined;
    for (const node of nodes) {
      const trial = this.#trial(node, value);
      if (trial.errors.length === 0) {
        this.#matches += trial.matches;
        return;
      }
      if (best === undefined || trial.matches > best.matches) best = trial;
    }
    this.#plain(`"${this.#name()}" must validate at least one schema (anyOf)`);
    this.#take(best);
  }

  #oneOf(nodes: readonly SchemaNode[], value: JsonValue): void {
    let best: Trial | undefined;
    let first: Trial | undefined;
    let fitting = 0;
    for (const node of nodes) {
      const trial = this.#trial(node, value);
      if (trial.errors.length === 0) {
        fitting++;
        first ??= trial;
        best = undefined;
      } else if (fitting === 0 && (best === undefined || trial.matches > best.matches)) best = trial;
    }
    if (fitting === 1) {
      this.#matches += first!.matches;
      return;
    }
    const found = fitting === 0 ? "Found none valid" : `Found ${fitting} valid alternatives`;
    this.#plain(`"${this.#name()}" must validate one and only one schema (oneOf). ${found}`);
    this.#take(best);
  }

  #allOf(nodes: readonly SchemaNode[], value: JsonValue): void {
    let fitting = 0;
    for (const node of nodes) {
      const trial = this.#trial(node, value);
      if (trial.errors.length === 0) fitting++;
      this.#take(trial);
    }
    if (fitting === nodes.length) return;
    const none = fitting === 0 ? ". None validated" : "";
    this.#plain(`"${this.#name()}" must validate all the schemas (allOf)${none}`);
  }

  /** Validates a value against one alternative in isolation. No ratcheting: the schema may be under `not`. */
  #trial(node: SchemaNode, value: JsonValue): Trial {
    const { errors } = this;
    const matches = this.#matches;
    this.errors = [];
    this.#matches = 0;
    this.value(node, value, undefined);
    const trial = { errors: this.errors, matches: this.#matches };
    this.errors = errors;
    this.#matches = matches;
    return trial;
  }

  #take(trial: Trial | undefined): void {
    if (trial === undefined) return;
    this.#matches += trial.matches;
    for (const { error, text } of trial.errors) this.#add(error, text);
  }

  #notInEnum(values: readonly JsonValue[], value: JsonValue): void {
    const detail = enumDetail(values);
    const error: FieldError = { type: "NotSupported", field: this.#field(), value, detail };
    this.#add(error, `${this.#name()} ${detail}`);
  }

  /** `given` is the value's type, or the string that does not have the format. */
  #wrongType(wanted: string, given: string): void {
    const message = `${this.#name()} in body must be of type ${wanted}: ${objectJson(given)}`;
    this.#add(typeInvalid(this.#field(), given, message), message);
  }

  #invalid(value: JsonValue, what: string): void {
    const message = `${this.#name()} in body ${what}`;
    this.#add(invalid(this.#field(), value, message), message);
  }

  /** `value` is a string, or the length of a list. */
  #tooShort({ gates }: SchemaNode, value: string | number, min: number): void {
    const isText = typeof value === "string";
    const what = isText ? `should be at least ${min} chars long` : `should have at least ${min} items`;
    if (!gates.hasChange("TooShortErrors")) {
      this.#invalid(value, what);
      return;
    }
    const detail = `must ${isText ? "be" : "have"} at least ${min} ${isText ? "character" : "item"}`;
    const type = isText ? "TooShort" : "TooFew";
    const error = { type, field: this.#field(), value, detail: detail + (min === 1 ? "" : "s") } as const;
    this.#add(error, `${this.#name()} in body ${what}`);
  }

  #tooMany(count: number, max: number, what: string): void {
    const text = `${this.#name()} in body should have at most ${max} ${what}`;
    this.#add(tooMany(this.#field(), count, max), text);
  }

  /** Compat: field errors about several schemas at once name no field. */
  #plain(message: string): void {
    this.#add(invalid(this.#prefix || "<nil>", "", message), message);
  }

  #add(error: FieldError, text: string): void {
    if (this.errors.length < CRD_ERRORS_MAX) this.errors.push({ error, text });
  }

  /** The value in messages: its path from where validation began. */
  #name(): string {
    let text = "";
    for (const part of this.#path) {
      if (typeof part === "number") text += `[${part}]`;
      else text += text === "" ? part : `.${part}`;
    }
    return text;
  }

  #field(): string {
    const name = this.#name();
    if (this.#prefix === "") return name || "<nil>";
    if (name === "") return this.#prefix;
    return name.startsWith("[") ? this.#prefix + name : `${this.#prefix}.${name}`;
  }
}

/** Made once for a schema: every item of a list may need it, for an error that is dropped again. */
const enumDetails = new WeakMap<readonly JsonValue[], string>();

function enumDetail(values: readonly JsonValue[]): string {
  let detail = enumDetails.get(values);
  if (detail === undefined) {
    const texts = values.map((one) => (typeof one === "string" ? one : objectJson(one)));
    detail = notSupported("", "", texts).detail;
    enumDetails.set(values, detail);
  }
  return detail;
}

interface Trial {
  readonly errors: ValueError[];
  readonly matches: number;
}

function jsonType(value: Exclude<JsonValue, null>): string {
  if (isJsonNumber(value)) return isInt64(value) ? "integer" : "number";
  if (Array.isArray(value)) return "array";
  return typeof value;
}

function limitText(limit: number | bigint): string {
  return typeof limit === "bigint" ? String(limit) : goFloatText(limit);
}

function isNearInteger(value: number): boolean {
  return Math.abs(value - Math.round(value)) < 1e-9 * Math.max(1, Math.abs(value));
}

/** In characters; each has one code unit or two, so most texts need no count. */
function isShorter(text: string, length: number): boolean {
  return text.length < length || (text.length < 2 * length - 1 && [...text].length < length);
}
