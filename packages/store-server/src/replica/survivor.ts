/**
 * Disaster recovery after quorum loss: inspects a stopped member's directory read-only, and turns it into a
 * backup with every entry of its log applied.
 */

import { writeBackupFile } from "@quorate/backup/backup-file";
import { etcdSnapshot } from "@quorate/backup/etcd-snapshot";
import { hasCode } from "@quorate/base";
import { type DirectoryIdentity, StoppedDirectory } from "@quorate/disk";
import type { OrderedStore } from "@quorate/mvcc";
import { type FoundData, type LoadedState, loadAppliedState, replayEntries } from "@quorate/replica";
import { logCutShort } from "./open-state.ts";

/** How far a survivor's data reaches. */
export interface Survivor {
  readonly path: string;
  readonly name: string;
  readonly memberId: bigint;
  readonly clusterId: bigint;
  /** Term and index of the last entry: the highest belongs to the most up-to-date member. */
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** Entries up to here are known to be committed. */
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly members: number;
}

interface OpenSurvivor extends LoadedState {
  readonly identity: DirectoryIdentity;
  readonly recovered: FoundData["recovered"];
  readonly disk: OrderedStore;
}

/** Negative if `a` is more up to date than `b`. */
export function compareSurvivors(a: Survivor, b: Survivor): number {
  return b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex;
}

/** Verifies log and state as at startup; the writes of `use` go to a copy. */
async function withSurvivor<Result>(
  path: string,
  use: (opened: OpenSurvivor) => Promise<Result>,
): Promise<Result> {
  const directory = await StoppedDirectory.open(path);
  try {
    const { log, recovered } = await directory.readLog();
    const state = await directory.openState();
    const loaded = await loadAppliedState({ recovered, state }, { clusterId: 0n, memberId: 0n }).catch(
      (error: unknown) =>
        Promise.reject(hasCode(error) && error.details.isLogShort ? logCutShort(log, error) : error),
    );
    const { installing: start } = loaded;
    const counting = start ? { ...recovered, start, entries: [] } : recovered;
    return await use({ ...loaded, identity: directory.identity, recovered: counting, disk: state.store });
  } finally {
    await directory.close();
  }
}

/**
 * Inspects a stopped member's directory. Rejects with DIRECTORY_LOCKED while it runs, with LOG_DAMAGED, ...
 */
export function inspectSurvivor(path: string): Promise<Survivor> {
  return withSurvivor(path, async ({ identity, recovered, store, membership }) => {
    const { index: lastIndex, term: lastTerm } = recovered.entries.at(-1) ?? recovered.start;
    const { name, memberId, clusterId } = identity;
    const { appliedIndex } = store;
    const commitIndex = Math.max(recovered.hardState.commit, appliedIndex);
    const members = membership?.conf.voters.length ?? 0;
    return { path, name, memberId, clusterId, lastTerm, lastIndex, commitIndex, appliedIndex, members };
  });
}

/** Writes the survivor's state, with all entries of its log applied, as a backup to `file`. */
export function backUpSurvivor(path: string, file: string): Promise<number> {
  return withSurvivor(path, async ({ recovered, store, disk }) => {
    replayEntries(store, recovered.entries);
    await disk.write(store.takeBatch().writes);
    return writeBackupFile(file, (await etcdSnapshot(store.freeze())).chunks);
  });
}
