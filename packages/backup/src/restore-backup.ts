/**
 * Restores a backup into the data directory of a new cluster's member. The directory is built under a
 * temporary name and renamed, so that a crash or a damaged backup leaves nothing startable.
 *
 * Safety (ADR 0016): the revision is bumped past anything that clients may have seen, the history is marked
 * compacted, and the cluster and member IDs also depend on the backup, so that the new cluster never talks to
 * the old one.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { CodedError, hasCode } from "@quorate/base";
import { DataDirectory } from "@quorate/disk";
import { syncFolder } from "@quorate/host/write-file-atomically";
import {
  RESTORE_REVISION_BUMP,
  type RecordBytes,
  StateDigest,
  StateRestore,
  type StoreWrite,
} from "@quorate/mvcc";
import {
  clusterIdOf,
  type MemberAttributes,
  MemberBook,
  memberIdOf,
  parseInitialCluster,
} from "@quorate/replica";
import { inspectBackup, type ReadOptions, readBackupFile } from "./backup-file.ts";
import { bumpPast } from "./revision-bump.ts";

/** A state to restore. */
export interface RestoreSource {
  /** Equal for equal states; the new IDs depend on it. */
  readonly identity: string;
  /** Pages of its records in key order, anew with each call. */
  records(): AsyncIterable<readonly RecordBytes[]>;
  /** How much the revision is bumped; at least 1. */
  readonly bumpRevision?: number;
}

/** The member to restore a state as. */
export interface RestoreTarget {
  /** Must be absent or empty. */
  readonly dataDir: string;
  readonly name: string;
  /** `name=https://host:port,...`: all members of the new cluster, each restored from the same backup. */
  readonly initialCluster: string;
  readonly initialClusterToken: string;
}

/** A backup file, and the member to restore it as. */
export interface RestoreOptions extends RestoreTarget, ReadOptions {
  readonly file: string;
  /** How much the revision is bumped; at least 1. */
  readonly bumpRevision?: number;
}

/** The result of a restore. */
export interface Restored {
  readonly dataDir: string;
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** The revision that the new cluster starts at. */
  readonly revision: number;
}

/** Where the log of a new cluster begins; as for one that starts empty. */
const START = { index: 1, term: 1 };

/** What a new volume has, and the scratch folders of a restore. */
const NO_DATA: ReadonlySet<string> = new Set(["lost+found", ".restoring", ".replaying"]);
/** Safety: in this order, a member refuses to start on any part of them. */
const PARTS = ["state", "log", "member.json"];

