/** The input and the result of applying a command to a store. */
import { CodedError } from "@quorate/base";
import { isAuthErrorCode } from "./auth-request.ts";
import type { CommandResponse } from "./command.ts";
import type { DeferredReads } from "./deferred-reads.ts";
import { isKvErrorCode } from "./kv-error.ts";

/** The log entry a command came in. */
export interface ApplyContext {
  /** Index of the log entry; one at or below `appliedIndex` changes nothing. */
  readonly index: number;
  readonly term: number;
}

/** The result of a command. With `deferred` the response is complete only after that has been read. */
export type ApplyResult =
  | { readonly ok: true; readonly response: CommandResponse; readonly deferred?: DeferredReads }
  | { readonly ok: false; readonly error: CodedError };

/**
 * The result of a command that threw. Safety: only an error that is the same on every member is a result; any
 * other is rethrown, since an unreadable state must stop the member.
 */
export function refusalOf(error: unknown): ApplyResult {
  const isCommandError =
    error instanceof CodedError && (isKvErrorCode(error.code) || isAuthErrorCode(error.code));
  if (isCommandError) return { ok: false, error };
  throw error;
}
