/**
 * Chooses V8's growth factors from the state of the main thread's heap. The sizes of the generations are
 * fixed before any code runs; these factors are not. They apply to all threads, and each thread reads them at
 * the end of a full collection.
 */

/** What the choice depends on. Sizes are in bytes. */
export interface HeapState {
  readonly server: "api" | "store";
  readonly youngSpace: number;
  readonly oldSpace: number;
  readonly used: number;
  readonly buffers: number;
  readonly limit: number;
  /** A full collection of the main thread is under way. */
  readonly isMarking: boolean;
  /** The growth in percent that was in force at the end of the main thread's last full collection. */
  readonly lastPercent: number;
}

/**
 * Without this flag V8 collects the whole heap, however large, after every 64 MB of new buffers: forty times
 * while 150,000 pods load. With it the growth factor applies to heap and buffers together.
 */
export const COUNTS_BUFFERS = "external-memory-accounted-in-global-limit";
/** From these sizes on, that matters. */
export const LARGE = { buffers: 96 << 20, heap: 192 << 20 } as const;

/** Both semi-spaces together. V8 would grow them to 128 MB without saving time. */
const YOUNG_BYTES_MAX = 16 << 20;
/** A scavenge also visits each page of the old generation, so a large heap needs fewer of them. */
const LARGE_YOUNG_BYTES_MAX = 64 << 20;
/** Left alone, V8 lets a large heap grow fourfold between collections. */
const OLD_GROWTH_PERCENT = 60;
/** Bound: at 5,000 nodes 60 % are 550 MB of garbage. With this, a collection is due every 40 s there. */
const GARBAGE = { bytesMax: 208 << 20, percentMin: 20 } as const;
/** What V8 chooses by itself while much is allocated, as when caches load. */
export const V8_GROWTH_PERCENT_MAX = 300;
/** Marking a heap of this size takes several turns of the event loop. */
const LONG_MARKING_BYTES = 96 << 20;
/** A store's data is off-heap, and its heap is so small that V8 would collect it twice a second. */
const STORE = { growthPercent: 160, heapBytesMax: 80 << 20 } as const;
/** Beside caches of this size, 20 MB more for the store's thread halve its collections. */
const BESIDE_CACHES = { growthPercent: 320, bytesMin: 128 << 20 } as const;

/** Safety: V8 limits heap and buffers together to twice the heap's limit, and collects nonstop near it. */
export function canCountBuffers({ used, buffers, limit }: Pick<HeapState, "used" | "buffers" | "limit">) {
  return used + buffers < limit;
}

/**
 * Whether the heap is mostly watches, as with thousands of nodes: each pod write would pay for marking them.
 * Where the buffers are larger, counting them would leave the heap less room to grow.
 */
export function countsBuffers(state: HeapState): boolean {
  const { server, used, buffers } = state;
  return server === "api" && used >= LARGE.heap && used >= buffers && canCountBuffers(state);
}

/** The flags for `v8.setFlagsFromString`. */
export function heapFlags(state: HeapState): string {
  const youngMax = countsBuffers(state) ? LARGE_YOUNG_BYTES_MAX : YOUNG_BYTES_MAX;
  const factor = state.youngSpace > youngMax * 0.75 ? 1 : 2;
  const counting = `--${countsBuffers(state) ? "" : "no-"}${COUNTS_BUFFERS}`;
  return `--semi-space-growth-factor=${factor} --heap-growing-percent=${growthPercent(state)} ${counting}`;
}

/** By how much the old generation may grow between two full collections. */
export function growthPercent(state: HeapState): number {
  // Safety: V8 computes its limit again when marking starts. With a smaller factor than last time it would
  // find the heap far beyond the limit, and mark all of it in one pause.
  const mayFall = state.isMarking || state.used < LONG_MARKING_BYTES;
  return Math.max(wantedPercent(state), mayFall ? 0 : state.lastPercent);
}

function wantedPercent(state: HeapState): number {
  const { used, buffers } = state;
  if (state.server === "store")
    return state.oldSpace <= STORE.heapBytesMax ? STORE.growthPercent : OLD_GROWTH_PERCENT;
  // The store's thread has a ballast then.
  if (countsBuffers(state)) {
    const garbage = Math.min((OLD_GROWTH_PERCENT * used) / 100, GARBAGE.bytesMax);
    return Math.max(GARBAGE.percentMin, 5 * Math.ceil((100 * garbage) / (used + buffers) / 5));
  }
  // The API server's factor is set while its heap is being marked, and the store thread's at other times.
  if (state.isMarking) return OLD_GROWTH_PERCENT;
  // Bound: a collection without marking steps takes this factor for the main heap too.
  const isModerate = used + buffers >= BESIDE_CACHES.bytesMin && used < LARGE.heap;
  return (isModerate ? BESIDE_CACHES : STORE).growthPercent;
}
