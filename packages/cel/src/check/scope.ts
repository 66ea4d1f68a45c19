/** The scopes of comprehension variables, innermost first. */
import type { Type } from "../type/type.ts";

/** The variables of one comprehension, and the enclosing scope. */
export class Scope {
  readonly #names: ReadonlyMap<string, Type>;
  readonly #parent: Scope | undefined;

  constructor(names: ReadonlyMap<string, Type>, parent?: Scope) {
    this.#names = names;
    this.#parent = parent;
  }

  find(name: string): Type | undefined {
    return this.#names.get(name) ?? this.#parent?.find(name);
  }
}
