/** The retry backoff of TokenReview, SubjectAccessReview and ImageReview webhooks, as in kube-apiserver. */
import { hasCode } from "@quorate/base";

const TRIES_MAX = 5;
const FIRST_PAUSE_MS = 500;
const PAUSE_GROWTH = 1.5;
const RESETS: ReadonlySet<unknown> = new Set(["ECONNRESET", "EPIPE"]);

/** The backoff after this many tries, the last of which failed with `error`; undefined: give up. */
export function retryPauseMs(error: unknown, tries: number, firstMs = FIRST_PAUSE_MS): number | undefined {
  if (tries >= TRIES_MAX || !hasCode(error, "WEBHOOK_FAILED")) return undefined;
  const { status, retryAfter } = error.details;
  const cut = (error.cause as { readonly cause?: { readonly code?: unknown } } | undefined)?.cause;
  const isPassing = isRetryable(status) || retryAfter !== undefined || RESETS.has(cut?.code);
  return isPassing ? firstMs * PAUSE_GROWTH ** (tries - 1) : undefined;
}

/** Compat: client-go takes each 5xx but 503 for an internal error or a timeout, such as a gateway's 502. */
function isRetryable(status: unknown): boolean {
  return typeof status === "number" && (status === 429 || (status >= 500 && status !== 503));
}
