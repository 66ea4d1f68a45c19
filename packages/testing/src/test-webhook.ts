/** An admission webhook that is a function of the test's own process, and its answer to a review. */
import { messageOf } from "@quorate/base";
import type { PlainObject } from "./plane-client.ts";

/** The `request` of an AdmissionReview. */
export interface WebhookRequest {
  readonly uid: string;
  readonly operation: "CREATE" | "UPDATE" | "DELETE" | "CONNECT";
  readonly userInfo: { readonly username: string; readonly groups?: readonly string[] };
  readonly object: PlainObject | null;
  readonly oldObject: PlainObject | null;
  readonly dryRun?: boolean;
  readonly [field: string]: unknown;
}

/** At least one of `mutate` and `validate`. Of a deletion both get the object that is to go. */
export interface TestWebhook {
  /** As kubectl names them in full: `pods`, `deployments.apps`, `widgets.example.com/status`. */
  readonly resources: readonly string[];
  /** CREATE and UPDATE where absent. */
  readonly operations?: readonly WebhookRequest["operation"][];
  /** What refusals and the fault `webhook-down` call it; `webhook.quorate.test` where absent. */
  readonly name?: string;
  /** `Fail` where absent. */
  readonly failurePolicy?: "Fail" | "Ignore";
  /** Changes the object in place; throws to refuse. */
  mutate?(object: PlainObject, request: WebhookRequest): unknown;
  /** Refuses by throwing, with that message, or by giving false. */
  validate?(object: PlainObject, request: WebhookRequest): unknown;
}

/** Which of the two functions is asked. */
export type WebhookPhase = "mutate" | "validate";

/** The `response` of the review. */
export async function responseOf(
  hook: TestWebhook,
  phase: WebhookPhase,
  request: WebhookRequest,
): Promise<object> {
  const { uid, object: sent, oldObject } = request;
  const object = structuredClone(sent ?? oldObject!);
  try {
    const result = await hook[phase]?.(object, request);
    if (phase === "validate" || !sent) return { uid, allowed: result !== false };
  } catch (error) {
    return { uid, allowed: false, status: { code: 403, reason: "Forbidden", message: messageOf(error) } };
  }
  const steps = Object.keys({ ...sent, ...object })
    .filter((field) => JSON.stringify(sent[field]) !== JSON.stringify(object[field]))
    .map((field) => ({
      op: object[field] === undefined ? "remove" : "add",
      path: `/${field.replaceAll("~", "~0").replaceAll("/", "~1")}`,
      value: object[field],
    }));
  const patch = Buffer.from(JSON.stringify(steps)).toString("base64");
  return { uid, allowed: true, patchType: "JSONPatch", patch };
}
