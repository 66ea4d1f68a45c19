/**
 * MutatingAdmissionWebhook: calls the matching webhooks in order, each with the result of the previous one. A
 * webhook with reinvocationPolicy IfNeeded is called once more if the object has changed since.
 */
import type { Clock } from "@quorate/base";
import type { Meter } from "@quorate/metrics";
import {
  goQuote,
  internalError,
  isObject,
  type JsonObject,
  type JsonPatchOperation,
  objectJson,
  PatchFailure,
  parseJson,
  parseSentJson,
  runJsonPatch,
} from "@quorate/object";
import { DecodeError } from "@quorate/schema";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget, MutationRounds } from "../admission.ts";
import type { ReviewResponse } from "./admission-review.ts";
import type { AdmissionWebhook } from "./admission-webhook.ts";
import type { WebhookTools } from "./validating-admission-webhook.ts";
import type { WebhookCall } from "./webhook-caller.ts";
import { FailedCall } from "./webhook-rejection.ts";
import { WebhookRequest } from "./webhook-request.ts";

const MUTATION = "mutation.webhook.admission.k8s.io/";
const PATCH = "patch.webhook.admission.k8s.io/";
const UNAVAILABLE = 503;

/** The plugin; it owns its webhooks. */
export class MutatingAdmissionWebhook implements AdmissionPlugin {
  readonly name = "MutatingAdmissionWebhook";
  readonly #tools: WebhookTools;
  readonly #clock: Clock;

  constructor(tools: WebhookTools, clock: Clock) {
    this.#tools = tools;
    this.#clock = clock;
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

  async mutate(request: AdmissionRequest, rounds: MutationRounds): Promise<void> {
    const { webhooks, metrics, dependencies } = this.#tools;
    const memory = rounds.memoryOf(this, () => new Reinvocations());
    const isRepetition = rounds.round > 0;
    if (isRepetition) memory.look(request);
    const evaluation = new WebhookRequest(request, dependencies, metrics);
    for (const { hook, index } of webhooks.concerning(request)) {
      const matched = await evaluation.match(hook);
      // A webhook that did not match in the first round is not called in the second.
      if (matched === undefined || (isRepetition && !memory.isDue(hook))) continue;
      const place = `round_${rounds.round}_index_${index}`;
      if (await this.#change({ hook, evaluation, matched, mutates: true }, place)) {
        memory.changed();
        rounds.repeat();
      }
      memory.asked(hook);
    }
    if (!isRepetition) memory.leave(request);
  }

  /** Whether the webhook has changed the object. */
  async #change(call: WebhookCall, place: string): Promise<boolean> {
    const { hook, evaluation } = call;
    const { request } = evaluation;
    const about = { configuration: hook.configuration, webhook: hook.name };
    let mutated = false;
    try {
      const responded = await this.#tools.caller.call(call, async (response) => {
        const operations = operationsOf(hook.name, response);
        if (operations.length === 0) return;
        mutated = await this.#apply(call, response, operations);
        const { patchType } = response;
        request.annotate?.(
          PATCH + place,
          objectJson({ ...about, patch: operations.map(inOrder), patchType }),
          "Request",
        );
      });
      if (responded === undefined) request.annotate?.(`failed-open.${MUTATION}${place}`, hook.name);
    } finally {
      request.annotate?.(MUTATION + place, objectJson({ ...about, mutated }));
    }
    return mutated;
  }

  async #apply(
    { hook, evaluation, matched }: WebhookCall,
    { patchType }: ReviewResponse,
    operations: readonly JsonPatchOperation[],
  ): Promise<boolean> {
    const { object } = await evaluation.reviewInput(matched);
    if (object === "") {
      const what = "attempted to modify the object, which is not supported for this operation";
      throw internalError(`admission webhook ${goQuote(hook.name)} ${what}`);
    }
    if (patchType !== "JSONPatch") {
      throw new FailedCall(hook.name, UNAVAILABLE, `unsupported patch type ${goQuote(patchType)}`);
    }
    try {
      const before = parseJson(object) as JsonObject;
      const { apiVersion, kind } = before;
      const changed = runJsonPatch(before, operations);
      // Compat: Go webhooks that patch by diffing a typed object remove both, where its TypeMeta is empty.
      if (isObject(changed) && matched.resource.customKind === undefined) {
        changed.apiVersion ||= apiVersion!;
        changed.kind ||= kind!;
      }
      if (!isObject(changed) || changed.apiVersion !== apiVersion || changed.kind !== kind) {
        throw new PatchFailure(`the object is no ${apiVersion}, Kind=${kind} any more`);
      }
      return await evaluation.replace(matched, changed, this.#clock.wallMs());
    } catch (error) {
      if (error instanceof PatchFailure || error instanceof DecodeError) throw internalError(error.message);
      throw error;
    }
  }
}

/** With its fields as kube-apiserver writes them. */
function inOrder(operation: JsonPatchOperation): JsonPatchOperation {
  return Object.fromEntries(Object.entries(operation).sort()) as unknown as JsonPatchOperation;
}

/** Compat: a response that is no patch is a failed call; one that can't be applied is not. */
function operationsOf(webhook: string, { patch }: ReviewResponse): readonly JsonPatchOperation[] {
  if (patch === "") return [];
  const fail = (why: string): never => {
    throw new FailedCall(webhook, UNAVAILABLE, `received undecodable patch in webhook response: ${why}`);
  };
  let operations: unknown;
  try {
    operations = parseSentJson(patch);
  } catch {
    return fail("unexpected end of JSON input");
  }
  if (operations === null) return [];
  if (!Array.isArray(operations)) {
    const type = isObject(operations) ? "object" : typeof operations;
    return fail(`json: cannot unmarshal ${type} into Go value of type jsonpatch.Patch`);
  }
  const odd: unknown = operations.find((operation) => !isObject(operation));
  if (odd === undefined) return operations as JsonPatchOperation[];
  const type = Array.isArray(odd) ? "array" : typeof odd;
  return fail(`json: cannot unmarshal ${type} into Go value of type jsonpatch.Operation`);
}

/** Which webhooks must be reinvoked for one request. */
class Reinvocations {
  /** Called since the object was last changed. */
  readonly #asked = new Set<string>();
  readonly #due = new Set<string>();
  /** The object as the first round left it, where that matters. */
  #left: string | undefined;

  asked({ isReinvoked, uid }: AdmissionWebhook): void {
    if (isReinvoked) this.#asked.add(uid);
  }

  changed(): void {
    for (const uid of this.#asked) this.#due.add(uid);
    this.#asked.clear();
  }

  leave({ object }: AdmissionRequest): void {
    if (this.#asked.size > 0) this.#left = objectJson(object);
  }

  /** At the second round: others may have changed the object meanwhile. */
  look({ object }: AdmissionRequest): void {
    if (this.#left !== undefined && this.#left !== objectJson(object)) this.changed();
  }

  isDue({ uid }: AdmissionWebhook): boolean {
    return this.#due.has(uid);
  }
}
