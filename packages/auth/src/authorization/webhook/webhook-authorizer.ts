/**
 * The authorization mode `Webhook`: a server of others is asked by SubjectAccessReviews. It may allow, refuse
 * for good, or leave it to the next authorizer. Its answers count for a while; where it has none after some
 * tries, the settings say whether the request is refused.
 */

import { type Clock, hasCode, messageOf } from "@quorate/base";
import type { TransportError } from "@quorate/webhook";
import { retryPauseMs, WebhookClient } from "@quorate/webhook";
import type { UserInfo } from "../../authentication/user-info.ts";
import type { AuthorizationMetrics, WebhookMeter } from "../authorization-metrics.ts";
import type { WebhookAuthorizerSettings } from "../authorization-settings.ts";
import {
  type AccessAnswer,
  type AccessAttributes,
  type AccessRules,
  type Authorizer,
  NO_OPINION,
} from "../authorizer.ts";
import {
  type AccessReviewSpec,
  accessReviewSpec,
  accessReviewText,
  readAccessReview,
} from "./access-review.ts";
import { AnswerCache } from "./answer-cache.ts";
import { MatchConditions } from "./match-conditions.ts";

/** Bound: answers kept, and the length of what a client says in a question that is kept. */
const ANSWERS_MAX = 8_192;
const SAID_MAX = 10_000;

const NO_RULES: AccessRules = {
  resourceRules: [],
  nonResourceRules: [],
  incomplete: true,
  evaluationError: "webhook authorizer does not support user rule resolution",
};

/** One webhook; `close` gives its connections back. */
export class WebhookAuthorizer implements Authorizer {
  readonly #settings: WebhookAuthorizerSettings;
  readonly #clock: Clock;
  readonly #meter: WebhookMeter;
  readonly #client: WebhookClient;
  readonly #conditions: MatchConditions;
  readonly #answers: AnswerCache<AccessAnswer>;

  /** Throws an Error where a match condition does not compile. */
  constructor(settings: WebhookAuthorizerSettings, clock: Clock, metrics: AuthorizationMetrics) {
    this.#settings = settings;
    this.#clock = clock;
    this.#meter = metrics.ofWebhook(settings.name);
    this.#conditions = new MatchConditions(settings.matchConditions);
    this.#client = new WebhookClient(settings.endpoint);
    this.#answers = new AnswerCache(clock, ANSWERS_MAX);
  }

  authorize(user: UserInfo, wanted: AccessAttributes): AccessAnswer | Promise<AccessAnswer> {
    const spec = accessReviewSpec(user, wanted);
    if (!this.#conditions.isEmpty) {
      const startMs = performance.now();
      const { matches, error } = this.#conditions.evaluate(spec);
      this.#meter.matched((performance.now() - startMs) / 1000, matches, error !== undefined);
      if (error !== undefined) return this.#failed(error);
      if (!matches) return NO_OPINION;
    }
    const question = JSON.stringify(spec);
    return this.#answers.find(question) ?? this.#ask(question, spec, wanted);
  }

  rulesOf(): AccessRules {
    return NO_RULES;
  }

  close(): void {
    this.#client.close();
  }

  async #ask(question: string, spec: AccessReviewSpec, wanted: AccessAttributes): Promise<AccessAnswer> {
    const { version, allowedTtlMs, refusedTtlMs, onFailure } = this.#settings;
    const body = accessReviewText(spec, version);
    for (let tries = 1; ; tries++) {
      const startMs = performance.now();
      const tell = (result: "success" | "timeout" | "error") =>
        this.#meter.answered(result, (performance.now() - startMs) / 1000);
      try {
        const answer = readAccessReview(await this.#client.post(body, this.#settings.timeoutMs));
        tell("success");
        const ttlMs = answer.decision === "allow" ? allowedTtlMs : refusedTtlMs;
        if (saidLength(wanted) < SAID_MAX) this.#answers.keep(question, answer, ttlMs);
        return answer;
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

  #failed(evaluationError: string): AccessAnswer {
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
