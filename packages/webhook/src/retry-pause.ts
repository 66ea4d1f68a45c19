/** The retry backoff of TokenReview and SubjectAccessReview webhooks, as in kube-apiserver. */
import { hasCode } from "@quorate/base";

const TRIES_MAX = 5;
const FIRST_PAUSE_MS = 500;
const PAUSE_GROWTH = 1.5;
/** Retryable statuses. */
const PASSING: ReadonlySet<unknown> = new Set([429, 500, 504]);

/** The backoff after this many tries, the last of which failed with `error`; undefined: give up. */
export function retryPauseMs(error: unknown, tries: number): number | undefined {
  if (tries >= TRIES_MAX || !hasCode(error, "WEBHOOK_FAILED")) return undefined;
  const { status, retryAfter } = error.details;
  const cut = (error.cause as { readonly cause?: { readonly code?: unknown } } | undefined)?.cause;
  const isPassing = PASSING.has(status) || retryAfter !== undefined || cut?.code === "ECONNRESET";
  return isPassing ? FIRST_PAUSE_MS * PAUSE_GROWTH ** (tries - 1) : undefined;
}
