/**
 * Calls one webhook for one request, within the timeouts of both, and handles the outcome: failurePolicy,
 * warnings, audit annotations and metrics. Concurrent calls per webhook are bounded.
 */
import { randomUUID } from "node:crypto";
import { CodedError, type Log, messageOf } from "@quorate/base";
import { checkQualifiedName, writeTimedOut } from "@quorate/object";
import type { ConfiguredWebhooks, WebhookClient } from "@quorate/webhook";
import { callWebhook, WebhookCallError, webhookTimedOut } from "@quorate/webhook";
import PQueue from "p-queue";
import type { AdmissionRequest } from "../admission.ts";
import type { MatchedResource } from "../matching/match-criteria.ts";
import { ReviewError, type ReviewResponse, readReview, reviewText } from "./admission-review.ts";
import type { AdmissionWebhook } from "./admission-webhook.ts";
import type { RejectionCause, WebhookMetrics } from "./webhook-metrics.ts";
import { FailedCall, noDryRun, WebhookRejection } from "./webhook-rejection.ts";
import type { WebhookRequest } from "./webhook-request.ts";

/** Bound: concurrent calls per webhook; the others wait while their timeout runs. */
const CALLS_MAX = 1_024;
const OK = 200;
const BAD_REQUEST = 400;
const UNAVAILABLE = 503;
const CONTROL = /\p{Cc}/u;

/** The webhook to call, and the resource that it matched. */
export interface WebhookCall {
  readonly hook: AdmissionWebhook;
  readonly evaluation: WebhookRequest;
  readonly matched: MatchedResource;
  /** Whether the webhook may respond with a patch. */
  readonly mutates: boolean;
}

/** One for each kind of webhook. */
export class WebhookCaller {
  readonly #webhooks: ConfiguredWebhooks;
  readonly #metrics: WebhookMetrics;
  readonly #log: Log;
  readonly #calls = new WeakMap<WebhookClient, PQueue>();
  /** Webhooks whose last call failed: that is logged once, not with every request. */
  readonly #failing = new Set<string>();

  constructor(webhooks: ConfiguredWebhooks, metrics: WebhookMetrics, log: Log) {
    this.#webhooks = webhooks;
    this.#metrics = metrics;
    this.#log = log;
  }

