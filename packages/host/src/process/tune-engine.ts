/**
 * V8's settings for a process that is a server and nothing else; never applied to a program that embeds one.
 * They are set once the server is ready, since code that was compiled under other settings is not reused.
 */
import { constants, type NodeGCPerformanceDetail, PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics, type HeapInfo, setFlagsFromString } from "node:v8";
import { markInBackground } from "./mark-in-background.ts";

/** The V8 that they were measured on; others may not know them. */
const V8_MAJOR = "13.";
const FLAGS = [
  // Little survives a request: waking helper threads takes longer than the scavenge itself.
  "--no-parallel-scavenge",
  // The request path is long and has no hot spot: optimizing it pays only after many thousands of requests.
  "--invocation-count-for-turbofan=40000",
  "--max-maglev-inlined-bytecode-size-cumulative=200",
  "--max-inlined-bytecode-size-cumulative=150",
  "--no-turbo-loop-peeling",
  "--no-turboshaft-loop-unrolling",
];
/** An arbiter trades speed for memory: its heap stays small, and no optimizing compiler runs. */
const ARBITER_FLAGS = "--semi-space-growth-factor=1 --heap-growing-percent=30 --no-turbofan --no-maglev";
/** Both semi-spaces together. V8 would grow them to 128 MB without saving time. */
const YOUNG_BYTES_MAX = 16 << 20;
/** Left alone, V8 lets a large heap grow fourfold between collections. */
const OLD_GROWTH_PERCENT = 60;
/** A store's data is off-heap, and its heap is so small that V8 would collect it twice a second. */
const SMALL_STORE = { growthPercent: 160, bytesMax: 80 << 20 };

/**
 * Without this flag V8 collects the whole heap, however large, after every 64 MB of new buffers: forty times
 * while 150,000 pods load. With it the growth factor applies to heap and buffers together.
 */
const COUNTS_BUFFERS = "external-memory-accounted-in-global-limit";
/** From this size of the buffers on, or twice that of the heap, that matters. */
const LARGE_BYTES = 96 << 20;

type Server = "api" | "store" | "arbiter";

let endLoading: (() => void) | undefined;

/** From the start until `tuneEngine`. It changes nothing unless the caches turn out to be large. */
export function tuneEngineForLoading(): void {
  if (!process.versions.v8.startsWith(V8_MAJOR)) return;
  let isSet = false;
  const observer = new PerformanceObserver(() => {
    const heap = getHeapStatistics();
    const isWanted = heap.external_memory >= LARGE_BYTES && canCountBuffers(heap);
    // All that loads survives, which would make V8 grow the young generation to its limit.
    const flags = `--${isWanted ? "" : "no-"}${COUNTS_BUFFERS} --semi-space-growth-factor=1`;
    if (isWanted !== isSet) setFlagsFromString(flags);
    isSet = isWanted;
  });
  observer.observe({ entryTypes: ["gc"] });
  endLoading = () => {
    observer.disconnect();
    if (isSet) setFlagsFromString(`--no-${COUNTS_BUFFERS}`);
  };
}

/** Safety: V8 limits heap and buffers together to twice the heap's limit, and collects nonstop near it. */
function canCountBuffers({ used_heap_size, external_memory, heap_size_limit }: HeapInfo): boolean {
  return used_heap_size + external_memory < heap_size_limit;
}

/**
 * The flags for a heap that is mostly watches, as with thousands of nodes: each pod write would pay for
 * marking them. Undefined where the buffers are larger: counting them would leave the heap less room to grow.
 */
function largeHeapFlags(): string | undefined {
  const heap = getHeapStatistics();
  const share = heap.used_heap_size / (heap.used_heap_size + heap.external_memory);
  if (heap.used_heap_size < 2 * LARGE_BYTES || share < 0.5 || !canCountBuffers(heap)) return undefined;
  return `--heap-growing-percent=${5 * Math.ceil((OLD_GROWTH_PERCENT * share) / 5)} --${COUNTS_BUFFERS}`;
}

/** Leaves a process alone that was started with a size for its young generation. */
export function tuneEngine(server: Server): void {
  endLoading?.();
  if (!process.versions.v8.startsWith(V8_MAJOR)) return;
  if (/semi.space/.test(`${process.execArgv} ${process.env["NODE_OPTIONS"]}`)) return;
  if (server === "arbiter") {
    setFlagsFromString(ARBITER_FLAGS);
    return;
  }
  for (const flag of FLAGS) setFlagsFromString(flag);
  steerHeap(server);
}

/** The sizes of the generations are fixed before any code runs; the factors by which they grow are not. */
function steerHeap(server: Server): void {
  let inForce = "";
  // A factor applies to all threads, and each reads it at the end of a full collection. So the API server's
  // is set while its own heap is being marked, and that of the store's thread at other times.
  let isMarking = false;
  let isInBackground = false;
  const look = (): void => {
    const spaces = getHeapSpaceStatistics();
    const sizeOf = (name: string) => spaces.find(({ space_name }) => space_name === name)?.space_size ?? 0;
    const factor = sizeOf("new_space") > YOUNG_BYTES_MAX * 0.75 ? 1 : 2;
    const isForStore = server === "store" ? sizeOf("old_space") <= SMALL_STORE.bytesMax : !isMarking;
    const percent = isForStore ? SMALL_STORE.growthPercent : OLD_GROWTH_PERCENT;
    const usual = `--heap-growing-percent=${percent} --no-${COUNTS_BUFFERS}`;
    if (server === "api" && !isInBackground && sizeOf("old_space") >= 2 * LARGE_BYTES) {
      isInBackground = true;
      markInBackground();
    }
    const old = (server === "api" && largeHeapFlags()) || usual;
    const wanted = `--semi-space-growth-factor=${factor} ${old}`;
    if (wanted !== inForce) setFlagsFromString(wanted);
    inForce = wanted;
  };
  look();
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { kind } = (entry as unknown as { detail: NodeGCPerformanceDetail }).detail;
      if (kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL) isMarking = true;
      else if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) isMarking = false;
    }
    look();
  }).observe({ entryTypes: ["gc"] });
}
