/**
 * ValidatingAdmissionWebhook: servers that others run judge what is about to be stored. All are asked at the
 * same time, and all are waited for; the first refusal is what the client is told.
 */
import type { Meter } from "@quorate/metrics";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../admission.ts";
import type { ActiveWebhooks } from "./active-webhooks.ts";
import { requireTime, type WebhookCall, type WebhookCaller } from "./webhook-caller.ts";
import type { WebhookMetrics } from "./webhook-metrics.ts";
import { type WebhookGround, WebhookRequest } from "./webhook-request.ts";

/** What both plugins work with; each has its own. */
export interface WebhookTools {
  readonly webhooks: ActiveWebhooks;
  readonly caller: WebhookCaller;
  readonly metrics: WebhookMetrics;
  readonly ground: WebhookGround;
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
    const { webhooks, caller, metrics, ground } = this.#tools;
    const scene = new WebhookRequest(request, ground, metrics);
    const calls: WebhookCall[] = [];
    for (const { hook } of webhooks.concerning(request)) {
      const matched = await scene.match(hook);
      if (matched !== undefined) calls.push({ hook, scene, matched, mutates: false });
    }
    if (calls.length === 0) return;
    requireTime(request);
    const refusals: unknown[] = [];
    const judge = async (call: WebhookCall, index: number): Promise<void> => {
      try {
        const answered = await caller.call(call, () => undefined);
        if (answered === undefined)
          request.annotate?.(`${FAILED_OPEN}round_0_index_${index}`, call.hook.name);
      } catch (error) {
        refusals.push(error);
      }
    };
    await Promise.all(calls.map(judge));
    if (refusals.length > 0) throw refusals[0];
  }
}
