/**
 * Webhook state of one request: which webhooks match, and the AdmissionRequest for each. Computed lazily,
 * once for all webhooks.
 */

import type { Authorizer } from "@quorate/auth";
import {
  forbiddenAccess,
  formatTime,
  type JsonObject,
  type KubernetesObject,
  objectJson,
} from "@quorate/object";
import type { AdmissionRequest } from "../admission.ts";
import { ExpressionAuthorizer, requestAttributes } from "../matching/expression-authorizer.ts";
import { evaluateConditions, MATCH_CONDITIONS_BUDGET } from "../matching/match-conditions.ts";
import type { MatchedResource } from "../matching/match-criteria.ts";
import type { RequestMatcher } from "../matching/request-matcher.ts";
import { type ObjectConversion, RequestObjects } from "../request-objects.ts";
import { reviewRequest } from "../review-request.ts";
import { type AdmissionWebhook, conditionExpressions } from "./admission-webhook.ts";
import type { WebhookMetrics } from "./webhook-metrics.ts";

/** The dependencies of webhook matching; the same for all requests. */
export interface WebhookDependencies {
  readonly matcher: RequestMatcher;
  readonly conversion: ObjectConversion;
  readonly authorizer: Authorizer;
}

/** An AdmissionRequest without its uid; the strings are JSON, "" where there is no object. */
export interface ReviewInput {
  readonly request: JsonObject;
  readonly object: string;
  readonly oldObject: string;
}

/** One per request and plugin. */
export class WebhookRequest {
  readonly request: AdmissionRequest;
  readonly #dependencies: WebhookDependencies;
  readonly #metrics: WebhookMetrics;
  readonly #objects: RequestObjects;
  readonly #texts = new Map<KubernetesObject, string>();
  #authorizer: ExpressionAuthorizer | undefined;

  constructor(request: AdmissionRequest, dependencies: WebhookDependencies, metrics: WebhookMetrics) {
    this.request = request;
    this.#dependencies = dependencies;
    this.#metrics = metrics;
    this.#objects = new RequestObjects(request, dependencies.conversion);
  }

  /** The resource that the webhook matches; undefined if it does not match. */
  match(hook: AdmissionWebhook): MatchedResource | undefined | Promise<MatchedResource | undefined> {
    const matched = this.#dependencies.matcher.match(hook.criteria, this.request);
    if (matched === undefined || (hook.isUnconditional && !(matched instanceof Promise))) return matched;
    return this.#conditioned(hook, matched);
  }

  async reviewInput(matched: MatchedResource): Promise<ReviewInput> {
    return {
      request: reviewRequest(this.request, matched),
      object: this.#textOf(await this.#objects.object(matched)),
      oldObject: this.#textOf(await this.#objects.oldObject(matched)),
    };
  }

  /** See RequestObjects.replace. */
  async replace(matched: MatchedResource, changed: JsonObject, nowMs: number): Promise<boolean> {
    this.#texts.clear();
    return this.#objects.replace(matched, changed, formatTime(nowMs));
  }

  async #conditioned(
    hook: AdmissionWebhook,
    matching: MatchedResource | Promise<MatchedResource | undefined>,
  ): Promise<MatchedResource | undefined> {
    const matched = await matching;
    if (matched === undefined || hook.isUnconditional) return matched;
    const { request } = this;
    const begunAt = performance.now();
    this.#authorizer ??= new ExpressionAuthorizer(this.#dependencies.authorizer, request.user);
    const input = {
      object: (await this.#objects.object(matched)) ?? null,
      oldObject: (await this.#objects.oldObject(matched)) ?? null,
      // Compat: `request` has the matched kind, but not the matched resource.
      request: reviewRequest(request, { kind: matched.kind, resource: request.resource }),
      authorize: this.#authorizer.authorize,
      requestResource: requestAttributes(request),
    };
    const { holds, error } = await this.#authorizer.settle(() =>
      evaluateConditions(hook.conditions, conditionExpressions().start(input, MATCH_CONDITIONS_BUDGET)),
    );
    const seconds = (performance.now() - begunAt) / 1000;
    const isRejected = error !== undefined && !hook.failsOpen;
    this.#metrics.conditions(hook.name, request.operation, {
      seconds,
      errors: error === undefined ? 0 : 1,
      isOut: !holds && !isRejected,
    });
    if (isRejected) throw forbiddenAccess(request.resource, request.name, error);
    return holds ? matched : undefined;
  }

  #textOf(object: KubernetesObject | undefined): string {
    if (object === undefined) return "";
    let text = this.#texts.get(object);
    if (text === undefined) {
      text = objectJson(object);
      this.#texts.set(object, text);
    }
    return text;
  }
}