  /**
   * What `use` makes of the response; undefined where the webhook failed and fails open. Rejects with the
   * rejection that the client gets.
   */
  async call<Result>(
    call: WebhookCall,
    use: (response: ReviewResponse) => Promise<Result> | Result,
  ): Promise<{ readonly result: Result } | undefined> {
    const { hook, evaluation } = call;
    const { request } = evaluation;
    const begunAt = performance.now();
    const count = (code: number, rejection?: RejectionCause) =>
      this.#metrics.called({
        name: hook.name,
        operation: request.operation,
        code,
        seconds: (performance.now() - begunAt) / 1000,
        rejection,
      });
    try {
      const response = await this.#send(call);
      this.#recovered(hook);
      if (!response.isAllowed) throw new WebhookRejection(hook.name, response.status);
      const result = await use(response);
      count(OK);
      return { result };
    } catch (error) {
      if (error instanceof WebhookRejection) count(error.status.code ?? BAD_REQUEST, "no_error");
      else if (!(error instanceof FailedCall)) count(0, "apiserver_internal_error");
      if (!(error instanceof FailedCall)) throw error;
      // Safety: a client must not get past `failurePolicy: Ignore` with a short ?timeout. The clock can't
      // tell this case, since a timer may fire before the request's deadline.
      if (error.isCutShort) {
        count(error.code, "calling_webhook_error");
        throw writeTimedOut();
      }
      this.#failed(hook, error);
      count(error.code, hook.failsOpen ? undefined : "calling_webhook_error");
      if (!hook.failsOpen) throw error.rejection;
      this.#metrics.failedOpen(hook.name);
      requireTime(request);
      return undefined;
    } finally {
      request.waitedFor?.("webhook", hook.name, performance.now() - begunAt);
    }
  }

  /** Ends all connections. */
  close(): void {
    this.#webhooks.close();
  }

  async #send({ hook, evaluation, matched, mutates }: WebhookCall): Promise<ReviewResponse> {
    const { request } = evaluation;
    if (request.dryRun && !hook.takesDryRuns) throw noDryRun(hook.name);
    const { reviewVersion: version } = hook;
    if (version === undefined) {
      const why = "webhook does not accept known AdmissionReview versions (v1, v1beta1)";
      throw new FailedCall(hook.name, BAD_REQUEST, `could not create admission objects: ${why}`);
    }
    const uid = randomUUID();
    const input = await evaluation.reviewInput(matched);
    const text = await this.#textFrom(hook, reviewText({ version, uid, ...input }), request);
    const response = readResponse(hook.name, () => readReview(text, version, uid, mutates));
    const { auditAnnotations, warnings } = response;
    for (const [key, value] of Object.entries(auditAnnotations)) {
      const name = `${hook.name}/${key}`;
      if (checkQualifiedName(name).length === 0) request.annotate?.(name, value);
    }
    for (const warning of warnings) if (!CONTROL.test(warning)) request.warn(warning);
    return response;
  }

  async #textFrom(hook: AdmissionWebhook, body: string, request: AdmissionRequest): Promise<string> {
    const timeoutMs = Math.min(hook.timeoutMs, Math.max(0, request.timeLeftMs?.() ?? hook.timeoutMs));
    try {
      const query = `?timeout=${Math.ceil(timeoutMs / 1000)}s`;
      const client = await this.#webhooks.clientOf(hook.clientConfig, query);
      if (request.isWebhookDown?.(hook.name)) {
        const call = `Post "${client.origin}${client.path}${query}"`;
        throw new WebhookCallError(UNAVAILABLE, `${call}: connect: connection refused`);
      }
      try {
        return await this.#inTurn(client, body, timeoutMs, request.traceparent);
      } finally {
        this.#metrics.sparing(hook.name, client.isUnreachable);
      }
    } catch (error) {
      if (!(error instanceof WebhookCallError || error instanceof CodedError)) throw error;
      const code = error instanceof WebhookCallError ? error.code : UNAVAILABLE;
      const isCutShort = error instanceof WebhookCallError && error.isTimeout && timeoutMs < hook.timeoutMs;
      throw new FailedCall(hook.name, code, `failed to call webhook: ${error.message}`, isCutShort);
    }
  }

  async #inTurn(
    client: WebhookClient,
    body: string,
    timeoutMs: number,
    traceparent: string | undefined,
  ): Promise<string> {
    const endsAt = performance.now() + timeoutMs;
    let calls = this.#calls.get(client);
    if (calls === undefined) {
      calls = new PQueue({ concurrency: CALLS_MAX });
      this.#calls.set(client, calls);
    }
    const reviewInput = () => callWebhook(client, body, endsAt - performance.now(), { traceparent });
    if (calls.pending < CALLS_MAX) return calls.add(reviewInput);
    const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
    try {
      return await calls.add(reviewInput, { signal });
    } catch (error) {
      throw error === signal.reason ? webhookTimedOut(client) : error;
    }
  }

  #failed({ name, failsOpen }: AdmissionWebhook, error: Error): void {
    if (this.#failing.has(name)) return;
    this.#failing.add(name);
    const effect = failsOpen ? "requests go on without it" : "requests are rejected";
    this.#log("warn", `an admission webhook fails: ${effect}`, { webhook: name, error: messageOf(error) });
  }

  #recovered({ name }: AdmissionWebhook): void {
    if (this.#failing.delete(name))
      this.#log("info", "an admission webhook responds again", { webhook: name });
  }
}

/** Throws the 504 of a request whose time is up. */
export function requireTime({ timeLeftMs }: AdmissionRequest): void {
  if (timeLeftMs !== undefined && timeLeftMs() <= 0) throw writeTimedOut();
}

function readResponse(webhook: string, read: () => ReviewResponse): ReviewResponse {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ReviewError)) throw error;
    const what = error.part === "call" ? "failed to call webhook" : "received invalid webhook response";
    throw new FailedCall(webhook, UNAVAILABLE, `${what}: ${error.message}`);
  }
}
