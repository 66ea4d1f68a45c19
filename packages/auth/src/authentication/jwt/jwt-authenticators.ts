/**
 * The set of JWT authenticators, and its reload. A new configuration takes effect once all of its issuers are
 * healthy; until then, or if it is invalid, the previous one stays.
 */
import { messageOf, sleepOn } from "@quorate/base";
import { aggregateText } from "@quorate/config";
import type { Meter } from "@quorate/metrics";
import { type JsonObject, objectsIn } from "@quorate/object";
import {
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenVerdict,
  UNKNOWN_TOKEN,
} from "../token-authenticator.ts";
import { issuerOfToken, JwtAuthenticator, type JwtDependencies } from "./jwt-authenticator.ts";

/** Requests that began with a former configuration may still use its issuers. */
const GRACE_MS = 60_000;
const HEALTHY_WITHIN_MS = 60_000;
const LOOK_AGAIN_MS = 1_000;

/** All issuers of one configuration at a time; a token matches at most one. */
export class JwtAuthenticators implements TokenAuthenticator {
  readonly #dependencies: JwtDependencies;
  #issuers: ReadonlyMap<string, JwtAuthenticator>;

  /** Takes a validated AuthenticationConfiguration, and starts fetching keys. */
  constructor(configuration: JsonObject, dependencies: JwtDependencies) {
    this.#dependencies = dependencies;
    this.#issuers = this.#open(configuration);
    for (const issuer of this.#issuers.values()) void issuer.start();
  }

  measure(meter: Meter): void {
    this.#dependencies.metrics.measure(meter);
  }

  authenticateToken(token: string, audiences: TokenAudiences): TokenVerdict | Promise<TokenVerdict> {
    const issuer = this.#issuers.get(issuerOfToken(token) ?? "");
    return issuer?.authenticateToken(token, audiences) ?? UNKNOWN_TOKEN;
  }

  /** Resolves once the configuration is in use; rejects with the reason after a timeout. */
  async replace(configuration: JsonObject): Promise<void> {
    const { clock, metrics } = this.#dependencies;
    const next = this.#open(configuration);
    try {
      await Promise.all([...next.values()].map((issuer) => issuer.start()));
      const lateAt = clock.now() + HEALTHY_WITHIN_MS;
      for (;;) {
        const problems = [...next.values()].flatMap(({ problem }) => problem ?? []);
        if (problems.length === 0) break;
        if (clock.now() >= lateAt) throw new Error(aggregateText(problems));
        await sleepOn(clock, LOOK_AGAIN_MS);
      }
    } catch (error) {
      for (const issuer of next.values()) issuer.close();
      throw new Error(messageOf(error), { cause: error });
    }
    const former = this.#issuers;
    this.#issuers = next;
    clock.setTimer(GRACE_MS, () => {
      for (const issuer of former.values()) issuer.close();
      for (const url of former.keys()) if (!this.#issuers.has(url)) metrics.forget(url);
    });
  }

  close(): void {
    for (const issuer of this.#issuers.values()) issuer.close();
  }

  #open(configuration: JsonObject): ReadonlyMap<string, JwtAuthenticator> {
    const all = objectsIn(configuration, "jwt").map((one) => new JwtAuthenticator(one, this.#dependencies));
    return new Map(all.map((issuer) => [issuer.issuer, issuer]));
  }
}