async function checkFree(path: string): Promise<void> {
  const names = await readdir(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  if (names.some((name) => !NO_DATA.has(name))) {
    throw new CodedError(
      "DIRECTORY_NOT_EMPTY",
      `${path} is not empty: move it away, or choose another --data-dir`,
    );
  }
}

/** The members of the new cluster, with IDs that are unique to this backup. */
function membersOf(options: RestoreTarget, backupHash: string): readonly MemberAttributes[] {
  const digest = createHash("sha256").update(options.initialClusterToken).update(backupHash).digest("hex");
  return parseInitialCluster(options.initialCluster).map(({ name, peerUrls }) => ({
    id: memberIdOf(peerUrls, digest),
    name,
    peerUrls,
    clientUrls: [],
  }));
}

function ownOf(members: readonly MemberAttributes[], target: RestoreTarget): MemberAttributes {
  const own = members.find(({ name }) => name === target.name);
  if (own) return own;
  const message = `--initial-cluster ${target.initialCluster} does not name this member, ${target.name}`;
  throw new CodedError("INVALID_INITIAL_CLUSTER", message);
}

function temporaryOf(dataDir: string): string {
  return `${resolve(dataDir)}.restoring`;
}

/**
 * A folder for work in progress on the disk of `dataDir`. It is inside one that exists, which may be a mount
 * point, a link, or below a folder that is not writable.
 */
export function scratchFolderOf(dataDir: string, work: "restoring" | "replaying"): string {
  return existsSync(dataDir) ? resolve(dataDir, `.${work}`) : `${resolve(dataDir)}.${work}`;
}

/** Throws what `restoreMember` would for this target, before any long work. */
export async function checkTarget(target: RestoreTarget): Promise<void> {
  await checkFree(target.dataDir);
  ownOf(membersOf(target, ""), target);
}

/** Throws DIRECTORY_LOCKED if a member runs in the directory. */
export async function checkStopped(path: string): Promise<void> {
  if ((await readdir(path).catch(() => [])).length === 0) return;
  const directory = await DataDirectory.open({ path }).catch((error: unknown) => {
    if (hasCode(error, "DIRECTORY_LOCKED")) throw error;
  });
  await directory?.close();
}

/**
 * Reads a backup file once to verify it. The default bump passes `seenRevision`, that of the cluster which is
 * replaced. Rejects with BACKUP_DAMAGED.
 */
export async function fileSource(
  file: string,
  options: ReadOptions & { readonly bumpRevision?: number; readonly seenRevision?: number },
): Promise<RestoreSource> {
  const { hash, revision, records } = await inspectBackup(file, options);
  const bumpRevision = options.bumpRevision ?? bumpPast(revision, options.seenRevision);
  // Safety: members at different revisions must not form one cluster. Compat: with the default bump, the IDs
  // are those that earlier releases give.
  const bump = bumpRevision === RESTORE_REVISION_BUMP ? "" : `/${bumpRevision}`;
  return {
    identity: `${hash}/${revision}/${records}${bump}`,
    records: () => readBackupFile(file, options),
    bumpRevision,
  };
}

/** Restores one member. Rejects, leaving nothing, where the backup is damaged or the directory in use. */
export async function restoreBackup(options: RestoreOptions): Promise<Restored> {
  await checkTarget(options);
  return restoreMember(await fileSource(options.file, options), options);
}

/** `buildMember` and `installMember`; a directory that exists is filled instead of replaced. */
export async function restoreMember(source: RestoreSource, target: RestoreTarget): Promise<Restored> {
  const { dataDir } = target;
  const temporary = scratchFolderOf(dataDir, "restoring");
  const restored = await buildMember(source, target, temporary);
  await (temporary === temporaryOf(dataDir) ? installMember(dataDir) : moveParts(temporary, dataDir));
  return restored;
}

async function moveParts(temporary: string, dataDir: string): Promise<void> {
  await checkFree(dataDir);
  for (const name of PARTS) {
    await rename(join(temporary, name), join(dataDir, name));
    await syncFolder(dataDir);
  }
  await rm(temporary, { recursive: true });
}

/** Builds the directory, by default beside the target, replacing what an interrupted restore has left. */
export async function buildMember(
  source: RestoreSource,
  target: RestoreTarget,
  temporary = temporaryOf(target.dataDir),
): Promise<Restored> {
  const members = membersOf(target, source.identity);
  const own = ownOf(members, target);
  const clusterId = clusterIdOf(members.map(({ id }) => id));
  await rm(temporary, { recursive: true, force: true });
  await mkdir(dirname(temporary), { recursive: true, mode: 0o700 });
  try {
    const directory = await DataDirectory.open({ path: temporary });
    try {
      await directory.writeIdentity({ clusterId, memberId: own.id, name: own.name });
      const revision = await fillState(directory, source, members);
      await startLog(directory);
      return { dataDir: target.dataDir, clusterId, memberId: own.id, revision };
    } finally {
      await directory.close();
    }
  } catch (error) {
    await rm(temporary, { recursive: true, force: true });
    throw error;
  }
}

/** Renames what `buildMember` has built into place, durably. Throws DIRECTORY_NOT_EMPTY. */
export async function installMember(dataDir: string): Promise<void> {
  await checkFree(dataDir);
  await rm(dataDir, { recursive: true, force: true });
  await rename(temporaryOf(dataDir), dataDir);
  await syncFolder(dirname(resolve(dataDir)));
}

async function fillState(
  directory: DataDirectory,
  source: RestoreSource,
  members: readonly MemberAttributes[],
): Promise<number> {
  const bump = Math.max(1, source.bumpRevision ?? RESTORE_REVISION_BUMP);
  const state = await directory.openState();
  try {
    const restore = new StateRestore();
    const digest = new StateDigest();
    for await (const records of source.records()) {
      const writes: StoreWrite[] = [];
      for (const [key, value] of records) {
        if (restore.keeps(key, value)) writes.push({ type: "put", key, value });
      }
      await state.store.write(digest.update(writes));
    }
    const membership = MemberBook.initial(members).takeWrite()!;
    const last = digest.update([...restore.marks(bump), membership]);
    await state.store.write([...last, digest.appliedWrite(START)], { sync: true });
    return restore.revision + bump;
  } finally {
    await state.close();
  }
}

async function startLog(directory: DataDirectory): Promise<void> {
  const { log } = await directory.openLog();
  try {
    const hardState = { term: START.term, vote: 0n, commit: START.index };
    await log.append({ reset: START, entries: [], hardState });
  } finally {
    await log.close();
  }
}
