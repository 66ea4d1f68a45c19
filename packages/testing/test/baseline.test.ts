import { SystemClock } from "@quorate/base";
import { LocalKv } from "@quorate/mvcc";
import test from "ava";
import { Baseline } from "../src/baseline.ts";

test("a reset restores more keys and bytes than a client's transaction may hold", async (t) => {
  const kv = await LocalKv.open({ clock: new SystemClock() });
  t.teardown(() => kv.close());
  const all = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
  for (const name of "abc") await kv.put({ key: Buffer.from(name), value: Buffer.alloc(1 << 20) });
  const baseline = new Baseline(kv);
  await kv.deleteRange(all);
  for (let at = 0; at < 200; at++) await kv.put({ key: Buffer.from(`new-${at}`), value: Buffer.from("v") });
  t.true(await baseline.restore());
  t.is((await kv.range(all)).kvs.map(({ key }) => Buffer.from(key)).join(), "a,b,c");
  t.false(await baseline.restore());
});
