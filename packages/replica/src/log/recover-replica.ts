/**
 * Crash recovery: turns the log and applied state on disk into a member's starting state. Completes an
 * interrupted bootstrap or snapshot installation, and rejects inconsistent data.
 */
import type { StateStorage, Store, StoreOptions } from "@quorate/mvcc";
import {
  type DurableLog,
  decodeConfChange,
  type HardState,
  type LogPoint,
  type MemberId,
  MemoryRaftLog,
  type RaftConfig,
  type RecoveredLog,
} from "@quorate/raft";
import type { MemberAttributes } from "../members/member-attributes.ts";
import { MemberBook } from "../members/member-book.ts";
import type { AppliedState } from "../state/applier.ts";
import { BOOTSTRAP_POINT, type LoadedState, loadAppliedState } from "./load-applied-state.ts";
import { LOG_MEMORY_BYTES, type LogTrimmerOptions } from "./log-trimmer.ts";
import { replayEntries } from "./replay-entries.ts";

/** The member's data on disk, and its settings. */
export interface RecoverOptions {
  readonly bootstrap?: readonly MemberAttributes[];
  readonly log: DurableLog;
  readonly recovered: RecoveredLog;
  readonly state: StateStorage;
  readonly loaded?: LoadedState;
  readonly id: MemberId;
  readonly peerUrls: readonly string[];
  /** The other members are permanently lost: continue as a single-member cluster with the whole log. */
  readonly forceNewCluster?: boolean;
  readonly trim?: LogTrimmerOptions;
  readonly note?: (line: string) => void;
}

/** A consistent log and state. */
export interface RecoveredReplica {
  readonly hardState: HardState;
  readonly raftLog: MemoryRaftLog;
  readonly state: AppliedState;
}

/** Throws STATE_DAMAGED if log and state are inconsistent. */
export async function recoverReplica(
  options: RecoverOptions,
  storeOptions: StoreOptions,
): Promise<RecoveredReplica> {
  const loaded = options.loaded ?? (await loadAppliedState(options, storeOptions));
  const { store, installing } = loaded;
  const disk = options.state.store;
  let log = installing ? await finishInstall(options, installing) : options.recovered;
  let { membership } = loaded;
  if (!membership) {
    membership = options.bootstrap ? MemberBook.initial(options.bootstrap) : new MemberBook();
    if (options.bootstrap) log = await bootstrap(options, membership, store);
  }
  if (options.forceNewCluster) {
    const hasData = loaded.membership !== undefined || options.recovered.entries.length > 0;
    if (hasData) return goOnAlone(options, log, { store, membership, disk });
    // Compat: as in etcd. A member that joins with the recovered member's flags must not begin a cluster.
    options.note?.("--force-new-cluster is ignored, since this member has no data: remove the flag");
  }
  const lastIndex = log.entries.at(-1)?.index ?? log.start.index;
  const raftLog = newRaftLog(options.log, log.start, membership);
  raftLog.append(log.entries);
  raftLog.spill(store.appliedIndex, options.trim?.memoryBytesMax ?? LOG_MEMORY_BYTES);
  const { term, vote, commit } = log.hardState;
  // The commit index is written lazily, and may then be ahead of entries that a crash cut off.
  const known = Math.min(lastIndex, Math.max(commit, store.appliedIndex));
  return { hardState: { term, vote, commit: known }, raftLog, state: { store, membership, disk } };
}

function newRaftLog(log: DurableLog, start: LogPoint, { conf }: MemberBook): MemoryRaftLog {
  return new MemoryRaftLog({ ...start, conf }, log.readEntries && ((from, to) => log.readEntries!(from, to)));
}

/**
 * --force-new-cluster: makes this member the only one. All entries are applied, even those not known to be
 * committed, since some may have been acknowledged.
 */
async function goOnAlone(
  options: RecoverOptions,
  log: RecoveredLog,
  { store, membership, disk }: AppliedState,
): Promise<RecoveredReplica> {
  const { id, peerUrls } = options;
  // Safety: a member that is not recorded as removed could come back, and its log would replace this one.
  const changed = log.entries
    .filter(({ type, index }) => type === "conf" && index > store.appliedIndex)
    .flatMap(({ data }) => decodeConfChange(data).steps.map(({ member }) => member));
  const others = [...new Set([...membership.ids(), ...changed])].filter((other) => other !== id);
  replayEntries(store, log.entries);
  const own = membership.find(id) ?? { id, name: "", peerUrls, clientUrls: [] };
  const alone = MemberBook.initial([own]).removing([...membership.removed(), ...others]);
  const { term: lastTerm, index: lastIndex } = log.entries.at(-1) ?? log.start;
  const point = { index: lastIndex, term: lastTerm };
  // Safety: the state first. Where the log still has its entries, all of this is simply done again.
  await disk.write(store.takeBatch([alone.takeWrite()!]).writes, { sync: true });
  const hardState = { term: log.hardState.term, vote: log.hardState.vote, commit: lastIndex };
  await options.log.append({ reset: point, entries: [], hardState });
  const ids = others.map((other) => other.toString(16)).join(", ");
  options.note?.(
    `--force-new-cluster ${ids ? `removed the members ${ids}` : "found no other member"}: ` +
      "remove the flag, or the next start removes all members that were added since",
  );
  const raftLog = newRaftLog(options.log, point, alone);
  return { hardState, raftLog, state: { store, membership: alone, disk } };
}

/** Raft's configuration; a heartbeat is sent on every tick. */
export function raftConfigOf(id: MemberId, recovered: RecoveredReplica, electionTicks: number): RaftConfig {
  const { hardState, state } = recovered;
  const { store, membership } = state;
  return {
    id,
    hardState,
    conf: membership.conf,
    applied: store.appliedIndex,
    electionTicks,
    heartbeatTicks: 1,
  };
}

/** The state was replaced by a snapshot, and the log does not know it yet. */
async function finishInstall(options: RecoverOptions, point: LogPoint): Promise<RecoveredLog> {
  const { term, vote } = options.recovered.hardState;
  const hardState = {
    term: Math.max(term, point.term),
    vote: term >= point.term ? vote : 0n,
    commit: point.index,
  };
  await options.log.append({ reset: point, entries: [], hardState });
  return { hardState, start: point, entries: [] };
}

async function bootstrap(
  options: RecoverOptions,
  membership: MemberBook,
  store: Store,
): Promise<RecoveredLog> {
  const { hardState: found } = options.recovered;
  // Safety: a vote that was given is never forgotten, whatever became of the state.
  const [term, vote] =
    found.term > BOOTSTRAP_POINT.term ? [found.term, found.vote] : [BOOTSTRAP_POINT.term, 0n];
  const hardState = { term, vote, commit: BOOTSTRAP_POINT.index };
  // Safety: the log first. Without the state this is done again; a state ahead of its log would look like
  // damage.
  await options.log.append({ reset: BOOTSTRAP_POINT, entries: [], hardState });
  const disk = options.state.store;
  store.skip(BOOTSTRAP_POINT);
  await disk.write(store.takeBatch([membership.takeWrite()!]).writes, { sync: true });
  return { hardState, start: BOOTSTRAP_POINT, entries: [] };
}
