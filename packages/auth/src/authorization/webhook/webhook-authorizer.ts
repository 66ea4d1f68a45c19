/**
 * The authorization mode `Webhook`: sends SubjectAccessReviews to an external server, which may allow, deny
 * or have no opinion. Responses are cached. If it still fails after retries, its failure policy decides.
 */

import { type Clock, hasCode, type Log, messageOf } from "@quorate/base";
import { throttledLog } from "@quorate/config";
import type { TransportError } from "@quorate/webhook";
import { retryPauseMs, WebhookClient } from "@quorate/webhook";
import type { UserInfo } from "../../authentication/user-info.ts";
import type { AuthorizationMetrics, WebhookMeter } from "../authorization-metrics.ts";
import type { WebhookAuthorizerSettings } from "../authorization-settings.ts";
import {
  type AccessAttributes,
  type AccessRules,
  type AuthorizationResult,
  type Authorizer,
  NO_OPINION,
} from "../authorizer.ts";
import {
  type AccessReviewSpec,
  accessReviewSpec,
  accessReviewText,
  readAccessReview,
} from "./access-review.ts";
import { DecisionCache } from "./decision-cache.ts";
import { MatchConditions } from "./match-conditions.ts";

/** Bound: cached responses, and the size of client-controlled attributes in a cached request. */
const DECISIONS_MAX = 8_192;
const SAID_MAX = 10_000;

const NO_RULES: AccessRules = {
  resourceRules: [],
  nonResourceRules: [],
  incomplete: true,
  evaluationError: "webhook authorizer does not support user rule resolution",
};

/** One webhook; `close` closes its connections. */
export class WebhookAuthorizer implements Authorizer {
  readonly #settings: WebhookAuthorizerSettings;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #meter: WebhookMeter;
  readonly #client: WebhookClient;
  readonly #conditions: MatchConditions;
  readonly #decisions: DecisionCache<AuthorizationResult>;

  /** Throws an Error where a match condition does not compile. */
  constructor(settings: WebhookAuthorizerSettings, clock: Clock, log: Log, metrics: AuthorizationMetrics) {
    this.#settings = settings;
    this.#clock = clock;
    this.#log = throttledLog(log, clock);
    this.#meter = metrics.ofWebhook(settings.name);
    this.#conditions = new MatchConditions(settings.matchConditions);
    this.#client = new WebhookClient(settings.endpoint);
    this.#decisions = new DecisionCache(clock, DECISIONS_MAX);
  }

  authorize(user: UserInfo, wanted: AccessAttributes): AuthorizationResult | Promise<AuthorizationResult> {
    const spec = accessReviewSpec(user, wanted);
    if (!this.#conditions.isEmpty) {
      const startMs = performance.now();
      const { matches, error } = this.#conditions.evaluate(spec);
      this.#meter.matched((performance.now() - startMs) / 1000, matches, error !== undefined);
      if (error !== undefined) return this.#failed(error);
      if (!matches) return NO_OPINION;
    }
    const review = JSON.stringify(spec);
    return this.#decisions.find(review) ?? this.#call(review, spec, wanted);
  }

  rulesOf(): AccessRules {
    return NO_RULES;
  }

  close(): void {
    this.#client.close();
  }

  async #call(
    review: string,
    spec: AccessReviewSpec,
    wanted: AccessAttributes,
  ): Promise<AuthorizationResult> {
    const { version, allowedTtlMs, unauthorizedTtlMs, onFailure } = this.#settings;
    const body = accessReviewText(spec, version);
    for (let tries = 1; ; tries++) {
      const startMs = performance.now();
      const tell = (result: "success" | "timeout" | "error") =>
        this.#meter.responded(result, (performance.now() - startMs) / 1000);
      try {
        const response = readAccessReview(await this.#client.post(body, this.#settings.timeoutMs));
        tell("success");
        const ttlMs = response.decision === "allow" ? allowedTtlMs : unauthorizedTtlMs;
        if (saidLength(wanted) < SAID_MAX) this.#decisions.keep(review, response, ttlMs);
        return response;
      } catch (error) {
        const result = isLate(error) ? "timeout" : "error";
        tell(result);
        const pauseMs = retryPauseMs(error, tries);
        if (pauseMs !== undefined) {
          await this.#pause(pauseMs);
          continue;
        }
        if (onFailure === "noOpinion") this.#meter.failedOpen(result);
        return this.#failed(messageOf(error));
      }
    }
  }

  #failed(evaluationError: string): AuthorizationResult {
    // Where a later authorizer allows the request, no client hears of the failure.
    this.#log("error", "an authorization webhook fails", { name: this.#settings.name, why: evaluationError });
    return { decision: this.#settings.onFailure, reason: "", evaluationError };
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#clock.setTimer(ms, resolve);
    });
  }
}

function saidLength(wanted: AccessAttributes): number {
  const { namespace, verb, group, version, resource, subresource, name, path } = wanted;
  return [namespace, verb, group, version, resource, subresource, name, path].join("").length;
}

function isLate(error: unknown): boolean {
  if (!hasCode(error, "WEBHOOK_FAILED")) return false;
  return error.details["status"] === 504 || (error.cause as TransportError | undefined)?.stage === "timeout";
}
