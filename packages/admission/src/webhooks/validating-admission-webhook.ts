/**
 * ValidatingAdmissionWebhook: calls all matching webhooks in parallel and waits for all. The client gets the
 * first rejection.
 */
import type { Meter } from "@quorate/metrics";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../admission.ts";
import type { ActiveWebhooks } from "./active-webhooks.ts";
import { requireTime, type WebhookCall, type WebhookCaller } from "./webhook-caller.ts";
import type { WebhookMetrics } from "./webhook-metrics.ts";
import { type WebhookDependencies, WebhookRequest } from "./webhook-request.ts";

/** The dependencies of a webhook plugin; each plugin has its own. */
export interface WebhookTools {
  readonly webhooks: ActiveWebhooks;
  readonly caller: WebhookCaller;
  readonly metrics: WebhookMetrics;
  readonly dependencies: WebhookDependencies;
}

const FAILED_OPEN = "failed-open.validating.webhook.admission.k8s.io/";

/** The plugin; it owns its webhooks. */
export class ValidatingAdmissionWebhook implements AdmissionPlugin {
  readonly name = "ValidatingAdmissionWebhook";
  readonly #tools: WebhookTools;

  constructor(tools: WebhookTools) {
    this.#tools = tools;
  }

  get generation(): number {
    return this.#tools.webhooks.generation;
  }

  concerns(target: AdmissionTarget): boolean {
    return this.#tools.webhooks.concerning(target).length > 0;
  }

  measure(meter: Meter): void {
    this.#tools.metrics.measure(meter);
    this.#tools.webhooks.measure(meter);
  }

  ready(): Promise<void> {
    return this.#tools.webhooks.ready();
  }

  stop(): void {
    this.#tools.webhooks.stop();
    this.#tools.caller.close();
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const { webhooks, caller, metrics, dependencies } = this.#tools;
    const evaluation = new WebhookRequest(request, dependencies, metrics);
    const calls: WebhookCall[] = [];
    for (const { hook } of webhooks.concerning(request)) {
      const matched = await evaluation.match(hook);
      if (matched !== undefined) calls.push({ hook, evaluation, matched, mutates: false });
    }
    if (calls.length === 0) return;
    requireTime(request);
    const rejections: unknown[] = [];
    const evaluate = async (call: WebhookCall, index: number): Promise<void> => {
      try {
        const responded = await caller.call(call, () => undefined);
        if (responded === undefined)
          request.annotate?.(`${FAILED_OPEN}round_0_index_${index}`, call.hook.name);
      } catch (error) {
        rejections.push(error);
      }
    };
    await Promise.all(calls.map(evaluate));
    if (rejections.length > 0) throw rejections[0];
  }
}
