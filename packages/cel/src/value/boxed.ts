/**
 * Values that JSON has no form for. Everything else is the plain JSON that objects are made of, read in
 * place:
 *
 *     int        a number without fraction; a bigint beyond 2^53
 *     double     a number with a fraction, NaN, infinity; Double where there is no fraction
 *     string, bool, null, list, map   themselves
 *
 * So a number's value distinguishes int from double, and no object is converted before a rule reads it.
 */
import type { Type } from "../type/type.ts";

/** A value of a class of ours. */
export abstract class Boxed {
  /** What `type(x)` gives. */
  abstract get type(): Type;
  /** CEL's `==`; numeric equality across types is not decided here. */
  abstract equals(other: unknown): boolean;
}
