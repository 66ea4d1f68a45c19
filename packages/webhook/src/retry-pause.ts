/** When a server that reviews tokens or access is asked again, as the reference does it. */
import { hasCode } from "@quorate/base";

const TRIES_MAX = 5;
const FIRST_PAUSE_MS = 500;
const PAUSE_GROWTH = 1.5;
/** Codes after which it is worth to ask again. */
const PASSING: ReadonlySet<unknown> = new Set([429, 500, 504]);

/** The pause after so many tries, the last of which has failed with `error`; undefined: it is given up. */
export function retryPauseMs(error: unknown, tries: number): number | undefined {
  if (tries >= TRIES_MAX || !hasCode(error, "WEBHOOK_FAILED")) return undefined;
  const { status, retryAfter } = error.details;
  const cut = (error.cause as { readonly cause?: { readonly code?: unknown } } | undefined)?.cause;
  const isPassing = PASSING.has(status) || retryAfter !== undefined || cut?.code === "ECONNRESET";
  return isPassing ? FIRST_PAUSE_MS * PAUSE_GROWTH ** (tries - 1) : undefined;
}
