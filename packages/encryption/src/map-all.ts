/** Maps a list whose items may have to be waited for, and waits only where one has to. */

/**
 * `join` gets the list itself where no item has changed. Throws or rejects with what the first item threw.
 */
export function mapAll<Item, Result>(
  items: readonly Item[],
  map: (item: Item) => Item | Promise<Item>,
  join: (items: readonly Item[]) => Result,
): Result | Promise<Result> {
  let mapped: (Item | Promise<Item>)[] | undefined;
  let waits = false;
  for (let i = 0; i < items.length; i++) {
    const item = items[i]!;
    const next = map(item);
    if (next === item) continue;
    mapped ??= items.slice();
    mapped[i] = next;
    waits ||= next instanceof Promise;
  }
  if (mapped === undefined) return join(items);
  return waits ? Promise.all(mapped).then(join) : join(mapped as Item[]);
}
