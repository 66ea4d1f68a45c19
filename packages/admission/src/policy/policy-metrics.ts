/** Admission policy metrics, under kube-apiserver's names. */
import type { Meter, MeteredFamily } from "@quorate/metrics";

type Labels = Readonly<Record<string, string>>;

const BOUNDS = [0.0000005, 0.001, 0.01, 0.1, 1];

/** The checks of one kind of policy; counts nothing until `measure` is called. */
export class PolicyMetrics {
  readonly #kind: "mutating" | "validating";
  #total: MeteredFamily<{ value: number }> | undefined;
  #seconds: MeteredFamily<{ observe(value: number): void }> | undefined;

  constructor(kind: "mutating" | "validating") {
    this.#kind = kind;
  }

  measure(meter: Meter): void {
    const name = `apiserver_${this.#kind}_admission_policy_check`;
    const isMutating = this.#kind === "mutating";
    const [what, labels] = isMutating
      ? ["Mutation", "and further identified by binding"]
      : ["Validation", "and further identified by binding and enforcement action taken"];
    this.#total = meter.counter(
      `${name}_total`,
      `${what} admission policy check total, labeled by policy ${labels}.`,
    );
    this.#seconds = meter.histogram(
      `${name}_duration_seconds`,
      `${what} admission latency for individual expressions in seconds, labeled by policy ${labels}.`,
      BOUNDS,
    );
  }

  /** `problem`: why an expression could not be used; undefined where it could. */
  count(labels: Labels, problem: string | undefined, seconds: number): void {
    const all = { ...labels, error_type: errorType(problem) };
    if (this.#total !== undefined) this.#total.child(all).value++;
    this.#seconds?.child(all).observe(seconds);
  }
}

function errorType(problem: string | undefined): string {
  if (problem === undefined) return "no_error";
  if (problem.startsWith("compilation")) return "compile_error";
  const isSpent = problem.startsWith("validation failed due to running out of cost budget");
  return isSpent ? "out_of_budget" : "invalid_error";
}
