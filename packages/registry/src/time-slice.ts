/**
 * Loops over the objects of a list share the API's thread with requests: decoding 10,000 pods takes seconds.
 * All such loops together get one time slice in each turn of the event loop.
 */

/** Bound: a write needs several turns, and must not wait long for all of them. */
const SLICE_MS = 8;

let slice: { readonly endsAt: number; readonly nextTurn: Promise<void> } | undefined;

/** Undefined while this turn's time slice lasts; else resolves in the next turn. */
export function afterTimeSlice(): Promise<void> | undefined {
  if (slice !== undefined) return performance.now() < slice.endsAt ? undefined : slice.nextTurn;
  const { promise: nextTurn, resolve } = Promise.withResolvers<void>();
  slice = { endsAt: performance.now() + SLICE_MS, nextTurn };
  setImmediate(() => {
    slice = undefined;
    resolve();
  });
  return undefined;
}

/** The items, for a loop that lets requests run in between. Anything may change meanwhile. */
export async function* timeSliced<Item>(items: Iterable<Item>): AsyncGenerator<Item> {
  for (const item of items) {
    const pause = afterTimeSlice();
    if (pause) await pause;
    yield item;
  }
}
