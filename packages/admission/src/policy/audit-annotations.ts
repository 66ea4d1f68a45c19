/** The audit annotations of validating policies: values that they compute, and validations that failed. */
import { objectJson } from "@quorate/object";

/** One failed validation, as the annotation lists it. */
export interface ValidationFailure {
  readonly message: string;
  readonly policy: string;
  readonly binding: string;
  readonly expressionIndex: number;
  readonly validationActions: readonly string[];
}

type Annotate = (key: string, value: string) => void;

const FAILURES_KEY = "validation.policy.admission.k8s.io/validation_failure";
/** Bound: failures that one event lists. */
const FAILURES_MAX = 50;
/** Bound: bytes of one value. */
const VALUE_BYTES_MAX = 10 * 1024;

/** The values of one request, by key. */
export class AuditAnnotations {
  readonly #values = new Map<string, Set<string>>();

  /** Several bindings may give a key different values; duplicates are dropped. */
  add(key: string, value: string): void {
    const values = this.#values.get(key) ?? new Set();
    this.#values.set(key, values.add(shortened(value)));
  }

  publish(annotate: Annotate): void {
    for (const [key, values] of this.#values) annotate(key, [...values].join(", "));
  }

  static publishFailures(failures: readonly ValidationFailure[], annotate: Annotate): void {
    annotate(FAILURES_KEY, objectJson(failures.slice(0, FAILURES_MAX)));
  }
}

function shortened(value: string): string {
  if (Buffer.byteLength(value) <= VALUE_BYTES_MAX) return value;
  // A character that the end cuts through is left out.
  return new TextDecoder().decode(Buffer.from(value).subarray(0, VALUE_BYTES_MAX), { stream: true });
}
