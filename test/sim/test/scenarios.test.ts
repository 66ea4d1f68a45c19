/** The scenarios, with default flags and beside other faults. `mutants.test.ts` shows that they can fail. */
import { seededRandom } from "@quorate/base";
import test from "ava";
import { type ProfileOverrides, profileOf, type Scenario } from "../src/profile.ts";
import { simulate } from "../src/simulate.ts";
import { SimCluster } from "../src/world/sim-cluster.ts";

const WRITES = "a healthy majority takes writes";

/** What must hold, the run that shows it, and the expectation that the run must have come to. */
const CLAIMS: readonly (readonly [string, Scenario, ProfileOverrides, string])[] = [
  [
    "five members 160 ms apart serve linearizable reads",
    "high-latency",
    { members: 5, roundTripMs: 160 },
    "linearizable reads are served",
  ],
  [
    "three members 700 ms apart serve linearizable reads",
    "high-latency",
    { roundTripMs: 700 },
    "linearizable reads are served",
  ],
  ["puts of 1.4 MB at 20 Mbit/s cause no election", "low-bandwidth", {}, "no needless election"],
  ["a member comes back although lookups are slow", "slow-dns", {}, WRITES],
  ["a member comes back although other names time out", "failing-dns", {}, WRITES],
  ["a damaged state is rebuilt at the next start", "damaged-state", {}, "a damaged state is rebuilt"],
  ["one full disk does not stop the others", "low-disk-space", {}, WRITES],
  ["a restarted member serves nothing stale", "lagging-restart", {}, "a member catches up or stops"],
];

for (const [title, scenario, sizes, checker] of CLAIMS) {
  test.serial(title, async (t) => {
    const { violations, counts } = await simulate(2, {
      scenarios: [scenario],
      faults: [],
      members: 3,
      ...sizes,
    });
    t.deepEqual(violations, []);
    t.true(counts.has(`checked: ${checker}`));
  });
}

test.serial("scenarios are safe beside other faults, and a seed reproduces them exactly", async (t) => {
  const run = () =>
    simulate(2, {
      scenarios: ["auth-changes"],
      faults: ["power-loss", "partition", "loss"],
      members: 3,
      faultEveryMs: 2000,
    });
  const [first, second] = [await run(), await run()];
  t.deepEqual(first.violations, []);
  t.is(first.fingerprint, second.fingerprint);
  t.true(first.counts.get("auth: calls served")! > 10);
  t.true(first.counts.get("auth: calls refused")! > 10);
});

test.serial("a member that gives up its own connection attempt does not blame its certificate", async (t) => {
  const random = seededRandom(1);
  const cluster = new SimCluster(
    profileOf(random, { scenarios: ["high-latency"], faults: [], members: 3 }),
    random,
  );
  const { loop, tcp, members, notes } = cluster;
  const late = members.get(3n)!;
  late.stop(false);
  tcp.roundTripMs = 700;
  // At some of these starts a peer's attempt is under way, and gets through while the member's own waits.
  for (let ms = 2000; ms < 14_000; ms += 2150) {
    await loop.run(() => loop.now > ms);
    late.resume();
    await loop.run(() => loop.now > ms + 1000);
    late.stop(false);
  }
  t.deepEqual(
    notes.filter((note) => / m3 .*certificate/.test(note)),
    [],
  );
});
