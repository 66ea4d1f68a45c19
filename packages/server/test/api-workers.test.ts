// Runs in its own process: it replaces `cluster.fork`.
/** What the member's process does for its API workers, which the test plays. */
import cluster, { type Worker } from "node:cluster";
import { EventEmitter, once } from "node:events";
import { ManualClock } from "@quorate/base";
import { MetricsRegistry } from "@quorate/metrics/registry";
import test, { type ExecutionContext } from "ava";
import type { ApiServerSettings } from "../src/member/api-server-settings.ts";
import { ApiWorkerProcess } from "../src/workers/api-worker-process.ts";
import { ApiWorkers } from "../src/workers/api-workers.ts";
import type { Collected, Command, ToWorker, WorkerSettings } from "../src/workers/worker-messages.ts";
import type { WorkersPlan } from "../src/workers/workers-plan.ts";

class FakeWorker extends EventEmitter {
  readonly process = Object.assign(new EventEmitter(), {
    pid: 1,
    send: () => true,
    kill: (signal: string) => this.emit("exit", null, signal),
  });
  hangs = false;
  readonly received: ToWorker[] = [];
  readonly #registry = new MetricsRegistry();

  isConnected(): boolean {
    return true;
  }

  async send(message: ToWorker): Promise<void> {
    this.received.push(message);
    if (this.hangs) return;
    if (message.type === "ping") this.emit("message", { type: "pong" });
    else if (message.type === "stop") this.emit("exit", 0);
    else if (message.type === "collected") this.emit("collected", message.text);
    else if (message.type === "report") {
      const metrics = await this.#registry.getMetricsAsJSON();
      this.emit("message", { type: "reported", id: message.id, report: { metrics, slis: metrics } });
    }
  }

  ready(): void {
    this.emit("message", { type: "ready", port: 1 });
  }

  serve(): void {
    this.#registry.counter("apiserver_request_total", "-").child({ code: "200" }).value++;
    this.#registry.counter("settings_total", "-", "max").child({}).value = 1;
    this.#registry.histogram("latency", "-", [1]).child({}).observe(0.5);
    this.#registry.gauge("in_flight", "-").child({}).value = 1;
  }

  async collect(what: Collected | Command): Promise<string> {
    const collected = once(this, "collected");
    this.emit("message", { type: "collect", id: 1, what });
    return (await collected)[0];
  }
}

async function start(t: ExecutionContext) {
  const forks = new EventEmitter();
  const started: FakeWorker[] = [];
  cluster.fork = () => {
    const worker = new FakeWorker();
    started.push(worker);
    forks.emit("fork", worker);
    return worker as unknown as Worker;
  };
  const settings = { serviceAccounts: { signingKey: "old", otherKeys: [] } } as unknown as ApiServerSettings;
  const plan = { count: 2, log: () => ({}), signal: new AbortController().signal } as WorkersPlan;
  const host = { storeMetrics: undefined, setVerbosity: undefined, members: undefined };
  const starting = ApiWorkers.start(settings, plan, {
    ...host,
    log: () => {},
    metrics: new MetricsRegistry(),
  });
  for (const worker of started) worker.ready();
  const workers = await starting;
  t.teardown(() => workers.server.stop());
  /** Resolves with the successor, which is not ready yet. */
  const crash = async (worker: FakeWorker): Promise<FakeWorker> => {
    worker.emit("exit", 1);
    return (await once(forks, "fork"))[0];
  };
  return { workers, first: started[0]!, second: started[1]!, crash };
}

async function sums(through: FakeWorker, set: "metrics" | "slis" = "metrics"): Promise<number[]> {
  const text = await through.collect(set);
  const names = ["apiserver_request_total\\S+", "latency_count", "settings_total", "in_flight"];
  return names.map((name) => Number(new RegExp(`^${name} (.*)$`, "m").exec(text)?.[1] ?? 0));
}

test.serial("a starting worker gets the service account keys that were renewed meanwhile", async (t) => {
  const { workers, first, crash } = await start(t);
  workers.renewKeys({ signingKey: "before the start", otherKeys: [] });
  const next = await crash(first);
  t.like(next.received[0], { settings: { serviceAccounts: { signingKey: "before the start" } } });
  const keys = { signingKey: "during the start", otherKeys: [] };
  workers.renewKeys(keys);
  // A worker ignores them until it is ready.
  next.received.length = 0;
  next.ready();
  t.deepEqual(
    next.received.filter(({ type }) => type === "renew-keys"),
    [{ type: "renew-keys", keys }],
  );
});

test.serial("counters and histograms outlast a worker, and gauges do not", async (t) => {
  const { first, second, crash } = await start(t);
  first.serve();
  second.serve();
  t.deepEqual(await sums(second), [2, 2, 1, 2]);
  const next = await crash(first);
  t.deepEqual(await sums(second), [2, 2, 1, 1]);
  next.ready();
  next.serve();
  t.deepEqual(await sums(second), [3, 3, 1, 2]);
  await crash(next);
  for (const set of ["metrics", "slis"] as const) t.deepEqual(await sums(second, set), [3, 3, 1, 1]);
  t.regex(await second.collect("metrics"), /^quorate_api_worker_requests_total\{worker="1"\} 2$/m);
  await second.collect({ type: "reset-metrics", set: "metrics" });
  t.deepEqual(
    [await sums(second), await sums(second, "slis")],
    [
      [1, 1, 1, 1],
      [3, 3, 1, 1],
    ],
  );
});

test.serial("a worker that does not respond for a minute is killed and restarted", async (t) => {
  const [first, second] = [new FakeWorker(), new FakeWorker()];
  const forks = [first, second];
  const restarted = Promise.withResolvers<void>();
  cluster.fork = () => {
    if (forks.length === 1) restarted.resolve();
    return forks.shift() as unknown as Worker;
  };
  const clock = new ManualClock();
  const worker = new ApiWorkerProcess(1, clock, () => ({}) as WorkerSettings);
  const deaths: string[] = [];
  worker.on("died", (how) => deaths.push(how));
  worker.start();
  first.ready();
  for (let stall = 0; stall < 3; stall++) {
    first.hangs = true;
    clock.advance(55_000);
    first.hangs = false;
    clock.advance(5_000);
  }
  t.deepEqual(deaths, []);
  first.hangs = true;
  clock.advance(65_000);
  t.deepEqual(deaths, ["did not respond for 60 s, and was ended by SIGKILL"]);
  await restarted.promise;
  clock.advance(600_000);
  await worker.stop(0);
  t.deepEqual([deaths.length, worker.restarts], [1, 1]);
});
