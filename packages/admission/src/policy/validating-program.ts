/**
 * The expressions of a ValidatingAdmissionPolicy, and their evaluation for one request. Pure: the plugin acts
 * on the verdict.
 */
import { COST_MAX, type Compiled, type PolicyInput, type PolicyRun } from "@quorate/cel";
import { type JsonObject, objectsIn, stringIn } from "@quorate/object";
import { PolicyScope } from "./policy-scope.ts";

/** The result of a validation that did not pass. */
export interface Finding {
  /** The place of the validation in the policy. */
  readonly index: number;
  readonly message: string;
  /** "" where the expression failed instead of returning false. */
  readonly reason: string;
  /** An expression failed and the policy's failurePolicy lets it pass. */
  readonly isIgnored: boolean;
}

/** A value for the audit log, or the reason for which there is none. */
export interface AnnotationValue {
  readonly key: string;
  readonly value: string;
  readonly error?: string;
}

/** A policy's result for a request with one set of parameters. */
export interface Verdict {
  readonly findings: readonly Finding[];
  readonly annotations: readonly AnnotationValue[];
}

const NOTHING: Verdict = Object.freeze({ findings: [], annotations: [] });
const MESSAGE_BYTES_MAX = 5 * 1024;
/** An expression is stopped soon after its limit. */
const COST_AT_MOST = 1.1 * COST_MAX;

interface Validation {
  readonly expression: string;
  readonly compiled: Compiled;
  readonly message: string;
  readonly messageCompiled: Compiled | undefined;
  readonly reason: string;
}

interface Annotation {
  readonly key: string;
  readonly expression: string;
  readonly compiled: Compiled;
}

interface Compilation {
  readonly scope: PolicyScope;
  readonly validations: readonly Validation[];
  readonly annotations: readonly Annotation[];
  /** What all messages cost at most, where that is within any budget left; they needn't run then. */
  readonly messagesCost: number;
}

/** The program of one stored policy; compiled on first use. */
export class ValidatingProgram {
  readonly #spec: JsonObject;
  readonly #failsOpen: boolean;
  #compilation: Compilation | undefined;

  constructor(spec: JsonObject) {
    this.#spec = spec;
    this.#failsOpen = stringIn(spec, "failurePolicy") === "Ignore";
  }

  evaluate(input: PolicyInput): Verdict {
    const { scope, validations, annotations, messagesCost } = this.#compiled;
    const { holds, error } = scope.conditionsOn(input);
    if (error !== undefined) return this.#failsOpen ? NOTHING : this.#failed(error);
    if (!holds) return NOTHING;
    const run = scope.start(input);
    const findings: Finding[] = [];
    for (let index = 0; index < validations.length; index++) {
      const { expression, compiled, reason } = validations[index]!;
      const { value, error } = evaluate(expression, compiled, run);
      if (run.isOutOfBudget) return this.#failed(error!);
      if (error !== undefined) findings.push(this.#finding(error, index));
      else if (value !== true) findings.push({ index, message: "", reason, isIgnored: false });
    }
    const isReported = findings.some(({ message }) => message === "");
    const reported =
      isReported || messagesCost > run.remaining
        ? this.#withMessages(findings, input, run.remaining)
        : findings;
    if (annotations.length === 0)
      return reported.length === 0 ? NOTHING : { findings: reported, annotations: [] };
    return this.#withAnnotations(reported, input);
  }

  get #compiled(): Compilation {
    this.#compilation ??= compileAll(this.#spec);
    return this.#compilation;
  }

  #finding(message: string, index: number): Finding {
    return { index, message, reason: "", isIgnored: this.#failsOpen };
  }

  #failed(message: string): Verdict {
    return { findings: [this.#finding(message, 0)], annotations: [] };
  }

  /** Compat: messages have no authorizer, and one that exhausts the budget lets every validation fail. */
  #withMessages(findings: readonly Finding[], input: PolicyInput, budget: number): readonly Finding[] {
    const { scope, validations } = this.#compiled;
    const run = scope.start(withoutAuthorizer(input), budget);
    const messages: unknown[] = [];
    for (const { messageCompiled } of validations) {
      const outcome = messageCompiled?.program && run.evaluate(messageCompiled.program);
      if (run.isOutOfBudget) {
        const failures = new Map(findings.map((finding) => [finding.index, finding]));
        return validations.map((_, index) => {
          const known = failures.get(index);
          if (known !== undefined && known.message !== "") return known;
          return this.#finding(`failed messageExpression: ${outcome!.error}`, index);
        });
      }
      messages.push(outcome?.value);
    }
    return findings.map((finding) =>
      finding.message === ""
        ? { ...finding, message: messageOf(validations[finding.index]!, messages[finding.index]) }
        : finding,
    );
  }

  #withAnnotations(findings: readonly Finding[], input: PolicyInput): Verdict {
    const { scope, annotations } = this.#compiled;
    const run = scope.start(withoutAuthorizer(input));
    const values: AnnotationValue[] = [];
    for (const { key, expression, compiled } of annotations) {
      const { value, error } = evaluate(expression, compiled, run);
      if (run.isOutOfBudget) return this.#failed(error!);
      if (error !== undefined) {
        if (!this.#failsOpen) values.push({ key, value: "", error });
      } else if (typeof value === "string" && value.trim() !== "") values.push({ key, value: value.trim() });
    }
    return { findings, annotations: values };
  }
}

function compileAll(spec: JsonObject): Compilation {
  const scope = new PolicyScope(spec);
  const { expressions } = scope;
  const validations = objectsIn(spec, "validations").map((validation): Validation => {
    const expression = stringIn(validation, "expression");
    const messageExpression = stringIn(validation, "messageExpression");
    return {
      expression,
      compiled: expressions.compileFor("condition", expression),
      message: stringIn(validation, "message").trim(),
      messageCompiled:
        messageExpression === "" ? undefined : expressions.compileFor("message", messageExpression),
      reason: stringIn(validation, "reason") || "Invalid",
    };
  });
  const annotations = objectsIn(spec, "auditAnnotations").map((annotation): Annotation => {
    const expression = stringIn(annotation, "valueExpression");
    const compiled = expressions.compileFor("annotation", expression);
    return { key: stringIn(annotation, "key"), expression, compiled };
  });
  const messageCount = validations.filter(({ messageCompiled }) => messageCompiled !== undefined).length;
  const messagesCost = messageCount === 0 ? 0 : (messageCount + expressions.variables.length) * COST_AT_MOST;
  return { scope, validations, annotations, messagesCost };
}

/** Errors include their expression, except the cost budget error. */
export function evaluate(
  expression: string,
  { program, problem }: Compiled,
  run: PolicyRun,
): { readonly value: unknown; readonly error?: string } {
  if (program === undefined) return { value: undefined, error: `compilation error: ${problem}` };
  const { value, error } = run.evaluate(program);
  if (error === undefined) return { value };
  const reported = run.isOutOfBudget ? error : `expression '${expression}' resulted in error: ${error}`;
  return { value: undefined, error: reported };
}

function withoutAuthorizer({ authorize: _, ...input }: PolicyInput): PolicyInput {
  return input;
}

/** The result of messageExpression if it is one line; else `message`; else the expression. */
function messageOf({ expression, message }: Validation, computed: unknown): string {
  const text = typeof computed === "string" ? computed.trim() : "";
  const isUsable = text !== "" && !text.includes("\n") && Buffer.byteLength(text) <= MESSAGE_BYTES_MAX;
  return (isUsable ? text : message) || `failed expression: ${expression.trim()}`;
}
