/**
 * Profiles of this thread, from V8's samplers. The inspector session is in-process: it opens no port. Nothing
 * is sampled between two profiles.
 */
import type { HeapProfiler, Runtime } from "node:inspector";
import { Session } from "node:inspector/promises";
import { setTimeout as delay } from "node:timers/promises";
import { getHeapSpaceStatistics } from "node:v8";
import type { Frame, Profile } from "./encode-pprof.ts";

/** Go's rate of 100 samples a second. */
const CPU_INTERVAL_US = 10_000;
const NS_PER_US = 1_000;

/** How long to sample; `signal` ends it early. */
export interface SamplingTime {
  readonly seconds: number;
  readonly signal: AbortSignal;
}

function frameOf({ functionName, url, lineNumber }: Runtime.CallFrame): Frame {
  return { name: functionName || "(anonymous)", file: url.replace(/^file:\/\//, ""), line: lineNumber + 1 };
}

async function sample(
  { seconds, signal }: SamplingTime,
  start: (session: Session) => Promise<unknown>,
  stop: (session: Session) => Promise<Pick<Profile, "types" | "samples">>,
): Promise<Profile> {
  const session = new Session();
  session.connect();
  try {
    await start(session);
    const startedAtMs = Date.now();
    await delay(seconds * 1000, undefined, { signal }).catch(() => undefined);
    const durationMs = Date.now() - startedAtMs;
    return { ...(await stop(session)), startedAtMs, durationMs };
  } finally {
    session.disconnect();
  }
}

/** Where the thread spends its time; the time in which it waits for events is left out. */
export function cpuProfile(time: SamplingTime): Promise<Profile> {
  const start = async (session: Session) => {
    await session.post("Profiler.enable");
    await session.post("Profiler.setSamplingInterval", { interval: CPU_INTERVAL_US });
    await session.post("Profiler.start");
  };
  return sample(time, start, async (session) => {
    const { nodes } = (await session.post("Profiler.stop")).profile;
    const stacks = new Map<number, readonly Frame[]>();
    const byId = new Map(nodes.map((node) => [node.id, node]));
    // V8 lists a node before its children; the first is the root, which is no function.
    for (const { id, children = [] } of nodes) {
      const callers = stacks.get(id) ?? [];
      for (const child of children) stacks.set(child, [frameOf(byId.get(child)!.callFrame), ...callers]);
    }
    const samples = nodes.flatMap(({ id, hitCount = 0, callFrame }) => {
      if (hitCount === 0 || callFrame.functionName === "(idle)") return [];
      return [{ stack: stacks.get(id) ?? [], values: [hitCount, hitCount * CPU_INTERVAL_US * NS_PER_US] }];
    });
    return {
      types: [
        ["samples", "count"],
        ["cpu", "nanoseconds"],
      ],
      samples,
    };
  });
}

/** What is allocated during that time, by stack: all of it, or only what has not been collected yet. */
export function allocationProfile(time: SamplingTime, type: "alloc_space" | "inuse_space"): Promise<Profile> {
  const isAll = type === "alloc_space";
  const options = { includeObjectsCollectedByMajorGC: isAll, includeObjectsCollectedByMinorGC: isAll };
  const start = (session: Session) => session.post("HeapProfiler.startSampling", options as object);
  return sample(time, start, async (session) => {
    const samples: Profile["samples"][number][] = [];
    const walk = (node: HeapProfiler.SamplingHeapProfileNode, callers: readonly Frame[]): void => {
      const stack = [frameOf(node.callFrame), ...callers];
      if (node.selfSize > 0) samples.push({ stack, values: [node.selfSize] });
      for (const child of node.children) walk(child, stack);
    };
    for (const node of (await session.post("HeapProfiler.stopSampling")).profile.head.children)
      walk(node, []);
    return { types: [[type, "bytes"]], samples };
  });
}

/** The memory in use now. V8 keeps no stacks of past allocations, so it is split by heap space instead. */
export function heapProfile(): Profile {
  const parts = [
    ...getHeapSpaceStatistics().map((space) => [space.space_name, space.space_used_size] as const),
    ["external (buffers)", process.memoryUsage().external] as const,
  ];
  const samples = parts.map(([name, bytes]) => ({ stack: [{ name, file: "", line: 0 }], values: [bytes] }));
  return { types: [["inuse_space", "bytes"]], samples, startedAtMs: Date.now(), durationMs: 0 };
}
