/**
 * V8's settings for a process that is a server and nothing else; never applied to a program that embeds one.
 * They are set once the server is ready, since code that was compiled under other settings is not reused.
 */
import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";

/** The V8 that they were measured on; others may not know them. */
const V8_MAJOR = "13.";
const FLAGS = [
  // Little survives a request: helpers take longer to wake than to do it.
  "--no-parallel-scavenge",
  // Left alone, V8 collects a small heap twice a second under load, and lets a large one grow fourfold.
  "--heap-growing-percent=60",
  // The way of a request is long and has no hot spot: compiling it well pays only after many thousands.
  "--invocation-count-for-turbofan=20000",
  "--max-maglev-inlined-bytecode-size-cumulative=200",
];
/** Of both halves together. V8 would go on to 128 MB, and save no time by it. */
const YOUNG_BYTES_MAX = 16 << 20;

/** Leaves a process alone that was started with a size for its young generation. */
export function tuneEngine(): void {
  if (!process.versions.v8.startsWith(V8_MAJOR)) return;
  if (/semi.space/.test(`${process.execArgv} ${process.env["NODE_OPTIONS"]}`)) return;
  for (const flag of FLAGS) setFlagsFromString(flag);
  boundYoungGeneration();
}

/** Its largest size is fixed before any code runs; the factor by which it grows is not. */
function boundYoungGeneration(): void {
  let factor = 2;
  const look = (): void => {
    const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    const wanted = (young?.space_size ?? 0) > YOUNG_BYTES_MAX * 0.75 ? 1 : 2;
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  };
  look();
  new PerformanceObserver(look).observe({ entryTypes: ["gc"] });
}
