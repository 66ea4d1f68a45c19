import { finishSteps, type Random, seededRandom } from "@quorate/base";
import test from "ava";
import { inRange, type TextRange } from "../src/byte-text.ts";
import { Compaction } from "../src/compaction.ts";
import { ALL_SUBS } from "../src/key-history.ts";
import { KeyIndex } from "../src/key-index.ts";
import { StepBudget } from "../src/step-budget.ts";

const ALL: TextRange = { start: "", end: undefined, single: false };
const PREFIXES = ["", "/pods/", "/pods/kube-system/", "\xff\xff", "p".repeat(300)];

/** Keys that begin alike, are each other's beginning, and are at times longer than a leaf. */
function drawKey(random: Random): string {
  let key = PREFIXES[random.int(PREFIXES.length)]!;
  for (let left = 1 + random.int(7); left > 0; left--) key += "\0/a\x80\xff"[random.int(5)];
  return random.int(1500) === 0 ? key.padEnd(70_000, "z") : key;
}

function listed(index: KeyIndex, range: TextRange): string[] {
  const found: string[] = [];
  index.visit(range, ({ key, newestMain, lease }) => found.push(`${key} ${newestMain} ${lease}`) > 0);
  return found;
}

function count(index: KeyIndex, range: TextRange, revision: number): number {
  return finishSteps(index.count(range, { revision, subEnd: ALL_SUBS }, new StepBudget(300)));
}

function compact(compaction: Compaction, revision: number): number {
  compaction.start(revision);
  let slices = 1;
  while (compaction.pump(100)) slices++;
  return slices;
}

test("the index agrees with a sorted list while leaves split, thin out and go", (t) => {
  const random = seededRandom(1);
  const index = new KeyIndex();
  const compaction = new Compaction(index, () => {});
  const model = new Map<string, string>();
  const drawRange = (): TextRange => ({ start: drawKey(random), end: drawKey(random), single: false });
  let main = 1;
  for (let round = 0; round < 12; round++) {
    const keys = Array.from({ length: 2500 }, () => drawKey(random));
    if (round % 3 < 2) keys.sort();
    if (round % 3 === 1) keys.reverse();
    for (const key of keys) {
      const lease = random.int(10) === 0 ? 2n ** 63n + BigInt(main) : 0n;
      index.put(index.ensure(key), ++main, 0, { createRevision: main, version: 1, lease });
      model.set(key, `${key} ${main} ${lease}`);
    }
    const before = { revision: main, keys: [...model.keys()].sort() };
    const doomed = round % 4 === 1 ? ALL : drawRange();
    for (const key of before.keys) {
      if (!inRange(doomed, key) || (round !== 5 && random.int(200) === 0)) continue;
      index.delete(index.find(key)!, ++main, 0);
      model.delete(key);
    }
    t.is(count(index, ALL, before.revision), before.keys.length);
    compact(compaction, ++main);
    t.is(index.size, model.size);
    t.true(before.keys.every((key) => model.has(key) === (index.find(key) !== undefined)));
    for (const range of [ALL, drawRange(), drawRange(), drawRange()]) {
      const expected = before.keys
        .filter((key) => inRange(range, key))
        .flatMap((key) => model.get(key) ?? []);
      t.true(listed(index, range).join() === expected.join(), `round ${round}`);
      t.is(count(index, range, main), expected.length);
    }
  }
});

test("a compaction skips what was not written since the last, but no tombstone that was kept", (t) => {
  const index = new KeyIndex();
  const compaction = new Compaction(index, () => {});
  for (let main = 2; main < 10_000; main++)
    index.put(index.ensure(`k${main}`), main, 0, { createRevision: main, version: 1, lease: 0n });
  index.delete(index.find("k5000")!, 10_000, 0);
  t.is(compact(compaction, 10_000), 100);
  t.truthy(index.find("k5000"));
  t.true(compact(compaction, 10_001) <= 6);
  t.is(index.find("k5000"), undefined);
});
