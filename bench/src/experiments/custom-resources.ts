/**
 * What custom resources cost: requests to them beside the same ones to ConfigMaps of as many bytes, and
 * hundreds of definitions that nobody uses, in time and memory.
 */
import { type Measurement, measure } from "../measure.ts";
import { usageOf } from "../process-tree.ts";
import { median } from "../statistics.ts";
import type { Target } from "../target.ts";
import { warmUpCount } from "../workload.ts";
import { COMPARED_VERBS } from "../workloads/custom.ts";
import { getWorkload } from "../workloads/index.ts";
import { type Experiment, type Finding, type Lab, settled } from "./experiment.ts";

const COST_RATIO_MAX = 1.3;
const TRACKING_RATIO_MAX = 1.1;
const DEFINE_SECONDS_MAX = 20;
const OPERATIONS = { smoke: 40, full: 3_000 };
const OBJECTS = { smoke: 20, full: 500 };
const DEFINITIONS = { smoke: 10, full: 500 };
const COMPARISONS = { smoke: 1, full: 5 };
/** A list is as much work as hundreds of gets. */
const OPERATIONS_A_LIST = 20;

async function run(lab: Lab): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const side of lab.starter.sidesOf("api")) {
    const say = (name: string, value: number, unit: string, most?: number) =>
      findings.push({
        experiment: "custom-resources",
        side,
        name,
        value,
        unit,
        ...(most !== undefined && { most }),
      });
    const target = await lab.starter.start({ side, surface: "api", members: 1 });
    try {
      await settled(lab.size);
      const empty = usageOf(target.pids).residentBytes;
      const count = DEFINITIONS[lab.size];
      const made = await runOnce(lab, target, "definitions", count, 0);
      await settled(lab.size);
      const all = count + warmUpCount(count);
      say(`${all} definitions until the last is served`, made.seconds, "s", DEFINE_SECONDS_MAX);
      const grown = usageOf(target.pids).residentBytes - empty;
      say("memory an idle definition of 30 KiB as it is written, garbage and all", grown / all / 1024, "KiB");
      if (side === "reference") continue;
      for (const verb of COMPARED_VERBS) {
        const ratio = await compare(lab, target, verb, ["custom", "config"]);
        say(`${verb}: a custom resource over a ConfigMap, server CPU`, ratio, "x", COST_RATIO_MAX);
      }
      const tracking = await compare(lab, target, "update", ["config", "untracked"]);
      say("update: a ConfigMap with managed fields over one without", tracking, "x", TRACKING_RATIO_MAX);
    } finally {
      await target.stop();
    }
  }
  return findings;
}

/** Managed fields name every field, so a list of custom resources has more bytes: it is judged by them. */
function costOf(seen: Measurement, verb: string): number {
  const { serverCpuMsPerOperation, receivedBytesPerOperation } = seen;
  return verb === "list" ? serverCpuMsPerOperation / receivedBytesPerOperation : serverCpuMsPerOperation;
}

/** Gives each run a namespace of its own. */
let runs = 0;

/** The median ratio of the server's CPU time; both sides of a pair run one after the other. */
async function compare(lab: Lab, target: Target, verb: string, [one, other]: string[]): Promise<number> {
  const operations = Math.ceil(OPERATIONS[lab.size] * lab.options.share);
  const count = verb === "list" ? Math.ceil(operations / OPERATIONS_A_LIST) : operations;
  const ratios: number[] = [];
  for (let round = 1; round <= COMPARISONS[lab.size]; round++) {
    const dearer = await runOnce(lab, target, `${verb}-${one}`, count, ++runs);
    const cheaper = await runOnce(lab, target, `${verb}-${other}`, count, ++runs);
    ratios.push(costOf(dearer, verb) / costOf(cheaper, verb));
  }
  return median(ratios);
}

function runOnce(
  lab: Lab,
  target: Target,
  name: string,
  operations: number,
  round: number,
): Promise<Measurement> {
  lab.note(`${name}, ${operations} operations`);
  const parameters = { operations, objects: OBJECTS[lab.size] };
  return measure(target, getWorkload(name), { ...lab.options, round, parameters });
}

/** Custom resources beside built-in ones. */
export const customResources: Experiment = {
  name: "custom-resources",
  title: "what custom resources cost",
  run,
};
