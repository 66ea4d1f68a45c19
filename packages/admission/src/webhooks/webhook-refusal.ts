/** What clients are told where a webhook says no, and where it says nothing that can be used. */
import {
  badRequest,
  goQuote,
  internalError,
  type Status,
  StatusError,
  type StatusReason,
} from "@quorate/object";

const FIRST_FAILURE = 400;

/** The refusal in the webhook's own words; without a code of a failure it is a 400. */
export class WebhookRefusal extends StatusError {
  constructor(webhook: string, given: Partial<Status> | undefined) {
    const { message = "", reason = "", details, code = 0, status = "" } = given ?? {};
    const head = `admission webhook ${goQuote(webhook)} denied the request`;
    const why = message || reason;
    super({
      kind: "Status",
      apiVersion: "v1",
      metadata: {},
      status: (status === "" || status === "Success" ? "Failure" : status) as "Failure",
      message: why === "" ? `${head} without explanation` : `${head}: ${why}`,
      ...(reason !== "" && { reason: reason as StatusReason }),
      details,
      code: Math.max(code, FIRST_FAILURE),
    } as Status);
  }
}

/** A webhook that may do something is not asked what it would do. */
export function noDryRun(webhook: string): StatusError {
  return badRequest(`admission webhook ${goQuote(webhook)} does not support dry run`);
}

/** The call of a webhook that gave no answer. */
export class FailedCall extends Error {
  /** Of the answer, for metrics. */
  readonly code: number;

  constructor(webhook: string, code: number, why: string) {
    super(`failed calling webhook ${goQuote(webhook)}: ${why}`);
    this.code = code;
  }

  /** What the client is told where such requests are refused. */
  get refusal(): StatusError {
    return internalError(this.message);
  }
}
