/** A controller's writes for many objects. */

/** Bound: requests at a time. */
const BATCH = 100;

/** The results in the order of the items. No further batch begins after a failure. */
export async function inBatches<Item, Result>(
  items: readonly Item[],
  write: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at += BATCH) {
    results.push(...(await Promise.all(items.slice(at, at + BATCH).map((item) => write(item)))));
  }
  return results;
}
