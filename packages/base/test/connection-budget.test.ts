import { once } from "node:events";
import { Socket } from "node:net";
import { Worker } from "node:worker_threads";
import test from "ava";
import { ConnectionBudget } from "../src/connection-budget.ts";
import { processDescriptors, shareOutDescriptors } from "../src/file-descriptors.ts";

/** Room for 16 clients. */
function budgets(firstRequestMs?: number) {
  const descriptors = shareOutDescriptors(64);
  const [budget, otherThread] = [0, 1].map(() => new ConnectionBudget(descriptors, "client", firstRequestMs));
  return { descriptors, budget: budget!, otherThread: otherThread! };
}

function admit(budget: ConnectionBudget, count: number, isIdle?: () => boolean): Socket[] {
  return Array.from({ length: count }, () => {
    const socket = new Socket();
    budget.admit(socket);
    if (isIdle) budget.established(socket, isIdle);
    return socket;
  });
}

const openOf = (sockets: Socket[]) => sockets.filter((socket) => !socket.destroyed).length;

test("a limit is shared out as docs/limits.md says", (t) => {
  t.like(shareOutDescriptors(65_536), { clientsMax: 61_412, peersMax: 1_024 });
  t.like(shareOutDescriptors(1_024), { clientsMax: 592, peersMax: 128 });
  t.like(shareOutDescriptors(Infinity), { clientsMax: Infinity, peersMax: 1_024 });
});

test("busy connections stay and further ones are rejected, with a warning beforehand", async (t) => {
  const { descriptors, budget } = budgets();
  const lines: string[] = [];
  budget.logTo((line) => lines.push(line));
  const sockets = admit(budget, 30, () => false);
  t.deepEqual([openOf(sockets.slice(0, 16)), openOf(sockets.slice(16))], [16, 0]);
  t.throws(() => budget.connect(() => new Socket()), { code: "TOO_MANY_CONNECTIONS" });
  t.is(openOf(admit(new ConnectionBudget(descriptors, "peer"), 5)), 5, "peers have their own");
  t.is(lines.length, 2);
  t.regex(lines[0]!, /^13 client connections are open; .* allows 16, raise it with LimitNOFILE/);
  await Promise.all(sockets.slice(0, 16).map((socket) => once(socket.destroy(), "close")));
  t.is(descriptors.open[0], 0);
});

for (const [kind, isIdle] of [
  ["that never sent a request", undefined],
  ["between requests", () => true],
] as const) {
  test(`connections ${kind} make room for new ones, in every thread`, (t) => {
    const { budget, otherThread } = budgets();
    const busy = admit(budget, 3, () => false);
    const unused = admit(budget, 100, isIdle);
    t.deepEqual([openOf(busy), openOf(unused), openOf(unused.slice(-11))], [3, 11, 11]);
    t.is(openOf(admit(otherThread, 2)), 2);
    t.is(openOf(admit(budget, 1)), 1);
  });
}

test("outbound connections take half of the budget at most, and give it back", async (t) => {
  const { budget } = budgets();
  const connect = () => budget.connect(() => new Socket());
  const [first] = Array.from({ length: 8 }, connect);
  t.throws(connect, { code: "TOO_MANY_CONNECTIONS" });
  t.is(openOf(admit(budget, 20, () => false)), 8);
  await once(first!.destroy(), "close");
  t.notThrows(connect);
});

test("a connection that sends no request is closed in time", async (t) => {
  const { budget } = budgets(20);
  const alive = setInterval(() => {}, 1_000);
  t.teardown(() => clearInterval(alive));
  const used = admit(budget, 1, () => true);
  await once(admit(budget, 1)[0]!, "close");
  t.is(openOf(used), 1);
});

test("a worker thread counts in the process's budget", async (t) => {
  const { open } = processDescriptors();
  const module = new URL("../src/connection-budget.ts", import.meta.url).href;
  const code = `import(${JSON.stringify(module)}).then((budgets) => budgets.clientConnections.acquire())`;
  await once(new Worker(code, { eval: true, execArgv: [] }), "exit");
  t.is(open[0], 1);
});
