/**
 * Calls an admission or conversion webhook as kube-apiserver does: passes the timeout in the query, honours
 * Retry-After, and reports errors with the same messages.
 */
import { goQuote, isObject, parseJson, stringIn } from "@quorate/object";
import type { HttpResponse } from "./http/response-reader.ts";
import { TransportError } from "./http/transport-error.ts";
import { withRetryAfter } from "./retry-after.ts";
import type { ExchangeOptions, WebhookClient } from "./webhook-client.ts";

/** A webhook call without a usable response. */
export class WebhookCallError extends Error {
  /** The response's status; 503 if there was none. */
  readonly code: number;
  /** The time that the caller gave it has run out. */
  readonly isTimeout: boolean;

  constructor(code: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.isTimeout = options?.cause instanceof TransportError && options.cause.stage === "timeout";
  }
}

/** Bound: the default size limit of a response. A patch of the largest object fits several times. */
const RESPONSE_BYTES_MAX = 16 << 20;
const SHOWN_BYTES_MAX = 2048;
const NO_RESPONSE = 503;

/** client-go's messages for error responses without a Status. */
const TEXTS: Readonly<Record<number, string>> = {
  400: "the server rejected our request for an unknown reason",
  401: "the server has asked for the client to provide credentials",
  404: "the server could not find the requested resource",
  405: "the server does not allow this method on the requested resource",
  409: "the server reported a conflict",
  422: "the server rejected our request due to an error in our request",
  429: "the server has received too many requests and has asked us to try again later",
  503: "the server is currently unable to handle the request",
  504:
    "the server was unable to return a response in the time allotted, " +
    "but may still be processing the request",
};

type CallOptions = Pick<ExchangeOptions, "traceparent" | "responseBytesMax">;

/** The response body. Rejects with a WebhookCallError; never takes longer than `timeoutMs`. */
export async function callWebhook(
  client: WebhookClient,
  body: string,
  timeoutMs: number,
  { traceparent, responseBytesMax = RESPONSE_BYTES_MAX }: CallOptions = {},
): Promise<string> {
  const query = `timeout=${Math.ceil(timeoutMs / 1000)}s`;
  const path = `${client.path}${client.path.includes("?") ? "&" : "?"}${query}`;
  const response = await withRetryAfter(timeoutMs, (timeoutMs) =>
    client.exchange(body, { path, timeoutMs, traceparent, responseBytesMax }),
  ).catch((error: Error) => {
    throw failed(client, path, error);
  });
  return textOf(response);
}

/** The error of a call whose time has run out while it waited. */
export function webhookTimedOut(client: WebhookClient): WebhookCallError {
  return failed(client, client.path, new TransportError("timeout", "context deadline exceeded"));
}

function failed(client: WebhookClient, path: string, cause: Error): WebhookCallError {
  const message = `Post ${goQuote(client.origin + path)}: ${cause.message}`;
  return new WebhookCallError(NO_RESPONSE, message, { cause });
}

function textOf({ status, headers, body }: HttpResponse): string {
  const text = body.toString("utf8");
  const contentType = headers.get("content-type");
  if (status < 200 || status > 206)
    throw new WebhookCallError(status, messageOfStatus(status, contentType || "text/plain", text));
  if (text !== "") return text;
  const shown = contentType ?? "application/json";
  const what = `0-length response with status code: ${status} and content type: ${shown}`;
  throw new WebhookCallError(NO_RESPONSE, what);
}

function messageOfStatus(status: number, contentType: string, text: string): string {
  const told = toldBy(text);
  if (told !== undefined) return told;
  const shown = contentType.startsWith("text/") ? text.slice(0, SHOWN_BYTES_MAX).trim() : "unknown";
  const known = TEXTS[status];
  if (known !== undefined) return known;
  if (status === 403 || status === 406 || status === 415) return shown;
  if (status >= 500)
    return `an error on the server (${goQuote(shown)}) has prevented the request from succeeding`;
  return `the server responded with the status code ${status} but did not return more information`;
}

/** The message of a Status that came as the body. */
function toldBy(text: string): string | undefined {
  if (!text.startsWith("{")) return undefined;
  try {
    const value: unknown = parseJson(text);
    const isStatus = isObject(value) && value.kind === "Status" && value.status !== "Success";
    return isStatus ? stringIn(value, "message") : undefined;
  } catch {
    return undefined;
  }
}
