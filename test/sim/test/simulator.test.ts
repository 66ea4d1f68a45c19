/** A small run of the simulator, and that a seed is all that a run depends on. */
import test from "ava";
import { simulate } from "../src/simulate.ts";

test.serial("a seed reproduces its run exactly", async (t) => {
  const run = () => simulate(3, { operations: 600, faultEveryMs: 1000 });
  const [first, second] = [await run(), await run()];
  t.is(first.fingerprint, second.fingerprint);
  t.deepEqual(first.notes, second.notes);
  t.true(first.acknowledged > 20);
});

test.serial("under every kind of fault nothing unsafe happens, and a healed cluster goes on", async (t) => {
  const met = new Set<string>();
  let writes = 0;
  for (let seed = 1; seed <= 12; seed++) {
    const { violations, profile, acknowledged } = await simulate(seed, { operations: 400 });
    t.deepEqual(violations, [], `seed ${seed}`);
    writes += acknowledged;
    for (const fault of profile.faults) met.add(fault);
  }
  t.true(writes > 700, `${writes} writes acknowledged`);
  t.true(met.size >= 12, `met only ${[...met].join()}`);
});

test.serial(
  "two members and an arbiter survive faults, and the arbiter does not stay the leader",
  async (t) => {
    const faults = ["crash", "partition", "pause", "transfer"] as const;
    let elections = 0;
    for (let seed = 1; seed <= 3; seed++) {
      const { violations, notes } = await simulate(seed, { operations: 300, members: 3, arbiter: 1, faults });
      t.deepEqual(violations, [], `seed ${seed}`);
      elections += notes.filter((note) => note.includes("member 1 leads")).length;
    }
    t.true(elections > 0, "the arbiter never won an election");
  },
);
