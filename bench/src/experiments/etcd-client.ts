/**
 * Three members of the store beside three of etcd, under etcd's own Go client. Every round starts fresh ones,
 * so that the first steps run cold code; the side that goes first changes from round to round.
 */
import { GoProgram } from "../client/go-program.ts";
import { usageOf } from "../process-tree.ts";
import { median } from "../statistics.ts";
import type { Side } from "../target.ts";
import type { Experiment, Finding, Lab } from "./experiment.ts";

const NAME = "etcd-client";
const SMOKE_SHARE = 0.01;
const CLIENTS = 64;

/** A work of bench/reference/etcd/client. */
interface Step {
  readonly work: string;
  readonly prefix?: string;
  readonly count: number;
  readonly clients?: number;
  /** Keys under the prefix, or leases. */
  readonly among?: number;
  /** The targets: so many times less CPU, so many times the throughput. */
  readonly leads?: readonly [cpu: number, throughput?: number];
}

const READ = { prefix: "/w/", among: 30_000 };
const WATCH = { count: 2_000, clients: 8, leads: [2, 2] } as const;

/** In their order. */
const STEPS: Readonly<Record<string, Step>> = {
  "put, the first 10,000": { work: "put", prefix: "/c/", count: 10_000, leads: [1, 1] },
  "create in a transaction, the first 10,000": {
    work: "create",
    prefix: "/t/",
    count: 10_000,
    leads: [1.5, 1.5],
  },
  put: { work: "put", prefix: READ.prefix, count: READ.among, leads: [2, 1.7] },
  "put, one client": { work: "put", prefix: "/o/", count: 2_000, clients: 1, leads: [1.2, 1.2] },
  "linearizable get": { ...READ, work: "get", count: 30_000, leads: [3, 2] },
  "serializable get": { ...READ, work: "serializable-get", count: 30_000, leads: [3, 2] },
  "range over 30,000 keys": { ...READ, work: "range", count: 15, clients: 1, leads: [2, 2] },
  "an event at 100 watchers, a stream each": { ...WATCH, work: "watch", prefix: "/e/" },
  "an event at 100 watchers of one stream": { ...WATCH, work: "watch-one-stream", prefix: "/s/" },
  "renewal among 50,000 leases": { work: "renew", count: 50_000, among: 50_000, leads: [3] },
};

/** Figures of one side in one round, by the name of their finding. */
type Figures = ReadonlyMap<
  string,
  { readonly value: number; readonly unit: string; readonly least?: number }
>;

async function measureSide(lab: Lab, side: Side): Promise<Figures> {
  const scaled = (count: number) =>
    Math.ceil(count * (lab.size === "smoke" ? SMOKE_SHARE : lab.options.share));
  const target = await lab.starter.start({ side, surface: "store", members: 3 });
  const client = new GoProgram<object, { readonly operations: number; readonly seconds: number }>(
    lab.starter.binaries![NAME],
    target,
    { endpoints: target.endpoints, ...target.credentials },
  );
  const figures = new Map();
  try {
    for (const [name, { work, prefix, count, clients = CLIENTS, among = 0, leads }] of Object.entries(
      STEPS,
    )) {
      lab.note(`${name} at ${side}`);
      await client.run({ work, prefix, clients, count: scaled(count), among: scaled(among) });
      // That has prepared it.
      const { operations, seconds, cpuMs } = await client.run({});
      figures.set(`${name}: CPU`, { value: cpuMs / operations, unit: "ms", least: leads?.[0] });
      figures.set(`${name}: throughput`, { value: operations / seconds, unit: "/s", least: leads?.[1] });
    }
    const value = usageOf(target.pids).residentBytes / target.members / 1e6;
    return figures.set("memory of a member after the load", { value, unit: "MB" });
  } finally {
    client.close();
    await target.stop();
  }
}

async function run(lab: Lab): Promise<Finding[]> {
  const rounds: Record<Side, Figures[]> = { quorate: [], reference: [] };
  const sides: Side[] = ["reference", "quorate"];
  for (let round = 0; round < lab.rounds; round++) {
    for (const side of sides.reverse()) rounds[side].push(await measureSide(lab, side));
  }
  return [...rounds.quorate[0]!].flatMap(([name, { unit, least }]): Finding[] => {
    const valuesOf = (side: Side) => rounds[side].map((figures) => figures.get(name)!.value);
    const [ours, theirs] = [valuesOf("quorate"), valuesOf("reference")];
    const leads = ours.map((own, round) => (unit === "/s" ? own / theirs[round]! : theirs[round]! / own));
    return [
      { experiment: NAME, side: "quorate", name, value: median(ours), unit },
      { experiment: NAME, side: "reference", name, value: median(theirs), unit },
      { experiment: NAME, side: "quorate", name: `${name}, lead`, value: median(leads), unit: "x", least },
    ];
  });
}

/** The store under a client that isn't ours. */
export const etcdClient: Experiment = {
  name: NAME,
  title: "the store beside etcd, cold and warm, under etcd's Go client",
  needsReference: true,
  run,
};
