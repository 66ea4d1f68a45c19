/**
 * Rewrites a state that was written while readers pinned older versions of it (see level-store.ts), as early
 * 0.1.0 did. Such a state may hide older versions of deleted records, which a later LevelDB compaction would
 * resurrect. Read from end to end it shows the newest version of each key, so a copy has nothing hidden.
 *
 * Some may already be resurrected. For that a table must have ended with the deletion, and the manifest of
 * the process that wrote the state still names such keys: they are left out. Only revision records are
 * considered, which are written once and never again after their deletion; see packages/mvcc/src/record.ts.
 */
import type { StoreWrite } from "@quorate/mvcc";
import { deletedAtTableEnds, readManifest } from "../level-manifest.ts";
import type { LevelStore } from "../level-store.ts";
import { keyText } from "../store-walk.ts";

const REVISION_TAG = "r".charCodeAt(0);
/** Its value loses the digest after the index and the term, which may count records that are left out. */
const APPLIED_KEY = Buffer.from("mapplied");
const POINT_BYTES = 16;

/** What a rewrite has found. */
export interface LevelRewrite {
  readonly records: number;
  /** Keys and values of resurrected records that were dropped again. */
  readonly dropped: readonly (readonly [Buffer, Buffer])[];
}

/**
 * The keys, in hex, of records that the manifest shows as deleted. Call it before the store in `folder` is
 * opened, which begins a new manifest.
 */
export async function deletedRecordsOf(folder: string): Promise<readonly string[]> {
  const keys = deletedAtTableEnds(await readManifest(folder));
  return [...new Set(keys.filter((key) => key[0] === REVISION_TAG).map((key) => key.toString("hex")))];
}

/**
 * Leaves in `store` what a rewrite would; resolves with how many of the `deleted` records had been
 * resurrected.
 */
export async function dropRecords(store: LevelStore, deleted: readonly string[]): Promise<number> {
  const back = [...new Set(deleted)]
    .map((hex) => Buffer.from(hex, "hex"))
    .filter((key) => store.getSync(key));
  const point = store.getSync(APPLIED_KEY)?.subarray(0, POINT_BYTES);
  const writes = back.map((key): StoreWrite => ({ type: "del", key }));
  if (back.length > 0 && point) writes.push({ type: "put", key: APPLIED_KEY, value: point });
  await store.write(writes);
  return back.length;
}

/** Copies all but the `deleted` into an empty store, which is not synced yet. */
export async function rewriteLevel(
  from: LevelStore,
  into: LevelStore,
  deleted: readonly string[],
): Promise<LevelRewrite> {
  const unwanted = new Set(deleted.map((hex) => keyText(Buffer.from(hex, "hex"))));
  let records = 0;
  const dropped: [Buffer, Buffer][] = [];
  for await (const page of from.pages({}, undefined, { transient: true })) {
    const writes: StoreWrite[] = [];
    for (const [key, value] of page) {
      if (unwanted.has(keyText(key))) dropped.push([Buffer.from(key), Buffer.from(value)]);
      else
        writes.push({
          type: "put",
          key,
          value: APPLIED_KEY.equals(key) ? value.subarray(0, POINT_BYTES) : value,
        });
    }
    await into.write(writes);
    records += writes.length;
  }
  return { records, dropped };
}
