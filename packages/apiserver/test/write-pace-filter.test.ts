import { setImmediate as nextTurn } from "node:timers/promises";
import { ManualClock } from "@quorate/base";
import test from "ava";
import { WritePaceFilter } from "../src/chain/write-pace-filter.ts";
import { Exchange } from "../src/exchange.ts";
import { parseRequestInfo } from "../src/request/request-info.ts";
import { RequestQuery } from "../src/request/request-query.ts";

/** A request takes 0.25 ms, some promise callbacks after it has passed the filter. */
function server() {
  const clock = new ManualClock();
  const filter = new WritePaceFilter(clock);
  const served: number[] = [];
  let sent = 0;
  const apply = ({ user = "job-controller", method = "POST", path = "pods" } = {}) => {
    const exchange = new Exchange({ method, headers: {} } as never, clock);
    exchange.info = parseRequestInfo(method, `/api/v1/namespaces/a/${path}`, RequestQuery.empty);
    exchange.user = { name: user } as never;
    return filter.apply(exchange);
  };
  const send = async () => {
    const id = sent++;
    await apply();
    for (let step = 0; step < 5; step++) await Promise.resolve();
    clock.advance(0.25);
    served.push(id);
  };
  /** Resolves before the filter's next turn begins. */
  const burst = (count: number) => {
    const ended = nextTurn();
    for (let i = 0; i < count; i++) void send();
    return ended;
  };
  return { clock, served, apply, burst };
}

test("a burst is spread over turns, in order, and gets more of a long turn", async (t) => {
  const { clock, served, burst } = server();
  await burst(500);
  const counts = [served.length];
  for (const otherWorkMs of [0, 0, 170, 0]) {
    clock.advance(otherWorkMs);
    await nextTurn();
    counts.push(served.length);
  }
  t.deepEqual(counts, [64, 128, 192, 448, 500]);
  t.deepEqual(served, [...Array(500).keys()]);
});

test("reads, exec, and writes of other users or resources pass a burst", async (t) => {
  const { apply, burst } = server();
  await burst(500);
  await nextTurn();
  const passes = (request = {}) => apply(request) === undefined;
  t.false(passes());
  for (const request of [{ method: "GET" }, { path: "pods/p/exec" }, { path: "configmaps" }]) {
    t.true(passes(request));
  }
  t.true(Array.from({ length: 100 }, (_, i) => passes({ user: `node-${i}` })).every(Boolean));
});

test("a flow whose burst is over does not wait any more", async (t) => {
  const { served, apply, burst } = server();
  await burst(80);
  await nextTurn();
  t.is(served.length, 80);
  t.is(apply(), undefined);
});
