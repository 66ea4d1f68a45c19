/**
 * Run in a fresh process with `--expose-gc`: measures the testing API, and prints its figures as JSON.
 *
 *   node --expose-gc test-planes-program.ts OBJECTS PLANES
 */
import { type ControlPlane, startControlPlane } from "quorate";
import { median } from "../statistics.ts";

const [objects = 0, planes = 0] = process.argv.slice(2).map(Number);
const MAP = { apiVersion: "v1", kind: "ConfigMap" };
const WRITERS = 16;
const CHANGES = 10;
const ROUNDS = Math.min(planes, 9);
const samples: { name: string; unit: string; value: number }[] = [];

async function timed<T>(name: string, work: () => Promise<T>): Promise<T> {
  const began = performance.now();
  const result = await work();
  samples.push({ name, unit: "ms", value: performance.now() - began });
  return result;
}

function heldMb(): number {
  // Buffers are freed by the collection after the one that finds them.
  globalThis.gc?.();
  globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return (heapUsed + external) / 1e6;
}

async function weighed(name: string, start: () => Promise<ControlPlane[]>): Promise<ControlPlane[]> {
  const before = heldMb();
  const started = await start();
  samples.push({ name, unit: "MB", value: (heldMb() - before) / started.length });
  return started;
}

async function filled(): Promise<ControlPlane> {
  const plane = await startControlPlane();
  let next = 0;
  const writer = async () => {
    while (next < objects)
      await plane.client.create({
        ...MAP,
        metadata: { name: `m-${next++}` },
        data: { text: "x".repeat(200) },
      });
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
  await plane.settled();
  return plane;
}

/** A fork that has been through a test. */
async function usedFork(origin: ControlPlane): Promise<ControlPlane> {
  const fork = await timed("fork", () => origin.fork());
  const change = (at: number, text: string) =>
    fork.client.patch({ ...MAP, name: `m-${at}` }, { data: { text } });
  await timed("first write to a fork, until settled", () => change(0, "first").then(() => fork.settled()));
  for (let at = 0; at < CHANGES; at++) await change(at, "other").then(() => change(0, `${at}`));
  await timed(`history of an object, ${CHANGES} states`, async () => {
    for (let asOf = fork.revision, step = 0; step < CHANGES; step++) {
      const { metadata } = await fork.client.get({ ...MAP, name: "m-0", asOf });
      asOf = Number(metadata["resourceVersion"]) - 1;
    }
  });
  await timed(`reset of ${CHANGES} changed objects`, () => fork.reset());
  return fork;
}

const first = await startControlPlane();
const empty = await weighed("an empty plane", () =>
  timed(`start of ${planes} planes side by side`, () =>
    Promise.all(Array.from({ length: planes }, () => startControlPlane())),
  ),
);
const full = await weighed(`a plane with ${objects} objects`, async () => [await filled()]);
const forks = await weighed("a fork of it after a test", async () => {
  const made: ControlPlane[] = [];
  while (made.length < ROUNDS) made.push(await usedFork(full[0]!));
  return made;
});
await Promise.all([first, ...empty, ...full, ...forks].map((plane) => plane.stop()));
const figures = [...Map.groupBy(samples, ({ name }) => name).values()].map((all) => ({
  ...all[0],
  value: median(all.map(({ value }) => value)),
}));
process.stdout.write(JSON.stringify(figures));
