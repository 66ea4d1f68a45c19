/**
 * The API server in several processes on one port, which uses more cores. This process holds the port and
 * hands each connection to the next free worker in turn, so that a few long HTTP/2 connections are spread
 * evenly. Each worker holds a watch cache of its own and reaches the store's Kv over a socket; this process
 * runs the controllers.
 *
 * Bound: seats, limits of requests in flight and memory for them are divided among the workers.
 */

import cluster from "node:cluster";
import { fileURLToPath } from "node:url";
import type { RunningApiServer, SetVerbosity } from "@quorate/apiserver";
import type { Log } from "@quorate/base";
import { CodedError, messageOf, SystemClock } from "@quorate/base";
import { logConnectionLimits } from "@quorate/base/connection-budget";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import { mergeMetrics } from "@quorate/metrics/merge";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ApiServerHandle } from "../member/api-server.ts";
import { type ApiServerSettings, pickApiServerSettings } from "../member/api-server-settings.ts";
import { ApiWorkerProcess } from "./api-worker-process.ts";
import { boundHandovers } from "./bound-handovers.ts";
import { collectedMetrics, type ReportedWorker, snapshotsOf } from "./collected-metrics.ts";
import { shareOut } from "./share-out.ts";
import type { Collected, Command } from "./worker-messages.ts";
import type { WorkersPlan } from "./workers-plan.ts";

/** What the member's process provides to the workers. */
export interface WorkersHost {
  readonly log: Log;
  /** The metrics of this process, which are added to those of the workers. */
  readonly metrics: MetricsRegistry;
  readonly storeMetrics: ((delays?: readonly number[]) => Promise<string>) | undefined;
  /** Sets the verbosity of this process's log. */
  readonly setVerbosity: SetVerbosity | undefined;
  readonly members: (() => Promise<string>) | undefined;
}

function prepareCluster(): void {
  // Also on Windows, where the system would give most connections to one process.
  cluster.schedulingPolicy = cluster.SCHED_RR;
  cluster.setupPrimary({
    exec: fileURLToPath(new URL("./api-worker.ts", import.meta.url)),
    args: [],
    execArgv: [],
    serialization: "advanced",
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    windowsHide: true,
  });
}

/** All workers of this process's member. */
export class ApiWorkers implements ApiServerHandle {
  readonly #host: WorkersHost;
  readonly #workers: readonly ApiWorkerProcess[];
  readonly #ended = Promise.withResolvers<undefined>();
  readonly #listen: ApiServerSettings["listen"];
  #tls: ApiServerSettings["tls"];
  /**
   * Safety: a restarted worker begins with what was last reloaded. With the files as the member first read
   * them it would encrypt by a retired key, and admit users who have lost their access.
   */
  #access: ApiServerSettings["access"];
  #renewedKeys: ServiceAccountKeys | undefined;
  #isBootstrapped = false;
  #isStopComing = false;
  #port = 0;
  #stopped: Promise<void> | undefined;

