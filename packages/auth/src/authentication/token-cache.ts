/**
 * Caches the results of a token authenticator that is expensive or remote. Concurrent requests with the same
 * token share one call.
 */
import { createHash } from "node:crypto";
import { BoundedCache, type Clock } from "@quorate/base";
import type { Meter, MeteredFamily } from "@quorate/metrics";
import type { TokenAudiences, TokenAuthenticator, TokenVerdict } from "./token-authenticator.ts";

/** The TTLs of results. Errors are never cached: they may come from an outage. */
export interface TokenCacheTimes {
  readonly successMs: number;
  /** The TTL for unknown tokens. */
  readonly unknownMs: number;
}

/** Bound: cached results. */
const CACHE_SIZE_MAX = 32_768;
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
  /** Keyed by a hash of token and audiences, so that no token is held in plain text. */
  readonly #cache = new BoundedCache<string, { verdict: TokenVerdict; untilMs: number }>(CACHE_SIZE_MAX);
  readonly #asking = new Map<string, Promise<TokenVerdict>>();
  /** How often it was cleared. */
  #clearings = 0;
  #families: Families | undefined;

  constructor(authenticator: TokenAuthenticator, clock: Clock, times: TokenCacheTimes) {
    this.#authenticator = authenticator;
    this.#clock = clock;
    this.#times = times;
  }

  measure(meter: Meter): void {
    this.#authenticator.measure?.(meter);
    this.#families = {
      requests: meter.counter(`${PREFIX}_request_total`, "Lookups in the token cache."),
      durations: meter.histogram(
        `${PREFIX}_request_duration_seconds`,
        "Latency of token cache lookups.",
        BOUNDS,
      ),
      fetches: meter.counter(`${PREFIX}_fetch_total`, "Token cache misses that called an authenticator."),
      active: meter.gauge(
        `${PREFIX}_active_fetch_count`,
        "Authenticator calls in flight for the token cache.",
      ),
    };
  }

  async authenticateToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    const startedAt = this.#clock.now();
    const key = keyOf(token, audiences.wanted);
    const known = this.#cache.get(key);
    const isHit = known !== undefined && startedAt < known.untilMs;
    const verdict = isHit ? known.verdict : await this.#call(key, token, audiences);
    const labels = { status: isHit ? "hit" : "miss" };
    const families = this.#families;
    if (families) {
      families.requests.child(labels).value++;
      families.durations.child(labels).observe((this.#clock.now() - startedAt) / 1000);
    }
    return verdict;
  }

  /** Empties the cache after the authenticators have changed. */
  clear(): void {
    this.#clearings++;
    this.#cache.clear();
    this.#asking.clear();
  }

  #call(key: string, token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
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
    const clearings = this.#clearings;
    try {
      const verdict = await this.#authenticator.authenticateToken(token, audiences);
      // Don't cache the result of a call that began before `clear`.
      if (clearings === this.#clearings) this.#keep(key, verdict);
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
    this.#cache.set(key, { verdict, untilMs: this.#clock.now() + ttlMs });
  }
}

function keyOf(token: string, audiences: readonly string[]): string {
  return createHash("sha256")
    .update(JSON.stringify([token, ...audiences]))
    .digest("base64");
}
