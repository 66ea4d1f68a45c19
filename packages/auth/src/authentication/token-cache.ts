/**
 * Remembers for a while whose a token is, for authenticators that have to work for it or to ask others. Who
 * comes with the same token meanwhile waits for the same answer.
 */
import { createHash } from "node:crypto";
import { BoundedCache, type Clock } from "@quorate/base";
import type { Meter, MeteredFamily } from "@quorate/metrics";
import type { TokenAudiences, TokenAuthenticator, TokenVerdict } from "./token-authenticator.ts";

/** How long verdicts are remembered. Those with errors never are: they may be another's outage. */
export interface TokenCacheTimes {
  readonly successMs: number;
  /** Of tokens that nobody knows. */
  readonly unknownMs: number;
}

/** Bound: verdicts that are kept; the one that came first goes. */
const KNOWN_MAX = 32_768;
const PREFIX = "authentication_token_cache";
const BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

interface Families {
  readonly requests: MeteredFamily<{ value: number }>;
  readonly durations: MeteredFamily<{ observe(value: number): void }>;
  readonly fetches: MeteredFamily<{ value: number }>;
  readonly active: MeteredFamily<{ value: number }>;
}

/** In front of one authenticator. */
export class TokenCache implements TokenAuthenticator {
  readonly #authenticator: TokenAuthenticator;
  readonly #clock: Clock;
  readonly #times: TokenCacheTimes;
  /** By the hash of token and audiences, so that no token lies here readable. */
  readonly #known = new BoundedCache<string, { verdict: TokenVerdict; untilMs: number }>(KNOWN_MAX);
  readonly #asking = new Map<string, Promise<TokenVerdict>>();
  #families: Families | undefined;

  constructor(authenticator: TokenAuthenticator, clock: Clock, times: TokenCacheTimes) {
    this.#authenticator = authenticator;
    this.#clock = clock;
    this.#times = times;
  }

  measure(meter: Meter): void {
    this.#authenticator.measure?.(meter);
    this.#families = {
      requests: meter.counter(`${PREFIX}_request_total`, "Tokens that were looked up."),
      durations: meter.histogram(`${PREFIX}_request_duration_seconds`, "How long that took.", BOUNDS),
      fetches: meter.counter(`${PREFIX}_fetch_total`, "Tokens that authenticators were asked about."),
      active: meter.gauge(`${PREFIX}_active_fetch_count`, "Tokens that they are being asked about."),
    };
  }

  async judgeToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    const startedAt = this.#clock.now();
    const key = keyOf(token, audiences.wanted);
    const known = this.#known.get(key);
    const isHit = known !== undefined && startedAt < known.untilMs;
    const verdict = isHit ? known.verdict : await this.#ask(key, token, audiences);
    const labels = { status: isHit ? "hit" : "miss" };
    const families = this.#families;
    if (families) {
      families.requests.child(labels).value++;
      families.durations.child(labels).observe((this.#clock.now() - startedAt) / 1000);
    }
    return verdict;
  }

  /** Forgets all, for authenticators that have changed. */
  clear(): void {
    this.#known.clear();
    this.#asking.clear();
  }

  #ask(key: string, token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    let asking = this.#asking.get(key);
    if (asking === undefined) {
      asking = this.#fetch(key, token, audiences);
      const own = asking;
      this.#asking.set(key, own);
      const forget = (): void => {
        if (this.#asking.get(key) === own) this.#asking.delete(key);
      };
      own.then(forget, forget);
    }
    return asking;
  }

  async #fetch(key: string, token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    const active = this.#families?.active.child({ status: "in_flight" });
    if (active) active.value++;
    try {
      const verdict = await this.#authenticator.judgeToken(token, audiences);
      // What was asked before all was forgotten is not to be kept.
      if (this.#asking.has(key)) this.#keep(key, verdict);
      const status = verdict.errors.length > 0 ? "error" : "ok";
      if (this.#families) this.#families.fetches.child({ status }).value++;
      return verdict;
    } finally {
      if (active) active.value--;
    }
  }

  #keep(key: string, verdict: TokenVerdict): void {
    if (verdict.errors.length > 0) return;
    const ttlMs = verdict.user === undefined ? this.#times.unknownMs : this.#times.successMs;
    if (ttlMs <= 0) return;
    this.#known.set(key, { verdict, untilMs: this.#clock.now() + ttlMs });
  }
}

function keyOf(token: string, audiences: readonly string[]): string {
  return createHash("sha256")
    .update(JSON.stringify([token, ...audiences]))
    .digest("base64");
}
