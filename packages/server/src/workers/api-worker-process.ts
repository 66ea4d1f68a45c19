/**
 * Supervises one API worker: a process that gets connections of the shared port. After a crash it is
 * restarted, at once the first time and then with exponential backoff. One that hangs is killed first.
 */
import cluster, { type Worker } from "node:cluster";
import { EventEmitter } from "node:events";
import type { AccessSettings, MetricsSet } from "@quorate/apiserver";
import { type Clock, CodedError, startTimer } from "@quorate/base";
import { HUNG_AFTER_MS, LivenessProbe } from "./liveness-probe.ts";
import { closeLostHandovers } from "./lost-handovers.ts";
import { RetainedCounts } from "./retained-counts.ts";
import type {
  Collected,
  Command,
  FromWorker,
  ToWorker,
  WorkerReport,
  WorkerSettings,
} from "./worker-messages.ts";

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 15_000;
/** After serving this long, a worker's backoff is reset. */
const SETTLED_MS = 30_000;
/** Bound: how long it may take beyond the grace period of its requests. */
const STOP_MS = 2_000;
const REPORT_MS = 2_000;

interface WorkerEvents {
  ready: [port: number];
  /** It reported why it can't serve. */
  failed: [error: CodedError];
  /** It crashed, and is restarted after the backoff. */
  died: [how: string, pauseMs: number];
  /** It has reloaded a configuration file, which changed this part of its settings. */
  reloaded: [access: AccessSettings];
  /** It requests data collected from all workers. */
  collect: [what: Collected | Command, respond: (text: string | undefined) => void];
}

/** Starts, restarts and stops the process; emits its events. */
export class ApiWorkerProcess extends EventEmitter<WorkerEvents> {
  readonly number: number;
  readonly counts: Readonly<Record<MetricsSet, RetainedCounts>> = {
    metrics: new RetainedCounts(),
    slis: new RetainedCounts(),
  };
  readonly #settings: () => WorkerSettings;
  readonly #clock: Clock;
  readonly #reports = new Map<number, (report: WorkerReport | undefined) => void>();
  #worker: Worker | undefined;
  #ended: Promise<void> = Promise.resolve();
  #isReady = false;
  #isStopping = false;
  #readyAt = 0;
  #pauseMs = 0;
  #restartTimer: NodeJS.Timeout | undefined;
  #nextReport = 1;
  #restarts = 0;

  /** `settings` is called at every start of a process. */
  constructor(number: number, clock: Clock, settings: () => WorkerSettings) {
    super();
    this.#clock = clock;
    this.number = number;
    this.#settings = settings;
  }

  /** Whether it serves. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** How often it was restarted. */
  get restarts(): number {
    return this.#restarts;
  }

  /** Absent while it is down. */
  get pid(): number | undefined {
    return this.#worker?.process.pid;
  }

  start(): void {
    const worker = cluster.fork();
    this.#worker = worker;
    closeLostHandovers(worker);
    let hasHung = false;
    const ping = () => this.#send(worker, { type: "ping" });
    const probe = new LivenessProbe(this.#clock, ping, () => {
      hasHung = true;
      worker.process.kill("SIGKILL");
    });
    worker.on("message", (message: FromWorker) => {
      probe.succeeded();
      this.#hear(worker, message);
    });
    this.#ended = new Promise((resolve) => {
      const end = (how: string) => {
        if (this.#worker !== worker) return;
        this.#worker = undefined;
        probe.stop();
        this.#onEnd(hasHung ? `did not respond for ${HUNG_AFTER_MS / 1_000} s, and ${how}` : how);
        resolve();
      };
      worker.once("error", (error) => end(`could not be started: ${error.message}`));
      worker.once("exit", (code, signal) =>
        end(signal ? `was ended by ${signal}` : `ended with code ${code}`),
      );
    });
    this.#send(worker, { type: "start", settings: this.#settings() });
  }

  /** Sends a message to the worker, if it is running. */
  tell(message: ToWorker): void {
    if (this.#worker) this.#send(this.#worker, message);
  }

  /**
   * The worker's report, optionally with its slow requests; undefined if it is down or does not respond in
   * time.
   */
  report(hasRequests = false): Promise<WorkerReport | undefined> {
    if (!this.#isReady) return Promise.resolve(undefined);
    const id = this.#nextReport++;
    return new Promise((resolve) => {
      const timer = setTimeout(() => settle(undefined), REPORT_MS);
      const settle = (report: WorkerReport | undefined): void => {
        clearTimeout(timer);
        this.#reports.delete(id);
        resolve(report);
      };
      this.#reports.set(id, settle);
      this.tell({ type: "report", id, hasRequests });
    });
  }

  /** Drains its requests and resolves once the process has ended, by force where that takes too long. */
  async stop(graceMs: number | undefined): Promise<void> {
    this.#isStopping = true;
    clearTimeout(this.#restartTimer);
    this.tell({ type: "stop", graceMs });
    const timer = startTimer((graceMs ?? 0) + STOP_MS, () => this.kill());
    await this.#ended;
    timer.cancel();
  }

  /** Kills it without a restart. */
  kill(): void {
    this.#isStopping = true;
    clearTimeout(this.#restartTimer);
    this.#worker?.process.kill("SIGKILL");
  }

  #send(worker: Worker, message: ToWorker): void {
    // A failed send needs no handling: the worker either responds or exits.
    if (worker.isConnected()) worker.send(message, () => {});
  }

  #hear(worker: Worker, message: FromWorker): void {
    if (worker !== this.#worker) return;
    if (message.type === "ready") {
      this.#isReady = true;
      this.#readyAt = performance.now();
      this.emit("ready", message.port);
    } else if (message.type === "failed") {
      this.emit("failed", new CodedError(message.code, message.message));
    } else if (message.type === "reloaded") {
      this.emit("reloaded", message.access);
    } else if (message.type === "reported") {
      this.counts.metrics.reported(message.report.metrics);
      this.counts.slis.reported(message.report.slis);
      this.#reports.get(message.id)?.(message.report);
    } else if (message.type === "collect") {
      const { id, what } = message;
      this.emit("collect", what, (text) => {
        this.#send(worker, { type: "collected", id, text });
      });
    }
  }

  #onEnd(how: string): void {
    if (this.#isReady && performance.now() - this.#readyAt > SETTLED_MS) this.#pauseMs = 0;
    this.#isReady = false;
    for (const counts of Object.values(this.counts)) counts.ended();
    for (const settle of [...this.#reports.values()]) settle(undefined);
    if (this.#isStopping) return;
    const pauseMs = this.#pauseMs;
    this.#pauseMs = Math.min(Math.max(FIRST_PAUSE_MS, pauseMs * 2), LONGEST_PAUSE_MS);
    this.#restartTimer = setTimeout(() => {
      this.#restarts++;
      this.start();
    }, pauseMs);
    this.emit("died", how, pauseMs);
  }
}
