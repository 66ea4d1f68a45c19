/**
 * Hand-written code beside the library that could replace it: the figures of the ADRs. Each is the
 * CPU time of the process, garbage collection included, in the best of several rounds.
 */
import type { Experiment, Finding, Lab } from "./experiment.ts";

async function cpuMicroseconds(times: number, work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  for (let time = 0; time < times; time++) {
    const result = work();
    if (result instanceof Promise) await result;
  }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / times;
}

async function runLibraries({ size }: Lab): Promise<Finding[]> {
  const { jobs } = await import("./library-jobs.ts");
  const least = jobs.map(() => Number.POSITIVE_INFINITY);
  for (let round = 0; round < (size === "smoke" ? 1 : 7); round++) {
    for (const [at, [, times, work]] of jobs.entries()) {
      least[at] = Math.min(least[at]!, await cpuMicroseconds(size === "smoke" ? 2 : times, work));
    }
  }
  return jobs.map(([name], at) => ({
    experiment: "libraries",
    side: "quorate",
    name,
    value: least[at]!,
    unit: "µs",
  }));
}

/** Protobuf, JSON, spans, regular expressions and routing. */
export const libraries: Experiment = {
  name: "libraries",
  title: "hand-written code beside libraries, CPU time",
  run: runLibraries,
};
