/**
 * Backup files, written atomically. Reads etcd's format and ours, and verifies the checksum before yielding
 * the last record.
 */
import { type FileHandle, open, rename, rm, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import { isBoltFile } from "@quorate/disk";
import { syncFolder } from "@quorate/host/write-file-atomically";
import { isRevisionRecord, readRevision, StateRestore, textOf } from "@quorate/mvcc";
import { type BackupContent, readEtcdFile } from "./etcd-file.ts";
import { readQuorateFile } from "./migrations/quorate-file.ts";

/** What a backup holds. */
export interface BackupSummary {
  readonly path: string;
  /** etcd's database format, or the one that 0.1.0 wrote. */
  readonly format: "etcd" | "quorate";
  /** For etcd's format, the hash that etcdutl reports. */
  readonly hash: string;
  readonly revision: number;
  /** Records of all retained revisions. */
  readonly records: number;
  /** Keys that exist at the newest revision. */
  readonly keys: number;
  /** etcd's storage version, if recorded. */
  readonly version?: string;
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly bytes: number;
}

/** Bound: a member's log on the same disk waits for the whole of a sync, and so do its writes. */
const UNSYNCED_BYTES_MAX = 32 << 20;

/** Writes a backup to a temporary file and renames it; resolves with its size once that is durable. */
export async function writeBackupFile(path: string, bytes: AsyncIterable<Uint8Array>): Promise<number> {
  const part = `${path}.part`;
  let written = 0;
  let synced = 0;
  try {
    const file = await open(part, "w", 0o600);
    try {
      for await (const chunk of bytes) {
        await writeAll(file, chunk);
        written += chunk.length;
        if (written - synced < UNSYNCED_BYTES_MAX) continue;
        await file.datasync();
        synced = written;
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(part, path);
    await syncFolder(dirname(path));
    return written;
  } catch (error) {
    await rm(part, { force: true });
    if (error instanceof CodedError) throw error;
    throw new CodedError("BACKUP_FAILED", `the backup ${path} can't be written: ${messageOf(error)}`);
  }
}

/** Retries short writes, which a nearly full disk may cause. */
async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length; ) {
    const { bytesWritten } = await file.write(bytes, at, bytes.length - at);
    at += bytesWritten;
  }
}

/** How a backup is read. */
export interface ReadOptions {
  /** Accepts a database that was copied from etcd's data directory, which has no trailing checksum. */
  readonly skipHashCheck?: boolean;
}

/**
 * The records of a backup in either format. Rejects with BACKUP_DAMAGED, naming the file, if it is damaged;
 * the records yielded before must then be discarded.
 */
export async function* readBackupFile(path: string, options: ReadOptions = {}): BackupContent {
  try {
    return yield* (await isEtcdFile(path)) ? readEtcdFile(path, options) : readQuorateFile(path);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    const message = error.message.includes(path) ? error.message : `${path}: ${error.message}`;
    const code = error.code === "FILE_DAMAGED" ? "BACKUP_DAMAGED" : error.code;
    throw new CodedError(code, message, { cause: error });
  }
}

async function isEtcdFile(path: string): Promise<boolean> {
  const file = await open(path, "r").catch((error: unknown) => {
    throw new CodedError("BACKUP_DAMAGED", `the backup ${path} can't be read: ${messageOf(error)}`);
  });
  try {
    const head = Buffer.alloc(64);
    const { bytesRead } = await file.read(head, 0, head.length, 0);
    return isBoltFile(head.subarray(0, bytesRead));
  } finally {
    await file.close();
  }
}

/** Reads all of a backup. */
export async function inspectBackup(path: string, options: ReadOptions = {}): Promise<BackupSummary> {
  const state = new StateRestore();
  const keys = new Set<string>();
  const content = readBackupFile(path, options);
  let step = await content.next();
  for (; !step.done; step = await content.next()) {
    for (const [key, value] of step.value) {
      if (!state.keeps(key, value) || !isRevisionRecord(key)) continue;
      const { isTombstone, kv } = readRevision([key, value]);
      if (isTombstone) keys.delete(textOf(kv.key));
      else keys.add(textOf(kv.key));
    }
  }
  const { revision, records, appliedIndex, appliedTerm } = state;
  const { size: bytes } = await stat(path);
  return { path, ...step.value, revision, records, keys: keys.size, appliedIndex, appliedTerm, bytes };
}
