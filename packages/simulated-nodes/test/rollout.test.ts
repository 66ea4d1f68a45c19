import test from "ava";
import fc from "fast-check";
import { type RolloutSet, recreateStep, rollingStep, rolloutBounds } from "../src/workloads/rollout.ts";

const bounds = (maxSurge: unknown, maxUnavailable: unknown, replicas: number) =>
  rolloutBounds({ strategy: { rollingUpdate: { maxSurge, maxUnavailable } } }, replicas);

test("percentages are rounded up for a surge and down for what may be missing", (t) => {
  t.deepEqual(bounds("25%", "25%", 3), { surge: 1, missing: 0 });
  t.deepEqual(bounds(2, "50%", 5), { surge: 2, missing: 2 });
  t.deepEqual(bounds(0, "10%", 5), { surge: 0, missing: 1 });
  t.deepEqual(rolloutBounds({}, 8), { surge: 2, missing: 2 });
});

test("a rollout keeps to its bounds at every step, and comes to its end", (t) => {
  const small = fc.integer({ min: 0, max: 6 });
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 9 }),
      small,
      small,
      fc.array(small, { maxLength: 3 }),
      (replicas, up, down, had) => {
        const limits = bounds(up, down, replicas);
        let fresh: RolloutSet = { name: "fresh", wanted: 0, replicas: 0, available: 0 };
        let old: RolloutSet[] = had.map((count, at) => ({
          name: `old-${at}`,
          wanted: count,
          replicas: count,
          available: count,
        }));
        const atFirst = old.reduce((sum, set) => sum + set.wanted, 0);
        for (let steps = 0; steps < 100; steps++) {
          const step = rollingStep(replicas, fresh, old, limits);
          if (step.size === 0) break;
          const apply = (set: RolloutSet): RolloutSet => {
            const wanted = step.get(set.name) ?? set.wanted;
            return { ...set, wanted, replicas: wanted, available: Math.min(set.available, wanted) };
          };
          [fresh, old] = [apply(fresh), old.map(apply)];
          const all = [fresh, ...old];
          const wanted = all.reduce((sum, set) => sum + set.wanted, 0);
          const available = all.reduce((sum, set) => sum + set.available, 0);
          if (wanted > Math.max(replicas + limits.surge, atFirst)) return false;
          if (available < Math.min(replicas - limits.missing, atFirst)) return false;
          // What was made serves before the next step.
          fresh = { ...fresh, available: fresh.wanted };
        }
        return fresh.wanted === replicas && old.every((set) => set.wanted === 0);
      },
    ),
    { seed: 1, numRuns: 500 },
  );
  t.pass();
});

test("a recreated deployment has no old pod beside a new one", (t) => {
  const fresh = { name: "fresh", wanted: 0, replicas: 0, available: 0 };
  const old = { name: "old", wanted: 2, replicas: 2, available: 2 };
  t.deepEqual([...recreateStep(3, fresh, [old])], [["old", 0]]);
  t.deepEqual([...recreateStep(3, fresh, [{ ...old, wanted: 0 }])], []);
  t.deepEqual([...recreateStep(3, fresh, [{ ...old, wanted: 0, replicas: 0 }])], [["fresh", 3]]);
});
