/** Admission webhooks that are functions in the test's process. */
import { messageOf } from "@quorate/base";
import { isObject, objectJson } from "@quorate/object";
import type { Warn } from "./check-fields.ts";
import type { Unchecked } from "./object-types.ts";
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

/** Needs `mutate`, `validate` or both. For a DELETE they get the object being deleted. */
export interface TestWebhook<T = Unchecked> {
  /** As kubectl names them in full: `pods`, `deployments.apps`, `widgets.example.com/status`. */
  readonly resources: readonly string[];
  /** CREATE and UPDATE where absent. */
  readonly operations?: readonly WebhookRequest["operation"][];
  /** Its name in denials and in the fault `webhook-down`; `webhook.quorate.test` by default. */
  readonly name?: string;
  /** `Fail` where absent. */
  readonly failurePolicy?: "Fail" | "Ignore";
  /** Mutates the object in place; throws to deny. */
  mutate?(object: T, request: WebhookRequest): unknown;
  /** Denies by throwing (with the error's message) or by returning false. */
  validate?(object: T, request: WebhookRequest): unknown;
}

/** Which of the two functions is called. */
export type WebhookPhase = "mutate" | "validate";

/** The `response` of the review. */
export async function responseOf(
  hook: TestWebhook,
  phase: WebhookPhase,
  request: WebhookRequest,
  warn: Warn,
): Promise<object> {
  const { uid, object: sent, oldObject } = request;
  const object = structuredClone(sent ?? oldObject!);
  try {
    const result = await hook[phase]?.(object, request);
    if (phase === "validate" && (typeof result === "string" || isObject(result))) {
      warn("webhooks: the result of validate is ignored; to deny, throw or return false");
    }
    if (phase === "mutate" && result !== object && isObject(result) && "metadata" in result) {
      warn("webhooks: the object that mutate returns is ignored; change its argument in place");
    }
    if (phase === "validate" || !sent) return { uid, allowed: result !== false };
  } catch (error) {
    return { uid, allowed: false, status: { code: 403, reason: "Forbidden", message: messageOf(error) } };
  }
  const steps = Object.keys({ ...sent, ...object })
    .filter((field) => objectJson(sent[field]) !== objectJson(object[field]))
    .map((field) => ({
      op: object[field] === undefined ? "remove" : "add",
      path: `/${field.replaceAll("~", "~0").replaceAll("/", "~1")}`,
      value: object[field],
    }));
  const patch = Buffer.from(objectJson(steps)).toString("base64");
  return { uid, allowed: true, patchType: "JSONPatch", patch };
}
