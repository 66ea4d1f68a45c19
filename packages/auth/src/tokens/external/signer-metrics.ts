/** External JWT signer metrics, under kube-apiserver's names. */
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
      durations: meter.histogram(
        `${PREFIX}_request_duration_seconds`,
        "Latency of calls to the signer.",
        BOUNDS,
      ),
      fetches: meter.counter(`${PREFIX}_fetch_keys_request_total`, "Key fetches from the external signer."),
      signed: meter.counter(`${PREFIX}_sign_request_total`, "Sign requests to the external signer."),
      fetchedAt: meter.gauge(`${PREFIX}_fetch_keys_success_timestamp`, "Time of the last key fetch.", "max"),
      knownAt: meter.gauge(`${PREFIX}_fetch_keys_data_timestamp`, "Time the signer loaded its keys.", "max"),
    };
    if (this.#last) this.fetched(...this.#last);
  }

  responded(method: string, code: string, seconds: number): void {
    this.#families?.durations.child({ method, code }).observe(seconds);
  }

  /** `error` is why the fetch failed; times are seconds since the epoch. */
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
