/**
 * Verifies a stopped member's directory: every record of the log and its chained checksums, every block of
 * the state's files, every value and the state's digest, and whether log and state are consistent. Nothing is
 * written to the directory.
 */
import { hasCode, messageOf } from "@quorate/base";
import { REPLACE_MEMBER, type StateCopy, StoppedDirectory } from "@quorate/disk";
import { type KvHash, Store } from "@quorate/mvcc";
import { type LoadedState, loadAppliedState } from "@quorate/replica";
import { dropRevivedKeys } from "../migrations/revived-keys.ts";
import { logCutShort } from "./open-state.ts";

/** What the state holds, if it can be read. */
export interface StateSummary {
  readonly revision: number;
  readonly compactRevision: number;
  readonly appliedIndex: number;
  readonly keys: number;
  readonly leases: number;
  readonly alarms: readonly string[];
  /** Equal on members that have applied the same. */
  readonly hash: number;
  readonly members: readonly string[];
}

/** The result; the directory is healthy if `problems` is empty. */
export interface DirectoryReport {
  readonly path: string;
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly name: string;
  readonly log: {
    readonly segments: number;
    readonly firstIndex: number;
    readonly lastIndex: number;
    readonly term: number;
    readonly commit: number;
    /** Bytes of a torn write that was never acknowledged; the next start truncates them. */
    readonly tornBytes: number;
  };
  readonly state: {
    readonly entries: number;
    readonly bytes: number;
    /** Deleted records that reappeared; the next start drops them again. */
    readonly dropped: number;
  };
  /** Deleted keys that reappeared. */
  readonly revived: readonly string[];
  readonly content: StateSummary | undefined;
  readonly problems: readonly string[];
}

type OpenLog = Awaited<ReturnType<StoppedDirectory["readLog"]>>;
type StateReport = Pick<DirectoryReport, "state" | "revived" | "content">;

const NO_LOG = { segments: 0, firstIndex: 0, lastIndex: 0, term: 0, commit: 0, tornBytes: 0 };
const NO_STATE: StateReport = {
  state: { entries: 0, bytes: 0, dropped: 0 },
  revived: [],
  content: undefined,
};

/** Throws DIRECTORY_LOCKED while a member runs on it, DIRECTORY_MISMATCH if it is no data directory. */
export async function verifyMember(given: string): Promise<DirectoryReport> {
  const directory = await StoppedDirectory.open(given);
  try {
    const problems: string[] = [];
    const opened = await directory.readLog().catch((error: unknown) => void problems.push(messageOf(error)));
    const state = await verifyState(directory, opened, problems).catch((error: unknown) => {
      problems.push(problemOf(error, opened));
      return NO_STATE;
    });
    const { clusterId, memberId, name } = directory.identity;
    return {
      path: directory.path,
      clusterId,
      memberId,
      name,
      log: opened ? summarizeLog(opened) : NO_LOG,
      ...state,
      problems,
    };
  } finally {
    await directory.close();
  }
}

function problemOf(error: unknown, opened: OpenLog | undefined): string {
  if (!opened || !hasCode(error, "STATE_DAMAGED")) return messageOf(error);
  if (error.details.isLogShort) return logCutShort(opened.log, error).message;
  if (!error.details.problem || opened.log.segmentCount === 0) return error.message;
  return (
    `${error.details.problem}; the log is sound, so start the member: it rebuilds its state ` +
    "from its log or from the other members; a cluster of one member whose log does not suffice " +
    "is restored from its last snapshot"
  );
}

function summarizeLog({ log, recovered: { entries, start, hardState } }: OpenLog): DirectoryReport["log"] {
  return {
    segments: log.segmentCount,
    firstIndex: start.index + 1,
    lastIndex: entries.at(-1)?.index ?? start.index,
    term: hardState.term,
    commit: hardState.commit,
    tornBytes: log.tornBytes,
  };
}

async function verifyState(
  directory: StoppedDirectory,
  opened: OpenLog | undefined,
  problems: string[],
): Promise<StateReport> {
  const copy = await directory.openState();
  const { clusterId, memberId } = directory.identity;
  if (copy.cut) {
    problems.push(
      `the state file ${copy.cut.path} has a hole at offset ${copy.cut.offset}: ` +
        "the next start cuts it there and takes what is missing from the log, " +
        "or from the other members where the log does not reach back so far",
    );
  }
  if (!opened) {
    await Store.open(copy.store, { clusterId, memberId });
    return { ...NO_STATE, state: await countRecords(copy) };
  }
  const { recovered } = opened;
  const load = (): Promise<LoadedState> =>
    loadAppliedState({ recovered, state: copy }, { clusterId, memberId });
  let loaded = await load();
  const revived = await dropRevivedKeys(copy.store, recovered.entries, loaded.store);
  if (revived.length > 0) loaded = await load();
  if (revived.length > 0 && !copy.isRewriteDue) {
    problems.push(`${copy.path} holds ${revived.length} keys that were deleted; ${REPLACE_MEMBER}`);
  }
  if (loaded.membership?.isRemoved(memberId)) {
    problems.push("this member was removed from the cluster: it can't be started again");
  }
  return { state: await countRecords(copy), revived, content: summarize(loaded) };
}

async function countRecords({ store, dropped }: StateCopy): Promise<DirectoryReport["state"]> {
  let [entries, bytes] = [0, 0];
  for await (const page of store.pages({}, undefined, { transient: true })) {
    entries += page.length;
    for (const [key, value] of page) bytes += key.length + value.length;
  }
  return { entries, bytes, dropped };
}

function hashOf(store: Store): KvHash {
  const walk = store.hashKv();
  for (;;) {
    const step = walk.next();
    if (step.done) return step.value;
  }
}

function summarize({ store, membership }: LoadedState): StateSummary {
  return {
    revision: store.revision,
    compactRevision: store.compactRevision,
    appliedIndex: store.appliedIndex,
    keys: store.keyCount,
    leases: store.leases.size,
    alarms: [...store.alarms],
    hash: hashOf(store).hash,
    members: membership?.list().map(({ id, name }) => name || id.toString(16)) ?? [],
  };
}
