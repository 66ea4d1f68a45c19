/**
 * What it takes until Quorate is there in a fresh process, from the sources and from the built package: the
 * least of several, since all that a busy machine adds is none of it.
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { freeBasePort } from "@quorate/base/free-ports";
import type { Experiment, Finding, Lab } from "./experiment.ts";

const run = promisify(execFile);
const PROGRAM = fileURLToPath(new URL("./load-program.mjs", import.meta.url));

const ORIGINS = [
  {
    name: "sources",
    library: new URL("../../../packages/quorate/src/checkout.mjs", import.meta.url),
    command: new URL("../../../packages/quorate/bin/quorate.mjs", import.meta.url),
  },
  {
    name: "package",
    library: new URL("../../../dist/index.cjs", import.meta.url),
    command: new URL("../../../dist/quorate.cjs", import.meta.url),
  },
];

const CONTROL_PLANE_SECONDS_MAX = 0.6;
const VERSION_SECONDS_MAX = 0.15;
const MEMBER_SECONDS_MAX = 0.45;

async function programSeconds(...args: readonly string[]): Promise<number> {
  return Number((await run(process.execPath, [PROGRAM, ...args])).stdout);
}

async function memberSeconds(library: URL): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-load-"));
  try {
    // Its peers' port is ten above.
    const port = await freeBasePort(11);
    return await programSeconds("member", library.href, folder, String(port));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function versionSeconds(command: URL): Promise<number> {
  const started = performance.now();
  await run(process.execPath, [fileURLToPath(command), "--version"]);
  return (performance.now() - started) / 1e3;
}

async function least(times: number, measureOnce: () => Promise<number>): Promise<number> {
  let best = Number.POSITIVE_INFINITY;
  for (let time = 0; time < times; time++) best = Math.min(best, await measureOnce());
  return best;
}

async function runLoadTime(lab: Lab): Promise<Finding[]> {
  const times = lab.size === "smoke" ? 1 : lab.rounds * 5;
  const findings: Finding[] = [];
  const add = (name: string, value: number, most: number) =>
    findings.push({ experiment: "load-time", side: "quorate", name, value, unit: "s", most });
  for (const { name, library, command } of ORIGINS) {
    if (!existsSync(library)) {
      lab.note(`nothing is built: npm run build`);
      continue;
    }
    lab.note(`load time of the ${name}`);
    const plane = await least(times, () => programSeconds("control-plane", library.href));
    add(`CPU until startControlPlane() answers, ${name}`, plane, CONTROL_PLANE_SECONDS_MAX);
    add(`--version, ${name}`, await least(times, () => versionSeconds(command)), VERSION_SECONDS_MAX);
    add(`member ready, ${name}`, await least(times, () => memberSeconds(library)), MEMBER_SECONDS_MAX);
  }
  return findings;
}

/** Time to load. */
export const loadTime: Experiment = {
  name: "load-time",
  title: "time to load, in fresh processes",
  run: runLoadTime,
};
