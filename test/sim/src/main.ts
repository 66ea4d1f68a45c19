/**
 * `node test/sim/src/main.ts --seeds A..B`: runs seeds of the simulator and says which break a property.
 * One seed is run again, with what happened in it, by `--seed N`. A signal ends it after the present seed.
 */
import { parseArgs } from "node:util";
import { FAULTS, type ProfileOverrides, SCENARIOS } from "./profile.ts";
import { type RunResult, simulate } from "./simulate.ts";

const HELP = `node test/sim/src/main.ts [options]

  --seeds A..B      these seeds (default 1..50)
  --seed N          one seed, with the notes of its run
  --operations N    client calls in a run (default 1000)
  --clients N       so many clients on as many keys (default: the seed draws a few of each)
  --faults a,b      only these, or none: ${FAULTS.join(", ")}
  --scenarios a,b   run these, or all: ${SCENARIOS.join(", ")}
  --arbiter         three members, of which one is an arbiter
  --keep-going      also after a seed that breaks a property
  --quiet           no line for each hundred seeds
`;

function rangeOf(text: string): readonly [number, number] {
  const match = /^(\d+)\.\.(\d+)$/.exec(text);
  if (!match) throw new Error(`--seeds must be two numbers as in 1..50, not ${JSON.stringify(text)}`);
  return [Number(match[1]), Number(match[2])];
}

function countOf(text: string, flag: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error(`--${flag} must be a whole number above 0, not ${JSON.stringify(text)}`);
}

function namesOf<Name>(
  text: string | undefined,
  flag: string,
  known: readonly Name[],
): readonly Name[] | undefined {
  if (text === undefined) return undefined;
  if (text === "all" || text === "none") return text === "all" ? known : [];
  return text
    .split(",")
    .filter(Boolean)
    .map((name) => {
      const found = known.find((one) => one === name);
      if (!found) throw new Error(`--${flag}: there is no "${name}"; there are: ${known.join(", ")}`);
      return found;
    });
}

function show(result: RunResult, withNotes: boolean): void {
  const { seed, violations, profile, notes, counts, codes } = result;
  for (const { checker, message, at } of violations) {
    process.stdout.write(`seed ${seed}: ${checker} at ${at.toFixed(3)} ms: ${message}\n`);
  }
  if (!withNotes) return;
  process.stdout.write(`profile: ${JSON.stringify({ ...profile, faults: [...profile.faults] })}\n`);
  for (const note of notes) process.stdout.write(`  ${note}\n`);
  process.stdout.write(`counts: ${JSON.stringify(Object.fromEntries([...counts, ...codes]))}\n`);
  process.stdout.write(`fingerprint: ${result.fingerprint}\n`);
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      seeds: { type: "string", default: "1..50" },
      seed: { type: "string" },
      operations: { type: "string", default: "1000" },
      clients: { type: "string" },
      faults: { type: "string" },
      scenarios: { type: "string" },
      arbiter: { type: "boolean", default: false },
      "keep-going": { type: "boolean", default: false },
      quiet: { type: "boolean", default: false },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(HELP);
    return;
  }
  const faults = namesOf(values.faults, "faults", FAULTS);
  const scenarios = namesOf(values.scenarios, "scenarios", SCENARIOS);
  const clients = values.clients === undefined ? undefined : countOf(values.clients, "clients");
  const overrides: ProfileOverrides = {
    operations: countOf(values.operations, "operations"),
    ...(clients ? { clients, keys: clients } : undefined),
    ...(values.arbiter ? { members: 3, arbiter: 1 } : undefined),
    ...(faults ? { faults } : undefined),
    ...(scenarios ? { scenarios } : undefined),
  };
  const [first, last] =
    values.seed === undefined ? rangeOf(values.seeds) : [Number(values.seed), Number(values.seed)];
  let [operations, acknowledged, broken, steps] = [0, 0, 0, 0];
  const counts = new Map<string, number>();
  const start = performance.now();
  const summary = (seed: number): string => {
    const seconds = (performance.now() - start) / 1000;
    return (
      `seeds ${first}..${seed}: ${operations} operations (${acknowledged} writes acknowledged) ` +
      `in ${seconds.toFixed(1)} s, ${(operations / seconds).toFixed(0)} operations/s, ` +
      `${(steps / seconds).toFixed(0)} steps/s, ${broken} broken\n`
    );
  };
  let isStopped = false;
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => (isStopped = true));
  let seed = first;
  for (; seed <= last; seed++) {
    const result = await simulate(seed, overrides);
    operations += result.operations;
    acknowledged += result.acknowledged;
    steps += result.steps;
    for (const [what, count] of result.counts) counts.set(what, (counts.get(what) ?? 0) + count);
    if (result.violations.length > 0) broken++;
    if (result.violations.length > 0 || values.seed !== undefined) show(result, values.seed !== undefined);
    if (result.violations.length > 0 && !values["keep-going"]) break;
    if (isStopped) break;
    if (!values.quiet && (seed - first + 1) % 100 === 0) process.stdout.write(summary(seed));
  }
  process.stdout.write(summary(Math.min(seed, last)));
  process.stdout.write(`${JSON.stringify(Object.fromEntries([...counts].sort()))}\n`);
  process.exitCode = broken > 0 ? 1 : 0;
}

await main();
