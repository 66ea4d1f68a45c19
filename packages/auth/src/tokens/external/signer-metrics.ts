/** What becomes of questions to a program that signs tokens, under the reference's names. */
import type { Meter, MeteredFamily } from "@quorate/metrics";

const PREFIX = "apiserver_externaljwt";
const BOUNDS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

interface Families {
  readonly durations: MeteredFamily<{ observe(value: number): void }>;
  readonly fetches: MeteredFamily<{ value: number }>;
  readonly signed: MeteredFamily<{ value: number }>;
  readonly fetchedAt: MeteredFamily<{ value: number }>;
  readonly knownAt: MeteredFamily<{ value: number }>;
}

/** Of what happens before `measure` only the last fetch counts. */
export class SignerMetrics {
  #last: readonly [error: unknown, at: number, knownAt: number] | undefined;
  #families: Families | undefined;

  measure(meter: Meter): void {
    this.#families = {
      durations: meter.histogram(`${PREFIX}_request_duration_seconds`, "How long the signer took.", BOUNDS),
      fetches: meter.counter(`${PREFIX}_fetch_keys_request_total`, "How often it was asked for its keys."),
      signed: meter.counter(`${PREFIX}_sign_request_total`, "How often it was asked for a token."),
      fetchedAt: meter.gauge(`${PREFIX}_fetch_keys_success_timestamp`, "When it last gave its keys.", "max"),
      knownAt: meter.gauge(`${PREFIX}_fetch_keys_data_timestamp`, "When it knew them itself.", "max"),
    };
    if (this.#last) this.fetched(...this.#last);
  }

  answered(method: string, code: string, seconds: number): void {
    this.#families?.durations.child({ method, code }).observe(seconds);
  }

  /** `error` is why not; the times are seconds since 1970. */
  fetched(error: unknown, at: number, knownAt: number): void {
    const families = this.#families;
    this.#last = [error, at, knownAt];
    if (families === undefined) return;
    families.fetches.child({ code: codeOf(error) }).value++;
    if (error !== undefined) return;
    families.fetchedAt.child({}).value = at;
    families.knownAt.child({}).value = knownAt;
  }

  signed(error: unknown): void {
    if (this.#families) this.#families.signed.child({ code: codeOf(error) }).value++;
  }
}

function codeOf(error: unknown): string {
  if (error === undefined) return "OK";
  return (error as { grpcStatus?: string }).grpcStatus ?? "unknown-non-grpc";
}
