/** Loads a member's applied state and checks that it is consistent with the log. Writes nothing. */
import { CodedError } from "@quorate/base";
import { type StateStorage, Store, type StoreOptions, stateDamage } from "@quorate/mvcc";
import type { LogPoint, RecoveredLog } from "@quorate/raft";
import type { MemberAttributes } from "../members/member-attributes.ts";
import { MemberBook } from "../members/member-book.ts";

/**
 * Where a new cluster's log begins on each initial member: they all have the initial configuration applied. A
 * member that joins later lacks it, and no entry holds it, so that member needs a snapshot.
 */
export const BOOTSTRAP_POINT: LogPoint = { index: 1, term: 1 };

/** The data on a member's disk at startup. */
export interface FoundData {
  readonly recovered: RecoveredLog;
  readonly state: Pick<StateStorage, "store" | "installedAt">;
  /** The initial members, if this is one of them. */
  readonly bootstrap?: readonly MemberAttributes[];
}

/** A state that matches its digest and is consistent with the log. */
export interface LoadedState {
  readonly store: Store;
  /** Undefined before the first start has written it. */
  readonly membership: MemberBook | undefined;
  /** The state was replaced by a snapshot at this point, and the log does not know it yet. */
  readonly installing: LogPoint | undefined;
}

/**
 * Throws STATE_DAMAGED. With `details.isLogShort` it is the log that has lost entries: the member has then
 * forgotten what it acknowledged, and no other state makes up for that.
 */
export async function loadAppliedState(found: FoundData, storeOptions: StoreOptions): Promise<LoadedState> {
  const { entries, start } = found.recovered;
  const disk = found.state.store;
  const store = await Store.open(disk, storeOptions);
  const membership = MemberBook.read((key) => disk.getSync(key));
  const loaded = { store, membership, installing: findInstalling(found, store) };
  if (!membership) {
    const isFresh = entries.length === 0 && start.index <= BOOTSTRAP_POINT.index;
    if (!isFresh)
      throw stateDamage(disk, `the log begins at entry ${start.index + 1} but there is no applied state`);
    if (found.bootstrap) return loaded;
  }
  if (loaded.installing) return loaded;
  const { appliedIndex } = store;
  const lastIndex = entries.at(-1)?.index ?? start.index;
  if (appliedIndex > lastIndex) {
    const message = `the log ends at entry ${lastIndex} but the state has applied entry ${appliedIndex}`;
    throw new CodedError("STATE_DAMAGED", message, { details: { isLogShort: true } });
  }
  if (appliedIndex < start.index) {
    throw stateDamage(
      disk,
      `the log begins after entry ${start.index} but the state has applied only entry ${appliedIndex}`,
    );
  }
  return loaded;
}

function findInstalling({ recovered, state }: FoundData, store: Store): LogPoint | undefined {
  const point = state.installedAt;
  if (!point || recovered.start.index >= point.index) return undefined;
  // Safety: the log is discarded for the snapshot. Nothing is applied before that, so the state must match.
  if (store.appliedIndex !== point.index || store.appliedTerm !== point.term) return undefined;
  const entry = recovered.entries.find(({ index }) => index === point.index);
  return entry?.term === point.term ? undefined : point;
}
