import { ManualClock, seededRandom } from "@quorate/base";
import test from "ava";
import { type Kv, LocalKv } from "../src/index.ts";

type Step = (kv: Kv) => Promise<unknown>;

const clock = new ManualClock();
const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };

function stepOf(below: (end: number) => number, revision: number): Step {
  const someKey = () => Buffer.from([97 + below(12)]);
  const [key, other, value] = [someKey(), someKey(), someKey()];
  const span = { key, ...(below(3) === 0 && { rangeEnd: someKey() }) };
  const [lease, past] = [BigInt(below(3)), 1 + below(revision)];
  const steps: Step[] = [
    (kv) => kv.put({ key, value, prevKv: true }),
    (kv) => kv.put({ key, value, lease }),
    (kv) => kv.deleteRange({ ...span, prevKv: true }),
    (kv) => kv.range({ ...span, revision: past, limit: 1 }),
    (kv) => kv.leaseGrant({ id: lease || 1n, ttlSeconds: 60 }),
    (kv) => kv.leaseRevoke(lease),
    (kv) =>
      kv.txn({
        compare: [{ ...span, target: "mod", modRevision: past, result: "less" }],
        success: [{ op: "put", request: { key: other, value, prevKv: true } }],
        failure: [{ op: "range", request: { key: other } }],
      }),
  ];
  return steps[below(steps.length)]!;
}

/** All changes from the first on, and how many keys there were at each revision. */
async function wholePast(kv: Kv): Promise<unknown> {
  const seen: unknown[] = [];
  const request = { ...ALL, startRevision: 1, prevKv: true };
  kv.watch(request, { batch: ({ changes }) => seen.push(...changes), closed: () => {} });
  for (let revision = await kv.barrier(); revision > 0; revision--) {
    seen.push((await kv.range({ ...ALL, revision, countOnly: true })).count);
  }
  return seen;
}

async function told(step: Step, kv: Kv): Promise<string> {
  const answer = await step(kv).catch(String);
  return JSON.stringify(answer, (_name, value) => (typeof value === "bigint" ? `${value}` : value));
}

test("forks, and forks of them, answer as stores that were given the same requests", async (t) => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = seededRandom(seed);
    const below = (end: number) => Math.floor(random.next() * end);
    const open = () => LocalKv.open({ clock });
    const lines = [{ kv: await open(), twin: await open(), steps: [] as Step[] }];
    for (let turn = 1; turn < 200; turn++) {
      const { kv, twin, steps } = lines[below(lines.length)]!;
      const step = stepOf(below, kv.store.revision);
      steps.push(step);
      t.is(await told(step, kv), await told(step, twin), `seed ${seed}, turn ${turn}`);
      if (turn % 40 !== 0) continue;
      const line = { kv: kv.fork(clock), twin: await open(), steps: [...steps] };
      for (const earlier of steps) await told(earlier, line.twin);
      lines.push(line);
    }
    for (const { kv, twin } of lines) {
      t.is(await told(wholePast, kv), await told(wholePast, twin), `seed ${seed}`);
      await kv.close();
    }
  }
});

test("a fork holds only the keys that it has touched, and what it shares is not compacted", async (t) => {
  const kv = await LocalKv.open({ clock });
  for (const key of "abc") await kv.put({ key: Buffer.from(key), value: Buffer.from(key) });
  const fork = kv.fork(clock);
  await fork.deleteRange({ key: Buffer.from("a") });
  t.is(fork.store.keyCount, 1);
  for (const one of [kv, fork]) await t.throwsAsync(one.compact({ revision: 3 }), { code: "SHARED_PAST" });
});
