/**
 * Loops over the objects of a list share the API's thread with requests: decoding 10,000 pods takes seconds.
 * All such loops together get one time slice in each turn of the event loop, and take turns in it.
 */

/** Bound: a write needs several turns. A busy server has long turns, of which the loops get a quarter. */
const SLICE = { msMin: 8, msMax: 32, ofOtherWork: 1 / 3 } as const;

const waiting: (() => void)[] = [];
/** When this turn's slice ends; undefined if nobody has used it. */
let endsAt: number | undefined;

/** Undefined while this turn's time slice lasts; else resolves in a later turn. */
export function afterTimeSlice(): Promise<void> | undefined {
  if (endsAt === undefined) void beginSlice(SLICE.msMin);
  else if (performance.now() >= endsAt) return new Promise((go) => waiting.push(go));
  return undefined;
}

async function beginSlice(ms: number): Promise<void> {
  const end = performance.now() + ms;
  endsAt = end;
  setImmediate(() => {
    endsAt = undefined;
    const share = (performance.now() - end) * SLICE.ofOtherWork;
    if (waiting.length > 0) void beginSlice(Math.min(SLICE.msMax, Math.max(SLICE.msMin, share)));
  });
  // One at a time: each begins its work before the clock is read again.
  while (waiting.length > 0 && performance.now() < end) await waiting.shift()!();
}

/** The items, for a loop that lets requests run in between. Anything may change meanwhile. */
export async function* timeSliced<Item>(items: Iterable<Item>): AsyncGenerator<Item> {
  for (const item of items) {
    const pause = afterTimeSlice();
    if (pause) await pause;
    yield item;
  }
}
