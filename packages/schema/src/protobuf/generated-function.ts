/**
 * Builds one function of the protobuf codec from source text (ADR 0048).
 *
 * Safety: the text is made of numbers and quoted field names of the built-in kind tables. Nothing that a
 * client sends, and no CRD, ever becomes part of it.
 */

/** A function under construction, with the values that its source refers to. */
export class GeneratedFunction {
  readonly #values: Map<string, unknown>;

  /** The source may use each key of `imports` as a name. */
  constructor(imports: Readonly<Record<string, unknown>>) {
    this.#values = new Map(Object.entries(imports));
  }

  /** A name for a value. */
  constant(value: unknown): string {
    const name = `c${this.#values.size}`;
    this.#values.set(name, value);
    return name;
  }

  /** An expression for a value that is made on first use: most nested types never occur. */
  lazyConstant(make: () => unknown): string {
    return `(${this.constant(undefined)} ??= ${this.constant(make)}())`;
  }

  /** `name` is for profiles and stack traces. */
  compile<Compiled>(name: string, parameters: string, body: string): Compiled {
    const source = `"use strict"; return function ${name.replace(/\W/g, "_")}(${parameters}) {\n${body}\n};`;
    return new Function(...this.#values.keys(), source)(...this.#values.values());
  }
}
