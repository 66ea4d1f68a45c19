/**
 * A planned node: a function that computes its value. All state of a run is in its frame, so one program
 * serves any number of runs, even nested ones.
 */
import type { Shape } from "../type/shape.ts";

/** The state of one run. */
export interface Frame {
  /** What the run has cost so far, by cel-go's figures. */
  cost: number;
  readonly limit: number;
  /** Variables of the environment, then those of loops; each slot belongs to one variable. */
  readonly slots: unknown[];
}

/** Returns a value or a CelError; never throws. */
export type Evaluate = (frame: Frame) => unknown;

/** A node that is ready to run. */
export interface Planned {
  readonly run: Evaluate;
  /** Its value where it is the same in every run; then it costs nothing. */
  readonly constant?: { readonly value: unknown };
  /**
   * How cel-go classifies it, which determines its cost. A `path` (a variable, a field, an item) costs 1 by
   * itself and 1 for each name or index in it; as a branch of `? :` it doesn't cost the first. A `choice` is
   * a `? :`.
   */
  readonly kind: "choice" | "path" | "value";
  /** Access to JSON with a schema, without converting it to a value. */
  readonly json?: JsonAccess;
  /** Set if it is a chain of fields from a dynamic variable. */
  readonly chain?: { readonly slot: number; readonly names: readonly string[] };
}

/** An accessor of JSON with a schema. */
export interface JsonAccess {
  readonly shape: Shape;
  /** The JSON, or a CelError; counts the same costs as `run`. */
  readonly get: Evaluate;
  /** Set if it is a chain of fields from a variable. */
  readonly path?: {
    readonly slot: number;
    readonly keys: readonly string[];
    readonly names: readonly string[];
  };
}

/** A value that is the same in every run. */
export function constant(value: unknown): Planned {
  return { run: () => value, constant: { value }, kind: "value" };
}
