import { finishSteps, SystemClock } from "@quorate/base";
import test from "ava";
import { type Compare, LocalKv, MemoryOrderedStore, type TxnRequest } from "../src/index.ts";

const b = (text: string) => Buffer.from(text);
const ALL = { key: b("a"), rangeEnd: b("z") };

async function filled(): Promise<LocalKv> {
  const kv = await LocalKv.open({ clock: new SystemClock(), store: new MemoryOrderedStore() });
  await kv.leaseGrant({ id: 2n, ttlSeconds: 600 });
  for (const key of ["a", "b", "a", "c"])
    await kv.put({ key: b(key), value: b(key), lease: key === "b" ? 2n : 0n });
  await kv.deleteRange({ key: b("c") });
  return kv;
}

function* compares(): Generator<Compare> {
  const ranges = [ALL, { key: b("x"), rangeEnd: b("y") }, ...["a", "b", "c"].map((key) => ({ key: b(key) }))];
  for (const range of ranges) {
    for (const result of ["equal", "not-equal", "greater", "less"] as const) {
      for (const n of [0, 1, 2, 3, 4]) {
        yield { ...range, result, target: "version", version: n };
        yield { ...range, result, target: "create", createRevision: n };
        yield { ...range, result, target: "mod", modRevision: n };
        yield { ...range, result, target: "lease", lease: BigInt(n) };
        yield { ...range, result, target: "value", value: b("abc".slice(n, n + 1)) };
      }
    }
  }
}

test("a read-only txn responds as it does when it is applied", async (t) => {
  const kv = await filled();
  t.teardown(() => kv.close());
  for (const compare of compares()) {
    const [first, past] = [
      { ...ALL, limit: 1 },
      { key: b("a"), revision: 2 },
    ];
    const request: TxnRequest = {
      compare: [compare],
      success: [{ op: "range", request: first }],
      failure: [{ op: "range", request: past }],
    };
    const { header, succeeded, responses } = await kv.txn(request);
    const read = kv.store.reads.txn({ compare: [compare], success: [first], failure: [past] });
    t.deepEqual(finishSteps(read), { header, succeeded, responses });
  }
});

test("a read-only txn sees one revision, whatever is written and compacted between its steps", async (t) => {
  const kv = await filled();
  t.teardown(() => kv.close());
  for (let at = 0; at < 20; at++) await kv.put({ key: b(`k${at}`), value: Buffer.alloc(1_000_000, 1) });
  const compare: Compare = { ...ALL, target: "value", result: "greater", value: b("") };
  const steps = kv.store.reads.txn({
    compare: [compare],
    success: [{ ...ALL, countOnly: true }],
    failure: [],
  });
  t.false(steps.next().done);
  const { header } = await kv.deleteRange(ALL);
  await kv.compact({ revision: header.revision });
  t.like(finishSteps(steps), { succeeded: true, responses: [{ response: { count: 22 } }] });
});
