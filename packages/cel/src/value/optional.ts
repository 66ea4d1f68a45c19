/** `optional.of(x)` and `optional.none()`. */
import { Boxed, DYN, optionalOf, type Type } from "../type/type.ts";
import { equal } from "./equal.ts";

const OPTIONAL = optionalOf(DYN);

/** A value that may be missing; `undefined` inside is none. */
export class Optional extends Boxed {
  static readonly none: Optional = new Optional(undefined);

  readonly value: unknown;

  constructor(value: unknown) {
    super();
    this.value = value;
  }

  get hasValue(): boolean {
    return this.value !== undefined;
  }

  get type(): Type {
    return OPTIONAL;
  }

  equals(other: unknown): boolean {
    if (!(other instanceof Optional)) return false;
    if (!this.hasValue || !other.hasValue) return this.hasValue === other.hasValue;
    return equal(this.value, other.value) === true;
  }
}
