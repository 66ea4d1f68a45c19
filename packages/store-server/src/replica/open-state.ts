/**
 * Opens the applied state at startup: verifies its files, its digest and its consistency with the WAL, and
 * rebuilds it if it is damaged. A failure leaves nothing changed.
 */
import { CodedError, hasCode } from "@quorate/base";
import { REPLACE_MEMBER, type StateFolder, type WriteAheadLog } from "@quorate/disk";
import { readRevision } from "@quorate/mvcc";
import { type LoadedState, loadAppliedState } from "@quorate/replica";
import { dropRevivedKeys } from "../migrations/revived-keys.ts";
import type { StateOptions } from "./state-options.ts";

/** A verified state that is not yet accepted. */
export interface CheckedState {
  readonly state: StateFolder;
  readonly loaded: LoadedState;
}

/**
 * Resolves when log and state may be written to; `loaded` is absent if the state has changed since it was
 * checked. Rejects with a CodedError of one line that names the file and the fix.
 */
export async function openState(
  options: StateOptions,
): Promise<{ readonly state: StateFolder; readonly loaded?: LoadedState }> {
  const { log, recovered, note } = options;
  const { state, loaded } = await checkedState(options);
  try {
    await log.beginWriting();
    await state.accept();
    const { cut, rewrite } = state;
    if (cut)
      note(
        `the state file ${cut.path} was cut at a hole at offset ${cut.offset}, ` +
          "as a power failure leaves one: the log has the rest",
      );
    if (rewrite) note(rewriteLine(rewrite, await dropRevivedKeys(state.store, recovered.entries)));
    if (state.isRewriteDue) note(REWRITE_DUE);
    if (log.tornBytes > 0) note("the log's last write was cut short by a crash and has been dropped");
    return rewrite ? { state } : { state, loaded };
  } catch (error) {
    await state.close().catch(() => {});
    throw error;
  }
}

async function checkedState(options: StateOptions): Promise<CheckedState> {
  let state: StateFolder | undefined;
  try {
    state = await options.directory.openStateToCheck();
    return { state, loaded: await loadAppliedState({ ...options, state }, options.storeOptions) };
  } catch (error) {
    await state?.close();
    if (!hasCode(error, "STATE_DAMAGED", "CORRUPT")) throw error;
    if (error.details.isLogShort) throw logCutShort(options.log, error);
    // Safety: without its log a member does not know what it has acknowledged, or how it has voted.
    if (options.log.segmentCount === 0) throw error;
    const { rebuildState } = await import("./rebuild-state.ts");
    return rebuildState(
      options,
      String(error.details.problem ?? `${state?.path} is damaged: ${error.message}`),
    );
  }
}

/** The error for a log that ends before the applied state, naming its last file. */
export function logCutShort(log: WriteAheadLog, { message }: Error): CodedError {
  const path = log.lastPath;
  return new CodedError("STATE_DAMAGED", `${path} is damaged: ${message}; ${REPLACE_MEMBER}`, {
    details: { path },
  });
}

/** Adds the advice to restart to an error about a damaged state, which the next start repairs. */
export function withRestartAdvice(error: Error): Error {
  if (!hasCode(error, "STATE_DAMAGED") || !error.details.problem) return error;
  const advice = "start the member again: it rebuilds its state, or says what to do";
  return new CodedError(error.code, `${error.details.problem}; ${advice}`, { cause: error });
}

const REWRITE_DUE =
  "the state of an earlier version could not be rewritten, since the disk lacks room for it twice: deleted " +
  "keys may come back; the next start tries again";

/** Bound: keys listed in one log line. */
const KEYS_NAMED = 10;

function rewriteLine(
  { records, dropped }: NonNullable<StateFolder["rewrite"]>,
  revived: readonly string[],
): string {
  const line = `the state was rewritten, once, as this version needs it: ${records} records`;
  const keys = [...dropped.map((record) => `${readRevision(record).kv.key}`), ...revived];
  if (keys.length === 0) return line;
  const more = keys.length > KEYS_NAMED ? ", ..." : "";
  const named = keys.slice(0, KEYS_NAMED).map((key) => JSON.stringify(key));
  const back = `${keys.length} keys had come back after their deletion, and are gone again`;
  return `${line}; ${back}: ${named}${more}`;
}
