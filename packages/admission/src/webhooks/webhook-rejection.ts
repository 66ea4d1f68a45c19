/** The errors that clients get when a webhook denies a request or its call fails. */
import {
  badRequest,
  goQuote,
  internalError,
  type Status,
  StatusError,
  type StatusReason,
} from "@quorate/object";

const FIRST_FAILURE = 400;

/** The webhook's own rejection; a code below 400 becomes 400. */
export class WebhookRejection extends StatusError {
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

/** A webhook with side effects is not called for a dry run. */
export function noDryRun(webhook: string): StatusError {
  return badRequest(`admission webhook ${goQuote(webhook)} does not support dry run`);
}

/** The call of a webhook that gave no response. */
export class FailedCall extends Error {
  /** Of the response, for metrics. */
  readonly code: number;
  /** The request's timeout ended the call before the webhook's own. */
  readonly isCutShort: boolean;

  constructor(webhook: string, code: number, why: string, isCutShort = false) {
    super(`failed calling webhook ${goQuote(webhook)}: ${why}`);
    this.code = code;
    this.isCutShort = isCutShort;
  }

  /** The error that the client gets if the webhook fails closed. */
  get rejection(): StatusError {
    return internalError(this.message);
  }
}
