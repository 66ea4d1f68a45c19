/**
 * An evaluation error as a value: `||` and `&&` may absorb it, everything else propagates it. Nothing is
 * thrown while an expression runs.
 */
import { Boxed, ERROR, type Type } from "../type/type.ts";

/** An error with cel-go's message. */
export class CelError extends Boxed {
  readonly message: string;

  constructor(message: string) {
    super();
    this.message = message;
  }

  get type(): Type {
    return ERROR;
  }

  equals(): boolean {
    return false;
  }
}

/** Values of types that an operator doesn't accept. */
export const NO_SUCH_OVERLOAD = new CelError("no such overload");

/** The first error among a call's arguments, or else "no such overload". */
export function noOverload(...values: unknown[]): CelError {
  for (const value of values) if (value instanceof CelError) return value;
  return NO_SUCH_OVERLOAD;
}

/** A missing key, field or index: `a.?b` turns it into none. */
export class MissingError extends CelError {}

/** The error for a missing key or field. */
export function noSuchKey(key: unknown): MissingError {
  return new MissingError(`no such key: ${key instanceof Boxed && "value" in key ? key.value : key}`);
}
