/** Compacts a whole LevelDB in slices: closing the database waits for a running one. */

/** LevelDB's methods beyond the abstract-level interface. */
export interface Compactable {
  compactRange(start: Buffer, end: Buffer): Promise<void>;
  approximateSize(start: Buffer, end: Buffer): Promise<number>;
}

/** Slices are cut between keys, read as numbers of this many bytes; all stored keys are below the last. */
const KEY_BYTES = 13;
const LAST = 256n ** BigInt(KEY_BYTES) - 1n;

function keyOf(position: bigint): Buffer {
  return Buffer.from(position.toString(16).padStart(2 * KEY_BYTES, "0"), "hex");
}

/** Drops all deleted records from the tables. Rejects once the database is closed. */
export async function compactInSlices(database: Compactable, sliceBytes: number): Promise<void> {
  // This only writes out what is in memory, so that those deletions meet the tables below.
  await database.compactRange(keyOf(LAST), keyOf(LAST));
  for (let start = 0n; start < LAST; ) {
    const end = await sliceEnd(database, start, sliceBytes);
    await database.compactRange(keyOf(start), keyOf(end));
    start = end;
  }
}

/** The first position at which the tables from `start` on hold `bytes`, or the last one. */
async function sliceEnd(database: Compactable, start: bigint, bytes: number): Promise<bigint> {
  let [low, high] = [start, LAST];
  for (let end = high; high - low > 1n; end = (low + high) / 2n) {
    if ((await database.approximateSize(keyOf(start), keyOf(end))) >= bytes) high = end;
    else low = end;
  }
  return high;
}
