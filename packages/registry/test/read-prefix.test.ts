import { SystemClock } from "@quorate/base";
import { type Kv, LocalKv } from "@quorate/mvcc";
import test from "ava";
import { readPrefix } from "../src/cache/read-prefix.ts";

test("every key is read once, wherever a store's stream breaks off", async (t) => {
  const kv: Kv = await LocalKv.open({ clock: new SystemClock() });
  const keys = ["/a/1", "/a/2", "/a/3"];
  for (const key of [...keys, "/b"]) await kv.put({ key: Buffer.from(key), value: Buffer.from("v") });
  const revision = await kv.barrier();
  await kv.deleteRange({ key: Buffer.from("/a/3") });
  for (const streamed of [0, 1, 2, 3]) {
    kv.rangePieces = async function* (request) {
      const { kvs } = await kv.range(request);
      for (const one of kvs.slice(0, streamed)) yield { kvs: [one], isLast: one === kvs.at(-1) };
    };
    const pages: string[][] = [];
    for await (const kvs of readPrefix(kv, "/a/", revision)) pages.push(kvs.map(({ key }) => String(key)));
    t.deepEqual(pages.flat(), keys);
    t.is(pages.length, Math.min(3, streamed + 1));
  }
});
