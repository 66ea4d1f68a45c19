/** Authorization metrics, under kube-apiserver's names. */
import type { Meter, MeteredFamily } from "@quorate/metrics";

type Numbers = MeteredFamily<{ value: number }>;
type Times = MeteredFamily<{ observe(value: number): void }>;

const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const MATCH_SECONDS = [0.001, 0.005, 0.01, 0.025, 0.1, 0.2, 0.25];

/** The metrics of one webhook. */
export interface WebhookMeter {
  responded(result: "success" | "timeout" | "error", seconds: number): void;
  /** The call failed, and the next authorizer decides. */
  failedOpen(result: "timeout" | "error"): void;
  /** Its match conditions were evaluated. */
  matched(seconds: number, matches: boolean, isFailure: boolean): void;
}

/** Of all authorizers of one process. */
export class AuthorizationMetrics {
  readonly #decisions: Numbers;
  readonly #evaluations: Numbers;
  readonly #durations: Times;
  readonly #failedOpen: Numbers;
  readonly #matchErrors: Numbers;
  readonly #exclusions: Numbers;
  readonly #matchTimes: Times;

  constructor(meter: Meter) {
    const prefix = "apiserver_authorization";
    this.#decisions = meter.counter(
      `${prefix}_decisions_total`,
      "Total number of terminal decisions made by an authorizer, by its type and name.",
    );
    this.#evaluations = meter.counter(
      `${prefix}_webhook_evaluations_total`,
      "Round-trips to authorization webhooks.",
    );
    this.#durations = meter.histogram(
      `${prefix}_webhook_duration_seconds`,
      "Request latency in seconds.",
      SECONDS,
    );
    this.#failedOpen = meter.counter(
      `${prefix}_webhook_evaluations_fail_open_total`,
      "NoOpinion results due to webhook timeout or error.",
    );
    this.#matchErrors = meter.counter(
      `${prefix}_match_condition_evaluation_errors_total`,
      "Requests for which a match condition of an authorizer failed.",
    );
    this.#exclusions = meter.counter(
      `${prefix}_match_condition_exclusions_total`,
      "Requests for which an authorizer was skipped because a match condition was false.",
    );
    this.#matchTimes = meter.histogram(
      `${prefix}_match_condition_evaluation_seconds`,
      "Authorization match condition evaluation time in seconds, split by authorizer type and name.",
      MATCH_SECONDS,
    );
  }

  /** The counter of an authorizer's decisions. */
  decisions(type: string, name: string, decision: "allowed" | "denied"): { value: number } {
    return this.#decisions.child({ type, name, decision });
  }

  ofWebhook(name: string): WebhookMeter {
    const labels = { type: "Webhook", name };
    return {
      responded: (result, seconds) => {
        this.#evaluations.child({ name, result }).value++;
        this.#durations.child({ name, result }).observe(seconds);
      },
      failedOpen: (result) => void this.#failedOpen.child({ name, result }).value++,
      matched: (seconds, matches, isFailure) => {
        this.#matchTimes.child(labels).observe(seconds);
        if (isFailure) this.#matchErrors.child(labels).value++;
        else if (!matches) this.#exclusions.child(labels).value++;
      },
    };
  }
}
