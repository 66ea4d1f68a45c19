/** Service account token metrics, under kube-apiserver's names. */
import type { Meter, MeteredFamily } from "@quorate/metrics";

/** By kind of token: legacy (in a Secret) or bound (TokenRequest). */
const USES = {
  legacy: ["legacy_tokens_total", "Cumulative legacy service account tokens used"],
  manual: ["legacy_manual_token_uses_total", "Cumulative manually created legacy tokens used"],
  automatic: ["legacy_auto_token_uses_total", "Cumulative auto-generated legacy tokens used"],
  invalid: ["invalid_legacy_auto_token_uses_total", "Cumulative invalid auto-generated legacy tokens used"],
  stale: ["stale_tokens_total", "Cumulative stale projected service account tokens used"],
  valid: ["valid_tokens_total", "Cumulative valid projected service account tokens used"],
} as const;

/** Counts nothing until there is a meter. */
export class AccountTokenMetrics {
  #families: Readonly<Record<keyof typeof USES, MeteredFamily<{ value: number }>>> | undefined;

  measure(meter: Meter): void {
    const families = Object.entries(USES).map(([use, [name, help]]) => {
      const family = meter.counter(`serviceaccount_${name}`, help);
      // Exports the series before its first use.
      family.child({});
      return [use, family];
    });
    this.#families = Object.fromEntries(families);
  }

  used(use: keyof typeof USES): void {
    if (this.#families) this.#families[use].child({}).value++;
  }
}
