/**
 * A process that serves the API on the port that its member's process holds: its own object stores and watch
 * cache, on the member's Kv over a socket. It ends with the member's process, and when the store's connection
 * ends; the member restarts it after an unexpected exit.
 */
import type { AccessSettings, ClientActivity, FlowView, RequestRecord } from "@quorate/apiserver";
import type { Log } from "@quorate/base";
import { CodedError, SystemClock, systemRandom } from "@quorate/base";
import { EventLoopDelay } from "@quorate/host/event-loop-delay";
import { failureLine } from "@quorate/host/failure-line";
import { giveBackMemory } from "@quorate/host/give-back-memory";
import { warnOfFullHeap } from "@quorate/host/heap-warning";
import { keepCompiledCode } from "@quorate/host/keep-compiled-code";
import { tuneEngine, tuneEngineForLoading } from "@quorate/host/tune-engine";
import { MetricsRegistry } from "@quorate/metrics/registry";
import { connectKvSocket } from "@quorate/replica/kv-socket";
import { type ApiServerHandle, openApiServer, openStores } from "../member/api-server.ts";
import { ImportGuard } from "../member/import-guard.ts";
import { type Logger, levelOfVerbosity, openLog } from "../member/member-log.ts";
import { openEncryptionOf } from "../member/open-encryption.ts";
import { servedSchema } from "../member/served-schema.ts";
import type { Collected, Command, FromWorker, ToWorker, WorkerSettings } from "./worker-messages.ts";

const delay = new EventLoopDelay();
const collecting = new Map<number, (text: string | undefined) => void>();
let nextCollect = 1;
let handle: ApiServerHandle | undefined;
let isStopping = false;
let logger: Logger | undefined;
let closeStores: () => Promise<void> = async () => {};

function tell(message: FromWorker): Promise<void> {
  return new Promise((resolve) => {
    if (process.connected) process.send!(message, undefined, {}, () => resolve());
    else resolve();
  });
}

/** Data of all processes, collected by the member's process. */
async function collect(what: Collected | Command): Promise<string> {
  const id = nextCollect++;
  const text = await new Promise<string | undefined>((resolve) => {
    collecting.set(id, resolve);
    void tell({ type: "collect", id, what });
  });
  if (text === undefined) throw new Error("the member's process could not gather them");
  return text;
}

/** The process exits when the connection ends. */
async function connectStore(socket: WorkerSettings["socket"], log: Log) {
  const { kv, closed } = await connectKvSocket(socket);
  void closed.then(() => {
    if (isStopping) return;
    log("error", "the connection to the store has ended");
    process.exit(1);
  });
  return kv;
}

async function start(settings: WorkerSettings): Promise<void> {
  const { level, member, format } = settings.logging;
  logger = openLog(level, member, format).child({ worker: settings.number });
  const log: Log = (level, message, fields) => logger![level](fields ?? {}, message);
  tuneEngineForLoading();
  warnOfFullHeap((message) => log("warn", message));
  const kv = await connectStore(settings.socket, log);
  const overrides = await Promise.all(
    (settings.overrides ?? []).map(async ({ socket, keyPrefixes }) => ({
      kv: await connectStore(socket, log),
      keyPrefixes,
    })),
  );
  const schema = await servedSchema(settings);
  const [clock, random] = [new SystemClock(), systemRandom()];
  const metrics = new MetricsRegistry();
  const reloaded = (access: AccessSettings) => void tell({ type: "reloaded", access });
  const encryption = await openEncryptionOf(settings, { kv, schema, clock, log, metrics, reloaded });
  const imports = new ImportGuard({ kv, clock, log, keyPrefix: settings.keyPrefix });
  const stores = openStores(settings, { kv, overrides, schema, clock, random, encryption, metrics, imports });
  closeStores = async () => {
    imports.close();
    await stores.close();
    encryption?.close();
    for (const store of [{ kv }, ...overrides]) await store.kv.close();
  };
  await stores.ready();
  await imports.open();
  const collectFlows = async () => JSON.parse(await collect("flows")) as FlowView[];
  const collectRequests = async () => JSON.parse(await collect("requests")) as RequestRecord[];
  const collectActivity = async () => JSON.parse(await collect("activity")) as ClientActivity[];
  const dependencies = { kv, overrides, schema, stores, clock, random, log, encryption, metrics };
  const members = () => collect("members");
  handle = await openApiServer(settings, {
    ...dependencies,
    collectMetrics: collect,
    resetMetrics: async (set) => void (await collect({ type: "reset-metrics", set })),
    setVerbosity: async (verbosity) => void (await collect({ type: "set-verbosity", verbosity })),
    collectFlows,
    collectRequests,
    collectActivity,
    members,
    reloaded,
  });
  if (settings.isBootstrapped) handle.bootstrapDone();
  await tell({ type: "ready", port: handle.server.port });
  keepCompiledCode();
  tuneEngine("api");
  await giveBackMemory();
}

async function stop(graceMs: number | undefined): Promise<void> {
  isStopping = true;
  await handle?.server.stop({ graceMs });
  await closeStores();
  process.exit(0);
}

async function report(id: number, hasRequests: boolean): Promise<void> {
  const metrics = (await handle?.server.metrics()) ?? [];
  const slis = (await handle?.server.metrics("slis")) ?? [];
  const flows = handle?.server.flows();
  const delaySeconds = delay.takeP999();
  const requests =
    hasRequests && handle ? { requests: handle.server.requests(), activity: handle.server.activity() } : {};
  const report = { metrics, slis, delaySeconds, flows, ...requests };
  await tell({ type: "reported", id, report });
}

async function hear(message: ToWorker): Promise<void> {
  if (message.type === "start") await start(message.settings);
  else if (message.type === "bootstrap-done") handle?.bootstrapDone();
  else if (message.type === "shutting-down") handle?.markShuttingDown();
  else if (message.type === "renew-tls") handle?.server.renewTls(message.tls);
  else if (message.type === "renew-keys") handle?.renewKeys(message.keys);
  else if (message.type === "reset-metrics") handle?.server.resetMetrics(message.set);
  else if (message.type === "set-verbosity") logger!.level = levelOfVerbosity(message.verbosity);
  else if (message.type === "ping") await tell({ type: "pong" });
  else if (message.type === "report") await report(message.id, message.hasRequests);
  else if (message.type === "stop") await stop(message.graceMs);
  else {
    collecting.get(message.id)?.(message.text);
    collecting.delete(message.id);
  }
}

async function fail(error: unknown): Promise<never> {
  const code = error instanceof CodedError ? error.code : "INTERNAL";
  await tell({ type: "failed", code, message: failureLine(error) });
  process.exit(1);
}

process.on("message", (message: ToWorker) => {
  hear(message).catch(fail);
});
// A terminal and a service manager signal every process of a group: only the member's process decides when a
// worker exits.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});
