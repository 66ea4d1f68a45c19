/**
 * V8's settings for a process that is a server and nothing else; never applied to a program that embeds one.
 * They are set once the server is ready, since code that was compiled under other settings is not reused.
 */
import { constants, type NodeGCPerformanceDetail, PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";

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
 * Without this flag V8 collects the whole heap after every 64 MB of new buffers: forty times while 150,000
 * pods load. It does not stay set, since a serving member's garbage would then grow with its buffers.
 */
const LOADING = { flag: "external-memory-accounted-in-global-limit", fromBytes: 96 << 20 } as const;

type Server = "api" | "store" | "arbiter";

let endLoading: (() => void) | undefined;

/** From the start until `tuneEngine`. It changes nothing unless the caches turn out to be large. */
export function tuneEngineForLoading(): void {
  if (!process.versions.v8.startsWith(V8_MAJOR)) return;
  const observer = new PerformanceObserver(() => {
    if (getHeapStatistics().external_memory < LOADING.fromBytes) return;
    observer.disconnect();
    setFlagsFromString(`--${LOADING.flag}`);
    endLoading = () => setFlagsFromString(`--no-${LOADING.flag}`);
  });
  observer.observe({ entryTypes: ["gc"] });
  endLoading = () => observer.disconnect();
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
  const look = (): void => {
    const spaces = getHeapSpaceStatistics();
    const sizeOf = (name: string) => spaces.find(({ space_name }) => space_name === name)?.space_size ?? 0;
    const factor = sizeOf("new_space") > YOUNG_BYTES_MAX * 0.75 ? 1 : 2;
    const isSmallStore = (server === "store" || !isMarking) && sizeOf("old_space") <= SMALL_STORE.bytesMax;
    const percent = isSmallStore ? SMALL_STORE.growthPercent : OLD_GROWTH_PERCENT;
    const wanted = `--semi-space-growth-factor=${factor} --heap-growing-percent=${percent}`;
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
