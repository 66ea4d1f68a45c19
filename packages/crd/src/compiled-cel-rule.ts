/** One CEL rule of `x-kubernetes-validations`, compiled on first use. */
import { BOOL, compile, Environment, optionalShape, type Program, type Shape, STRING } from "@quorate/cel";
import { timeCel } from "./cel-timer.ts";
import { findField } from "./field-path.ts";
import type { RuleProps, SchemaProps } from "./schema-props.ts";

/** A program, or why there is none. */
export interface CompiledExpression {
  readonly program: Program | undefined;
  readonly problem: string | undefined;
}

const NONE: CompiledExpression = { program: undefined, problem: undefined };

/** Which CEL libraries a rule may use: all if it is stored, otherwise those of this minor version. */
export type Libraries = { readonly isStored: true } | { readonly minCompatibility: number | undefined };

/** A rule about one value. */
export class CompiledRule {
  readonly props: RuleProps;
  readonly #schema: SchemaProps;
  readonly #shape: Shape;
  readonly #libraries: Libraries;
  #environment: Environment | undefined;
  #rule: CompiledExpression | undefined;
  #message: CompiledExpression | undefined;

  constructor(props: RuleProps, schema: SchemaProps, shape: Shape, libraries: Libraries) {
    this.props = props;
    this.#schema = schema;
    this.#shape = shape;
    this.#libraries = libraries;
  }

  get rule(): CompiledExpression {
    this.#rule ??= this.#compile(this.props.rule, BOOL, "cel expression must evaluate to a bool", "");
    return this.#rule;
  }

  /** `messageExpression`; without program or problem where there is none. */
  get message(): CompiledExpression {
    const text = this.props.messageExpression ?? "";
    const wrong = "messageExpression must evaluate to a string";
    this.#message ??= text === "" ? NONE : this.#compile(text, STRING, wrong, "messageExpression ");
    return this.#message;
  }

  /** Whether it is a transition rule: one that refers to `oldSelf`. */
  get usesOldSelf(): boolean {
    return this.rule.program?.uses("oldSelf") ?? false;
  }

  /** `fieldPath` in the form of messages, "" where there is none. */
  get fieldPath(): string {
    const { fieldPath = "" } = this.props;
    if (fieldPath === "") return "";
    try {
      return findField(fieldPath, this.#schema, true).path;
    } catch {
      return "";
    }
  }

  #compile(text: string, type: typeof BOOL, wrongType: string, prefix: string): CompiledExpression {
    const shape = this.#shape;
    this.#environment ??= new Environment({
      variables: { self: shape, oldSelf: this.props.optionalOldSelf ? optionalShape(shape) : shape },
      ...this.#libraries,
    });
    const environment = this.#environment;
    const { program, problem } = timeCel("compilation", () => compile(text, environment));
    if (program === undefined) return { program, problem: prefix + problem };
    return program.resultType === type ? { program, problem } : { program: undefined, problem: wrongType };
  }
}
