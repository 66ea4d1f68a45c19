/** Reads the keys that exist at the newest revision of a snapshot file. Only the keys are kept in memory. */
import { isRevisionRecord, type KeyValue, readRevision, textOf } from "@quorate/mvcc";
import { type ReadOptions, readBackupFile } from "./backup-file.ts";

/**
 * Verifies the file, and returns a function that reads it again for the keys below a prefix, in the order of
 * their revisions. Rejects with BACKUP_DAMAGED.
 */
export async function openSnapshotKeys(
  path: string,
  options: ReadOptions,
): Promise<(prefix: string) => AsyncGenerator<readonly KeyValue[]>> {
  const newest = new Map<string, number>();
  for await (const records of revisionsIn(path, options)) {
    for (const { isTombstone, kv } of records) {
      if (isTombstone) newest.delete(textOf(kv.key));
      else newest.set(textOf(kv.key), kv.modRevision);
    }
  }
  return async function* (prefix) {
    const start = textOf(Buffer.from(prefix));
    for await (const records of revisionsIn(path, { skipHashCheck: true })) {
      yield records.flatMap(({ isTombstone, kv }) => {
        const key = textOf(kv.key);
        return !isTombstone && key.startsWith(start) && newest.get(key) === kv.modRevision ? [kv] : [];
      });
    }
  };
}

async function* revisionsIn(path: string, options: ReadOptions) {
  for await (const page of readBackupFile(path, options)) {
    yield page.filter(([key]) => isRevisionRecord(key)).map((record) => readRevision(record));
  }
}
