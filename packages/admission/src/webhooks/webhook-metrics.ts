/** Admission webhook metrics, under kube-apiserver's names, and one for unreachable webhooks. */
import type { Meter, MeteredFamily } from "@quorate/metrics";

/** kube-apiserver's words for the two kinds of webhook. */
export type WebhookType = "admit" | "validating";

/** Why a request was rejected. */
export type RejectionCause = "no_error" | "calling_webhook_error" | "apiserver_internal_error";

type Counters = MeteredFamily<{ value: number }>;
type Distributions = MeteredFamily<{ observe(value: number): void }>;

interface Families {
  readonly seconds: Distributions;
  readonly requests: Counters;
  readonly rejections: Counters;
  readonly failedOpen: Counters;
  readonly conditionErrors: Counters;
  readonly conditionExclusions: Counters;
  readonly conditionSeconds: Distributions;
  readonly spared: Counters;
}

/** The outcome of one call. */
export interface CountedCall {
  readonly name: string;
  readonly operation: string;
  readonly seconds: number;
  readonly code: number;
  /** Absent if the request was admitted. */
  readonly rejection?: RejectionCause;
}

const BOUNDS = [0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25];
const CONDITION_BOUNDS = [0.001, 0.005, 0.01, 0.025, 0.1, 0.2, 0.25];
const CODE_MAX = 600;

/** Of one kind of webhook; counts nothing until `measure` is called. */
export class WebhookMetrics {
  readonly #type: WebhookType;
  #families: Families | undefined;
  /** Unreachable webhooks, for which requests share connection attempts. */
  readonly #spared = new Set<string>();

  constructor(type: WebhookType) {
    this.#type = type;
  }

  measure(meter: Meter): void {
    const name = (rest: string) => `apiserver_admission_${rest}`;
    const which = "identified by name and broken out for each operation and type";
    this.#families = {
      seconds: meter.histogram(
        name("webhook_admission_duration_seconds"),
        `Admission webhook latency in seconds, ${which}.`,
        BOUNDS,
      ),
      requests: meter.counter(
        name("webhook_request_total"),
        `Admission webhook calls, ${which}, status code and whether the request was rejected.`,
      ),
      rejections: meter.counter(
        name("webhook_rejection_count"),
        `Requests that admission webhooks rejected, ${which}, kind of error and status code.`,
      ),
      failedOpen: meter.counter(
        name("webhook_fail_open_count"),
        "Admission webhook calls that failed open, identified by name and type.",
      ),
      conditionErrors: meter.counter(
        name("match_condition_evaluation_errors_total"),
        `Match conditions that could not be evaluated, ${which}.`,
      ),
      conditionExclusions: meter.counter(
        name("match_condition_exclusions_total"),
        `Requests that match conditions left out, ${which}.`,
      ),
      conditionSeconds: meter.histogram(
        name("match_condition_evaluation_seconds"),
        `Time of the match conditions in seconds, ${which}.`,
        CONDITION_BOUNDS,
      ),
      spared: meter.gauge(
        "quorate_admission_webhook_unreachable",
        "1 while the server of an admission webhook can't be reached and requests share the attempts.",
      ),
    };
  }

  called({ name, operation, seconds, code, rejection }: CountedCall): void {
    if (this.#families === undefined) return;
    const { requests, rejections, seconds: time } = this.#families;
    const labels = { name, type: this.#type, operation };
    const shown = String(Math.min(code, CODE_MAX));
    const rejected = String(rejection !== undefined);
    requests.child({ ...labels, code: shown, rejected }).value++;
    time.child({ ...labels, rejected }).observe(seconds);
    if (rejection === undefined) return;
    rejections.child({ ...labels, error_type: rejection, rejection_code: shown }).value++;
  }

  failedOpen(name: string): void {
    if (this.#families !== undefined) this.#families.failedOpen.child({ name, type: this.#type }).value++;
  }

  /** `errors`: conditions that failed. */
  conditions(
    name: string,
    operation: string,
    outcome: { seconds: number; errors: number; isOut: boolean },
  ): void {
    if (this.#families === undefined) return;
    const { conditionErrors, conditionExclusions, conditionSeconds } = this.#families;
    const labels = { name, kind: "webhook", type: this.#type, operation };
    conditionSeconds.child(labels).observe(outcome.seconds);
    if (outcome.errors > 0) conditionErrors.child(labels).value += outcome.errors;
    if (outcome.isOut) conditionExclusions.child(labels).value++;
  }

  /** Records whether a webhook is unreachable now. */
  sparing(name: string, isUnreachable: boolean): void {
    if (this.#families === undefined || isUnreachable === this.#spared.has(name)) return;
    if (isUnreachable) this.#spared.add(name);
    else this.#spared.delete(name);
    this.#families.spared.child({ name }).value = isUnreachable ? 1 : 0;
  }
}