  private constructor(settings: ApiServerSettings, plan: WorkersPlan, host: WorkersHost) {
    this.#host = host;
    this.#listen = settings.listen;
    this.#tls = settings.tls;
    this.#access = settings.access;
    host.metrics.addProcessMetrics();
    const whole = pickApiServerSettings(settings);
    this.#workers = Array.from({ length: plan.count }, (_, index) => {
      const number = index + 1;
      return new ApiWorkerProcess(number, new SystemClock(), () => ({
        number,
        socket: plan.socket,
        overrides: plan.overrides,
        logging: plan.log(),
        isBootstrapped: this.#isBootstrapped,
        ...whole,
        tls: this.#tls,
        access: this.#access,
        limits: shareOut(settings.limits, { index, count: plan.count }),
        serviceAccounts: settings.serviceAccounts && { ...settings.serviceAccounts, ...this.#renewedKeys },
      }));
    });
  }

  /** Resolves once all workers serve; rejects with the reason of one that can't, and leaves none behind. */
  static async start(settings: ApiServerSettings, plan: WorkersPlan, host: WorkersHost): Promise<ApiWorkers> {
    prepareCluster();
    boundHandovers();
    logConnectionLimits((message) => host.log("warn", message));
    const workers = new ApiWorkers(settings, plan, host);
    try {
      await workers.#open(plan.signal);
    } catch (error) {
      await workers.server.stop({ graceMs: 0 });
      throw error;
    }
    return workers;
  }

  readonly server: RunningApiServer = this.#asServer();

  renewKeys(keys: ServiceAccountKeys): void {
    this.#renewedKeys = keys;
    for (const worker of this.#workers) worker.tell({ type: "renew-keys", keys });
  }

  setVerbosity(verbosity: number): void {
    this.#command({ type: "set-verbosity", verbosity });
  }

  bootstrapDone(): void {
    this.#isBootstrapped = true;
    for (const worker of this.#workers) worker.tell({ type: "bootstrap-done" });
  }

  markShuttingDown(): void {
    this.#isStopComing = true;
    for (const worker of this.#workers) worker.tell({ type: "shutting-down" });
  }

  #open(signal: AbortSignal): Promise<unknown> {
    const aborted = new Promise<never>((_, reject) => {
      const stop = () => reject(new CodedError("STOPPED", "the member was stopped while it started"));
      if (signal.aborted) stop();
      signal.addEventListener("abort", stop, { once: true });
    });
    const ready = this.#workers.map((worker) => {
      this.#follow(worker);
      const isOpen = new Promise<void>((resolve, reject) => {
        worker.once("ready", () => resolve());
        worker.once("failed", reject);
      });
      worker.start();
      return isOpen;
    });
    return Promise.race([Promise.all(ready), aborted]);
  }

  #follow(worker: ApiWorkerProcess): void {
    const { log } = this.#host;
    const { number } = worker;
    worker.on("ready", (port) => {
      this.#port = port;
      log("info", "an API worker serves", { worker: number, workerPid: worker.pid });
      // Replay what changed while it was starting.
      if (this.#isBootstrapped) worker.tell({ type: "bootstrap-done" });
      if (this.#isStopComing) worker.tell({ type: "shutting-down" });
      worker.tell({ type: "renew-tls", tls: this.#tls });
      if (this.#renewedKeys) worker.tell({ type: "renew-keys", keys: this.#renewedKeys });
    });
    worker.on("failed", ({ message }) =>
      log("error", "an API worker can't serve", { worker: number, message }),
    );
    worker.on("reloaded", (access) => {
      this.#access = { ...this.#access, ...access };
    });
    worker.on("died", (how, pauseMs) => {
      log("warn", "an API worker died and is started again", { worker: number, how, pauseMs });
    });
    worker.on("collect", (what, respond) => {
      this.#collected(what).then(respond, (error: unknown) => {
        log("warn", `the workers' ${what} can't be had`, { error: messageOf(error) });
        respond(undefined);
      });
    });
  }

  /** Applies a command here and in all workers, which get it before any later message. */
  #command(command: Command): void {
    if (command.type === "set-verbosity") void this.#host.setVerbosity?.(command.verbosity);
    else {
      this.server.resetMetrics(command.set);
      for (const worker of this.#workers) worker.counts[command.set].reset();
    }
    for (const worker of this.#workers) worker.tell(command);
  }

  async #collected(what: Collected | Command): Promise<string> {
    if (typeof what !== "string") {
      this.#command(what);
      return "";
    }
    if (what === "slis") return this.#collectSlis();
    if (what === "members") return (await this.#host.members?.()) ?? "[]";
    if (what === "activity") return this.#collectActivity();
    if (what === "requests") return this.#collectRequests();
    return what === "metrics" ? this.#collect() : this.#collectFlows();
  }

  #reports(): Promise<ReportedWorker[]> {
    return Promise.all(this.#workers.map(async (worker) => ({ worker, report: await worker.report() })));
  }

  async #collect(): Promise<string> {
    const reports = await this.#reports();
    const text = await collectedMetrics(await this.#host.metrics.getMetricsAsJSON(), reports);
    const delays = reports.flatMap(({ report }) => report?.delaySeconds ?? []);
    return text + ((await this.#host.storeMetrics?.(delays)) ?? "");
  }

  async #collectSlis(): Promise<string> {
    const reports = await this.#reports();
    return mergeMetrics(reports.flatMap((reported) => snapshotsOf(reported, "slis")));
  }

  async #collectFlows(): Promise<string> {
    const reports = await Promise.all(this.#workers.map((worker) => worker.report()));
    return JSON.stringify(reports.flatMap((report) => report?.flows ?? []));
  }

  async #collectRequests(): Promise<string> {
    const reports = await Promise.all(this.#workers.map((worker) => worker.report(true)));
    const requests = reports.flatMap((report) => report?.requests ?? []);
    return JSON.stringify(requests.sort((a, b) => b.receivedAt - a.receivedAt));
  }

  async #collectActivity(): Promise<string> {
    const reports = await Promise.all(this.#workers.map((worker) => worker.report(true)));
    return JSON.stringify(reports.flatMap((report) => report?.activity ?? []));
  }

  #asServer(): RunningApiServer {
    const port = () => this.#port;
    const host = () => this.#listen.host;
    return {
      get port() {
        return port();
      },
      get url() {
        return `https://${host().includes(":") ? `[${host()}]` : host()}:${port()}`;
      },
      ended: this.#ended.promise,
      stop: (options) => {
        this.#stopped ??= Promise.all(this.#workers.map((worker) => worker.stop(options?.graceMs))).then(() =>
          this.#ended.resolve(undefined),
        );
        return this.#stopped;
      },
      renewTls: (tls) => {
        this.#tls = tls;
        for (const worker of this.#workers) worker.tell({ type: "renew-tls", tls });
      },
      metrics: () => this.#host.metrics.getMetricsAsJSON(),
      resetMetrics: (set) => {
        if (set === "metrics") this.#host.metrics.resetCounts();
      },
      flows: () => undefined,
      requests: () => [],
      activity: () => [],
    };
  }
}
