import type { AuthStore } from "@quorate/mvcc";
import test from "ava";
import { TokenProvider } from "../src/auth/token-provider.ts";

test("a simple token holds as long as it is used, and ends some time after", async (t) => {
  const auth = { revision: 7, findUser: () => ({ tokensSince: 3 }) } as unknown as AuthStore;
  let nowMs = 1_000_000;
  const keeper = new TokenProvider(
    { ttlSeconds: 10 },
    () => Buffer.from("secret"),
    () => nowMs,
  );
  const claimsOf = async (user: string) => (await keeper.verify((await keeper.assign(user, auth))!))!;
  const [used, idle] = [await claimsOf("root"), await claimsOf("jane")];
  for (let second = 0; second < 60; second += 6) {
    nowMs += 6_000;
    t.deepEqual(keeper.callerOf(used, auth), { user: "root", authRevision: 7 });
  }
  t.is(keeper.callerOf(idle, auth), undefined);
  nowMs += 11_000;
  t.is(keeper.callerOf(used, auth), undefined);
});
