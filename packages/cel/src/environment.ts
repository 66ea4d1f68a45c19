/**
 * What an expression is compiled against: its variables, the functions and types of the libraries, and
 * types that it may build. Immutable; made once for many expressions.
 */

import { DEFAULT_VERSION } from "@quorate/base/kubernetes-version";
import type { Overload } from "./library/declaration.ts";
import { functionsOf, OPAQUE_TYPES } from "./library/libraries.ts";
import type { Shape } from "./type/shape.ts";
import {
  BOOL,
  BYTES,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  LIST,
  MAP,
  NULL,
  optionalOf,
  STRING,
  TIMESTAMP,
  TYPE,
  Type,
  typeOfType,
  UINT,
} from "./type/type.ts";

/** Options of an environment. */
export interface EnvironmentOptions {
  /** Variables by name: a type, or a schema's shape (see `shapeOfSchema`). */
  readonly variables: Readonly<Record<string, Type | Shape>>;
  /** Types that expressions may build, as `Object{...}`, by name. */
  readonly findStruct?: (name: string) => Type | undefined;
  /**
   * Whether the expression is already stored (StoredExpressions), and so may use the newest libraries. New
   * expressions compile with the libraries of `minCompatibility`, so that a rollback can still read them.
   */
  readonly isStored?: boolean;
  /** The server's minimum compatibility version, as a minor version; absent: the default. */
  readonly minCompatibility?: number | undefined;
  /** Functions for this environment alone. */
  readonly functions?: readonly Overload[];
  /** Whether `cel.bind` is available. */
  readonly hasBindings?: boolean;
  /**
   * For cost estimates, instead of the variables' schemas: the largest size of the value at a path, which is
   * a variable followed by fields, `@items`, `@keys` and `@values`. Undefined: unknown.
   */
  readonly maxSizeAt?: (path: readonly string[]) => number | undefined;
}

const TYPES: ReadonlyMap<string, Type> = new Map(
  [
    ...[BOOL, BYTES, DOUBLE, DURATION, INT, LIST, MAP, NULL, STRING, TIMESTAMP, TYPE, UINT],
    ...[optionalOf(DYN), ...OPAQUE_TYPES],
  ].map((type) => [type.name, type]),
);

/** The names that expressions can use, and what they mean. */
export class Environment {
  readonly hasBindings: boolean;
  readonly maxSizeAt: EnvironmentOptions["maxSizeAt"];
  readonly #variables: ReadonlyMap<string, Type | Shape>;
  readonly #firstShape: Shape | undefined;
  readonly #findStruct: (name: string) => Type | undefined;
  readonly #functions: readonly ReadonlyMap<string, readonly Overload[]>[];

  constructor(options: EnvironmentOptions) {
    const { variables, findStruct = () => undefined, isStored = false, functions = [] } = options;
    this.#variables = new Map(Object.entries(variables));
    this.#firstShape = Object.values(variables).find((declared) => !(declared instanceof Type)) as
      | Shape
      | undefined;
    this.#findStruct = findStruct;
    this.hasBindings = options.hasBindings ?? false;
    this.maxSizeAt = options.maxSizeAt;
    const own = Map.groupBy(functions, ({ name }) => name);
    const { minCompatibility = DEFAULT_VERSION.minCompatibility } = options;
    this.#functions = [own, functionsOf(isStored ? Number.POSITIVE_INFINITY : minCompatibility)];
  }

  /** A variable's shape, if it was declared with a schema. */
  findShape(name: string): Shape | undefined {
    const declared = this.#variables.get(name);
    return declared instanceof Type ? undefined : declared;
  }

  /**
   * The size limits for a name. Compat: cel-go uses the first schema of an environment for every variable.
   */
  findSizes(name: string): Shape | undefined {
    return this.findShape(name) ?? this.#firstShape;
  }

  /** The type of a variable, or of a name that is a type. */
  findIdentifier(name: string): Type | undefined {
    const declared = this.#variables.get(name);
    if (declared) return declared instanceof Type ? declared : declared.type;
    const type = this.findType(name);
    return type && typeOfType(type);
  }

  hasVariable(name: string): boolean {
    return this.#variables.has(name);
  }

  findType(name: string): Type | undefined {
    return TYPES.get(name) ?? this.#findStruct(name);
  }

  findStruct(name: string): Type | undefined {
    return this.#findStruct(name);
  }

  findFunction(name: string): readonly Overload[] | undefined {
    const found = [...new Set(this.#functions.flatMap((functions) => functions.get(name) ?? []))];
    return found.length === 0 ? undefined : found;
  }
}
