import { CodedError, SystemClock } from "@quorate/base";
import { LocalKv } from "@quorate/mvcc";
import test from "ava";
import { untilStoreResponds } from "../src/member/member-api.ts";

test("waiting for a store that rejects at once leaves time for other work", async (t) => {
  const kv = await LocalKv.open({ clock: new SystemClock() });
  t.teardown(() => kv.close());
  let code = "UNAVAILABLE";
  kv.barrier = () => Promise.reject(new CodedError(code, code));
  const waiting = untilStoreResponds(kv, () => {});
  await new Promise((resolve) => setImmediate(resolve));
  code = "STOPPED";
  await t.throwsAsync(waiting, { code: "STOPPED" });
});
