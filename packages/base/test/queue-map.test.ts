import test from "ava";
import { QueueMap } from "../src/queue-map.ts";
import { seededRandom } from "../src/random.ts";

test("shift takes the first entry of a Map, whatever was set, deleted or cleared since (seeded)", (t) => {
  const random = seededRandom(25);
  const queue = new QueueMap<number, number>();
  const model = new Map<number, number>();
  const [taken, expected]: unknown[][] = [[], []];
  for (let step = 0; step < 20_000; step++) {
    const [key, choice] = [random.int(200), random.int(1000)];
    if (choice < 300) {
      const [first] = model;
      if (first) model.delete(first[0]);
      expected!.push(first);
      taken!.push(queue.shift());
      continue;
    }
    for (const map of [queue, model]) {
      if (choice < 800) map.set(key, step);
      else if (choice < 997) map.delete(key);
      else map.clear();
    }
  }
  t.deepEqual(taken, expected);
  t.true(expected!.includes(undefined));
  t.deepEqual([...queue], [...model]);
});

test("draining a long queue takes one iterator, not one for each entry", (t) => {
  let iterators = 0;
  class Counting extends QueueMap<number, number> {
    override entries() {
      iterators++;
      return super.entries();
    }
  }
  const queue = new Counting();
  for (let key = 0; key < 5_000; key++) queue.set(key, key);
  while (queue.shift());
  t.is(iterators, 1);
});
