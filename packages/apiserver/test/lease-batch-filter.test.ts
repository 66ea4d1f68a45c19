import { setImmediate as nextTurn } from "node:timers/promises";
import { ManualClock } from "@quorate/base";
import test from "ava";
import { LeaseBatchFilter } from "../src/chain/lease-batch-filter.ts";
import { Exchange } from "../src/exchange.ts";
import { estimateWork } from "../src/flow/estimate-work.ts";
import { parseRequestInfo } from "../src/request/request-info.ts";
import { RequestQuery } from "../src/request/request-query.ts";

const leaseIn = (namespace: string) => `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/n`;

/** Twenty kubelets whose last renewals were ten seconds ago. */
function cluster() {
  const clock = new ManualClock();
  const served: number[] = [];
  const sockets = Array.from({ length: 21 }, () => ({}));
  const filter = new LeaseBatchFilter(clock);
  const send = (node: number, path = leaseIn("kube-node-lease"), method = "PUT") => {
    const exchange = new Exchange({ method, socket: sockets[node], headers: {} } as never, clock);
    exchange.info = parseRequestInfo(method, path, RequestQuery.empty);
    const waiting = filter.apply(exchange);
    if (waiting) void waiting.then(() => served.push(node));
    else served.push(node);
    return estimateWork({} as never, exchange, 10).initialSeats;
  };
  for (let node = 0; node < 20; node++) send(node);
  clock.advance(10_000);
  served.length = 0;
  return { clock, served, send };
}

test("frequent renewals are served together, 25 ms after the first that waited", async (t) => {
  const { clock, served, send } = cluster();
  for (const node of [0, 1, 2]) {
    send(node);
    clock.advance(12);
  }
  await nextTurn();
  t.deepEqual(served, [0]);
  clock.advance(1);
  await nextTurn();
  t.deepEqual([served, clock.pendingTimers()], [[0, 1, 2], 0]);
});

test("a full batch does not wait", async (t) => {
  const { clock, served, send } = cluster();
  for (let node = 0; node <= 16; node++) send(node);
  await nextTurn();
  t.deepEqual([served.length, clock.pendingTimers()], [17, 0]);
});

test("the renewals of a small cluster do not wait", (t) => {
  const { clock, served, send } = cluster();
  send(0);
  clock.advance(25);
  send(1);
  t.deepEqual(served, [0, 1]);
});

test("frequent renewals share APF seats, also a connection's first; a retry and other writes do not", (t) => {
  const { send } = cluster();
  const seats = [send(0), send(1), send(20), send(1), send(2, leaseIn("kube-system"))];
  t.deepEqual(seats, [1, 1 / 16, 1 / 16, 1, 1]);
});

test("retries, new connections, leader elections and reads pass a waiting batch", async (t) => {
  const { served, send } = cluster();
  for (const node of [0, 1, 0, 20]) send(node);
  send(2, leaseIn("kube-system"));
  send(3, leaseIn("kube-node-lease"), "GET");
  await nextTurn();
  t.deepEqual(served, [0, 0, 20, 2, 3]);
});
