import { resourcesOf } from "@quorate/kinds";
import test from "ava";
import { chargedUsage, IN_FLIGHT_MS, type Surplus } from "../src/quota/charged-usage.ts";

/** Returns a function that counts a quota of pods, and returns its new usage. */
function counter(): (atMs: number, pods: { used: number; objects: number; released?: number }) => number {
  let surplus: Surplus | undefined;
  const pods = (count: number) => resourcesOf({ pods: String(count) });
  return (atMs, { used, objects, released = 0 }) => {
    const count = { total: pods(objects), released: pods(released), begunAtMs: atMs };
    const next = chargedUsage(pods(used), count, surplus, atMs);
    surplus = next.surplus;
    return Number(next.used.get("pods")!.value());
  };
}

test("a release frees its own usage, and not that of writes in flight", (t) => {
  t.is(counter()(0, { used: 10, objects: 6, released: 1 }), 9);
});

test("usage is never below the count", (t) => {
  t.is(counter()(0, { used: 3, objects: 5, released: 2 }), 5);
});

test("old charges without an object are dropped, and newer ones are kept", (t) => {
  const count = counter();
  t.is(count(0, { used: 10, objects: 4 }), 10);
  t.is(count(IN_FLIGHT_MS - 1, { used: 11, objects: 3, released: 1 }), 10);
  t.is(count(IN_FLIGHT_MS, { used: 12, objects: 3 }), 6);
  t.is(count(IN_FLIGHT_MS + 1, { used: 6, objects: 4 }), 6);
  t.is(count(2 * IN_FLIGHT_MS, { used: 6, objects: 4 }), 4);
});
