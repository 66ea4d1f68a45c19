/**
 * V8's settings for a process that is a server and nothing else; never applied to a program that embeds one.
 * They are set once the server is ready, since code that was compiled under other settings is not reused.
 */
import { constants, type NodeGCPerformanceDetail, PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import { requestBallast } from "./heap-ballast.ts";
import {
  COUNTS_BUFFERS,
  canCountBuffers,
  countsBuffers,
  growthPercent,
  type HeapState,
  heapFlags,
  LARGE,
  V8_GROWTH_PERCENT_MAX,
} from "./heap-flags.ts";
import { markInBackground } from "./mark-in-background.ts";

/** The V8 that they were measured on; others may not know them. */
const V8_MAJOR = "13.";
/** Little survives a request, and while caches load the cores are busy: helper threads only cost time. */
const SERIAL_SCAVENGE = "--no-parallel-scavenge";
const FLAGS = [
  SERIAL_SCAVENGE,
  // The request path is long and has no hot spot: optimizing it pays only after many thousands of requests.
  "--invocation-count-for-turbofan=40000",
  "--max-maglev-inlined-bytecode-size-cumulative=200",
  "--max-inlined-bytecode-size-cumulative=150",
  "--no-turbo-loop-peeling",
  "--no-turboshaft-loop-unrolling",
];
/** An arbiter trades speed for memory: its heap stays small, and no optimizing compiler runs. */
const ARBITER_FLAGS = "--semi-space-growth-factor=1 --heap-growing-percent=30 --no-turbofan --no-maglev";

type Server = "api" | "store" | "arbiter";

/** Returns whether the caches were large. */
let endLoading: (() => boolean) | undefined;

/** From the start until `tuneEngine`. It changes nothing unless the caches turn out to be large. */
export function tuneEngineForLoading(): void {
  if (!process.versions.v8.startsWith(V8_MAJOR)) return;
  let isSet = false;
  const observer = new PerformanceObserver(() => {
    const heap = heapSizes();
    const isWanted = heap.buffers >= LARGE.buffers && canCountBuffers(heap);
    // All that loads survives, which would make V8 grow the young generation to its limit.
    const flags = `--${isWanted ? "" : "no-"}${COUNTS_BUFFERS} --semi-space-growth-factor=1`;
    if (isWanted !== isSet) setFlagsFromString(`${flags} ${SERIAL_SCAVENGE}`);
    isSet = isWanted;
  });
  observer.observe({ entryTypes: ["gc"] });
  endLoading = () => {
    observer.disconnect();
    if (isSet) setFlagsFromString(`--no-${COUNTS_BUFFERS}`);
    return isSet;
  };
}

/** Leaves a process alone that was started with a size for its young generation. */
export function tuneEngine(server: Server): void {
  const afterLargeLoad = endLoading?.() ?? false;
  if (!process.versions.v8.startsWith(V8_MAJOR)) return;
  if (/semi.space/.test(`${process.execArgv} ${process.env["NODE_OPTIONS"]}`)) return;
  if (server === "arbiter") {
    setFlagsFromString(ARBITER_FLAGS);
    return;
  }
  for (const flag of FLAGS) setFlagsFromString(flag);
  steerHeap(server, afterLargeLoad);
}

function heapSizes(): Omit<HeapState, "server" | "isMarking" | "lastPercent"> {
  const spaces = getHeapSpaceStatistics();
  const sizeOf = (name: string) => spaces.find(({ space_name }) => space_name === name)?.space_size ?? 0;
  const { used_heap_size: used, external_memory: buffers, heap_size_limit: limit } = getHeapStatistics();
  return { youngSpace: sizeOf("new_space"), oldSpace: sizeOf("old_space"), used, buffers, limit };
}

/** Applies `heapFlags` now and after each collection. */
function steerHeap(server: HeapState["server"], afterLargeLoad: boolean): void {
  let lastPercent = afterLargeLoad ? V8_GROWTH_PERCENT_MAX : 0;
  let percent = lastPercent;
  let inForce = "";
  let isMarking = false;
  let isInBackground = false;
  const steer = (): void => {
    const state = { ...heapSizes(), server, isMarking, lastPercent };
    if (server === "api" && !isInBackground && state.oldSpace >= LARGE.heap) {
      isInBackground = true;
      markInBackground();
    }
    const wanted = heapFlags(state);
    if (wanted === inForce) return;
    inForce = wanted;
    percent = growthPercent(state);
    setFlagsFromString(wanted);
    if (isInBackground) requestBallast(countsBuffers(state));
  };
  steer();
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { kind } = (entry as unknown as { detail: NodeGCPerformanceDetail }).detail;
      if (kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL) isMarking = true;
      else if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) [isMarking, lastPercent] = [false, percent];
    }
    steer();
  }).observe({ entryTypes: ["gc"] });
}
