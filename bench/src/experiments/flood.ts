/**
 * Whether a cluster goes on while one client floods the server with large lists, or with writes: leases of
 * nodes, and small requests of others, alone and beside each flood. And what APF costs a request.
 */
import { CATCH_ALL_LEVEL, FlowControl, ONE_SEAT } from "@quorate/flow";
import { jobOf, type MeasureOptions, runOn } from "../measure.ts";
import { MemorySampler } from "../memory-sampler.ts";
import { usageOf } from "../process-tree.ts";
import { percentilesOf } from "../statistics.ts";
import type { Target } from "../target.ts";
import { getWorkload } from "../workloads/index.ts";
import { type Experiment, type Finding, type Lab, settled } from "./experiment.ts";

const SCALE = {
  smoke: { nodes: 5, lists: 20, writes: 20, objects: 200, seconds: 2 },
  full: { nodes: 100, lists: 500, writes: 400, objects: 5_000, seconds: 20 },
};
const ORDINARY = ["lease renewals", "small requests"];
const RATIO_MAX = 2;
/** A lease that is not renewed for so long is lost. */
const LEASE_MS = 40_000;
const COST_MICROSECONDS_MAX = 3;
const REFUSAL_MICROSECONDS_MAX = 20;
const GROWTH_MB_MAX = 1_024;

type Say = (name: string, value: number, unit: string, most?: number) => void;

async function flooded(lab: Lab, target: Target, say: Say): Promise<void> {
  const parameters = SCALE[lab.size];
  const job = (name: string) => {
    const options: MeasureOptions = { ...lab.options, round: 1, namespace: `flood-${name}`, parameters };
    return jobOf(target, getWorkload(name), options);
  };
  const ordinary = [job("heartbeats"), job("small-requests")];
  const flood = job("one-clients-flood");
  const writeFlood = job("write-flood");
  for (const one of [...ordinary, flood, writeFlood])
    await runOn(target, lab.options.pool, [{ ...one, phase: "prepare" }]);
  await settled(lab.size);
  lab.note("a cluster at work");
  const quiet = await runOn(target, lab.options.pool, ordinary);
  const before = usageOf(target.pids).residentBytes;
  const sampler = new MemorySampler(target.pids);
  lab.note(`${parameters.lists} lists of ${parameters.objects} objects at a time beside it`);
  const beside = await runOn(target, lab.options.pool, [...ordinary, flood]);
  sampler.stop();
  for (const [i, name] of ORDINARY.entries()) {
    const [alone, with_] = [quiet[i]!, beside[i]!];
    const p99 = percentilesOf(with_.latencies).p99;
    say(`${name}: p99 alone`, percentilesOf(alone.latencies).p99, "ms");
    say(`${name}: p99 beside the flood`, p99, "ms");
    say(`${name}: p99 beside the flood over alone`, p99 / percentilesOf(alone.latencies).p99, "x", RATIO_MAX);
    say(`${name}: refused or broken`, errorsOf(with_.errors), "requests", 0);
  }
  say("longest time without a renewal", beside[0]!.facts["longestGapMs"] ?? 0, "ms", LEASE_MS);
  const lists = beside[2]!;
  say("lists answered", lists.latencies.length / parameters.seconds, "/s");
  say("lists refused with a 429", lists.errors["429"] ?? 0, "lists");
  say("lists broken", errorsOf(lists.errors) - (lists.errors["429"] ?? 0), "lists");
  say("growth of the memory", (sampler.peakBytes - before) / 1e6, "MB", GROWTH_MB_MAX);
  lab.note(`${parameters.writes} creates at a time beside it`);
  const besideWrites = await runOn(target, lab.options.pool, [...ordinary, writeFlood]);
  for (const [i, name] of ORDINARY.entries()) {
    const { latencies, errors } = besideWrites[i]!;
    say(`${name}: p99 beside the write flood`, percentilesOf(latencies).p99, "ms");
    say(`${name}: refused or broken beside the write flood`, errorsOf(errors), "requests", 0);
  }
  const writes = besideWrites[2]!;
  say("creates served", writes.latencies.length / parameters.seconds, "/s");
  say("creates refused or broken", errorsOf(writes.errors), "creates");
}

function errorsOf(errors: Readonly<Record<string, number>>): number {
  return Object.values(errors).reduce((sum, count) => sum + count, 0);
}

/**
 * Microseconds of CPU for the way of one request through flow control: one that finds a seat, or one of many
 * at a level that has none, which is refused.
 */
function costOfOne(times: number, isRefused: boolean): number {
  const control = new FlowControl({
    clock: { now: () => performance.now(), wallMs: () => Date.now(), setTimer: () => ({ cancel: () => {} }) },
    seats: 600,
  });
  if (isRefused)
    control.configure({ schemas: [], levels: [{ ...CATCH_ALL_LEVEL, borrowingPercentMax: 0, shares: 0 }] });
  const user = { name: "jane", groups: ["developers", "system:authenticated"] };
  const wanted = {
    verb: "get",
    group: "",
    resource: "pods",
    subresource: "",
    namespace: "default",
    path: "",
  };
  const arrival = { user, namespace: "default", work: ONE_SEAT, waitMsMax: 1_000, subject: undefined };
  const before = process.cpuUsage();
  for (let i = 0; i < times; i++) {
    const flow = control.classify(user, { ...wanted, isResource: true });
    const request = control.enter(flow, arrival);
    if ((request.state === "refused") !== isRefused) throw new Error(`the request is ${request.state}`);
    control.leave(flow, request);
  }
  const { user: own, system } = process.cpuUsage(before);
  return (own + system) / times;
}

async function run(lab: Lab): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const side of lab.starter.sidesOf("api")) {
    const say: Say = (name, value, unit, most) =>
      findings.push({ experiment: "flood", side, name, value, unit, ...(most !== undefined && { most }) });
    if (side === "quorate") {
      const times = lab.size === "smoke" ? 1_000 : 1_000_000;
      say(
        "flow control of a request that finds a seat",
        costOfOne(times, false),
        "us",
        COST_MICROSECONDS_MAX,
      );
      say(
        "flow control of a request that is refused",
        costOfOne(times, true),
        "us",
        REFUSAL_MICROSECONDS_MAX,
      );
    }
    const target = await lab.starter.start({ side, surface: "api", members: 1 });
    try {
      await flooded(lab, target, say);
    } finally {
      await target.stop();
    }
  }
  return findings;
}

/** One client's lists or writes beside a cluster at work, one member. */
export const flood: Experiment = {
  name: "flood",
  title: "a cluster goes on while one client floods its server",
  run,
};
