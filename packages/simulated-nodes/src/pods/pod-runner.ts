/**
 * The lifecycle of one pod on its node, from binding to deletion: init containers in order, then the others
 * concurrently, each restarted by the restart policy, all stopped when the pod is deleted.
 */
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "@quorate/base";
import { ApiError } from "@quorate/client";
import {
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  listIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { ContainerLog } from "../containers/container-log.ts";
import { ContainerProcess } from "../containers/container-process.ts";
import { ContainerRoot } from "../containers/container-root.ts";
import type { ContainerRun } from "../containers/container-run.ts";
import { ProcessRun } from "../containers/process-run.ts";
import { ScriptedRun } from "../containers/scripted-run.ts";
import {
  type ContainerKind,
  type ContainerRecord,
  markTerminated,
  readContainerStatus,
} from "./container-record.ts";
import { environmentOf } from "./environment.ts";
import { EventWriter } from "./event-writer.ts";
import { findMissingConfig } from "./missing-config.ts";
import type { PodContext } from "./pod-context.ts";
import { containerScript, scriptMistakes } from "./pod-script.ts";
import { isSidecar, isTerminal, phaseOf, podStatus, withWrittenTimes } from "./pod-status.ts";
import { PodVolumes } from "./pod-volumes.ts";
import { StatusWriter } from "./status-writer.ts";
import { WakeableTimer } from "./wakeable-timer.ts";

/** CrashLoopBackOff as in the kubelet: the first restart is immediate, then the delay doubles. */
const FIRST_BACK_OFF_MS = 10_000;
const BACK_OFF_MS_MAX = 300_000;
/** A run of this length resets the backoff. */
const FORGIVEN_MS = 600_000;
const GRACE_SECONDS = 30;
/** The polling interval for a missing ConfigMap or Secret. */
const CONFIG_RETRY_MS = 1_000;
const KINDS: readonly (readonly [ContainerKind, string])[] = [
  ["init", "initContainers"],
  ["main", "containers"],
  ["ephemeral", "ephemeralContainers"],
];
const FRESH = { is: "waiting", reason: "PodInitializing" } as const;

/** A container of the pod, with the state of its runs. */
export interface KnownContainer {
  readonly record: ContainerRecord;
  readonly root: ContainerRoot;
  /** Of the last run, and of the one before it. */
  log: ContainerLog | undefined;
  previousLog: ContainerLog | undefined;
  run: ContainerRun | undefined;
}

/** Runs from construction until the pod terminates or `drop` is called. */
export class PodRunner {
  readonly uid: string;
  readonly podIp: string;
  readonly containers = new Map<string, KnownContainer>();
  readonly #context: PodContext;
  readonly #folder: string;
  readonly #volumes: PodVolumes;
  readonly #status: StatusWriter;
  readonly #events: EventWriter;
  readonly #timer = new WakeableTimer();
  /** The messages of the warnings that have had their Event. */
  readonly #warned = new Set<string>();
  #hasVolumes = false;
  #pod: KubernetesObject;
  #ran: Promise<void>;
  #ending: Promise<void> | undefined;
  #graceMs = GRACE_SECONDS * 1000;
  #isStopping = false;
  #isLeaving = false;

  constructor(pod: KubernetesObject, podIp: string, context: PodContext) {
    this.uid = pod.metadata.uid!;
    this.podIp = podIp;
    this.#pod = pod;
    this.#context = context;
    this.#folder = join(context.folder, this.uid);
    const { api, log, hostIp } = context;
    this.#volumes = new PodVolumes(api, join(this.#folder, "volumes"));
    this.#status = new StatusWriter({
      api,
      log,
      path: this.#path,
      uid: this.uid,
      status: (lastWritten) =>
        podStatus(withWrittenTimes(this.#pod, lastWritten), this.#records, { hostIp, podIp }, Date.now()),
    });
    this.#events = new EventWriter(api, { component: "kubelet", host: context.nodeName });
    for (const kind of ["init", "main", "ephemeral"] as const) this.#learn(kind);
    this.#checkAnnotations();
    this.#ran = this.#run().catch((error: unknown) => {
      log("warn", "a pod can't run", { pod: this.#path, why: messageOf(error) });
    });
  }

  get pod(): KubernetesObject {
    return this.#pod;
  }

  /** A container's spec in the pod. */
  containerSpec(name: string): JsonObject {
    for (const [, list] of KINDS) {
      const found = objectsIn(this.#pod.spec, list).find((one) => stringIn(one, "name") === name);
      if (found !== undefined) return found;
    }
    return {};
  }

  /** Handles a watch event for the pod. */
  update(pod: KubernetesObject): void {
    this.#pod = pod;
    for (const name of this.#learn("ephemeral")) void this.#keepRunning(this.containers.get(name)!);
    this.#checkAnnotations();
    if (pod.metadata.deletionTimestamp !== undefined) void this.#end();
    for (const { run } of this.containers.values()) run?.changed();
    this.#timer.wake();
    void this.#status.reconcile(pod);
  }

  /** Whether a reset or a restore has put the pod back to an earlier state, which needs a new runner. */
  isUndone(pod: KubernetesObject): boolean {
    const isRevived = this.#ending !== undefined && pod.metadata.deletionTimestamp === undefined;
    return isRevived || this.#status.isUndone(pod);
  }

  /** Removes all local state of the pod. It writes no more, since a reset may bring the pod back. */
  async drop(): Promise<void> {
    await this.leave();
    await rm(this.#folder, { recursive: true, force: true }).catch((error: unknown) => {
      this.#context.log("warn", "failed to remove a pod's files", { pod: this.#path, why: messageOf(error) });
    });
  }

  /** This node stops: its processes end, the pod stays as it is. */
  async leave(): Promise<void> {
    this.#status.stop();
    this.#isLeaving = true;
    this.#graceMs = 0;
    this.#stopAll();
    await this.#ran;
  }

  /** Starts another process in a container, as exec does. */
  async startProcess(name: string, command: readonly string[], tty: boolean): Promise<ContainerProcess> {
    const containerSpec = this.containerSpec(name);
    return ContainerProcess.start({
      root: this.containers.get(name)!.root,
      command,
      tty,
      environment: await environmentOf(this.#context.api, this.#pod, containerSpec),
      workingFolder: stringIn(containerSpec, "workingDir"),
      mounts: await this.#volumes.mountsOf(this.#pod, containerSpec),
    });
  }

  get #path(): string {
    const { namespace, name } = this.#pod.metadata;
    return `/api/v1/namespaces/${namespace}/pods/${name}`;
  }

  get #records(): ContainerRecord[] {
    return [...this.containers.values()].map(({ record }) => record);
  }

  /** Returns the names of the new containers. */
  #learn(kind: ContainerKind): string[] {
    const list = KINDS.find(([one]) => one === kind)![1];
    const statuses = objectsIn(this.#pod.status, `${list.replace(/s$/, "")}Statuses`);
    const added: string[] = [];
    for (const containerSpec of objectsIn(this.#pod.spec, list)) {
      const name = stringIn(containerSpec, "name");
      if (this.containers.has(name)) continue;
      added.push(name);
      const record: ContainerRecord = {
        name,
        kind,
        image: stringIn(containerSpec, "image"),
        state: FRESH,
        last: undefined,
        restarts: 0,
        isReady: false,
      };
      const status = statuses.find((one) => stringIn(one, "name") === name);
      if (status !== undefined) readContainerStatus(record, status);
      const root = new ContainerRoot(
        join(this.#folder, name, "root"),
        this.#pod.metadata.name!,
        this.#context.isolation,
      );
      this.containers.set(name, { record, root, log: undefined, previousLog: undefined, run: undefined });
    }
    return added;
  }

  #of(kind: ContainerKind): KnownContainer[] {
    return [...this.containers.values()].filter(({ record }) => record.kind === kind);
  }

  async #run(): Promise<void> {
    if (isTerminal(stringIn(this.#pod.status, "phase"))) {
      if (this.#pod.metadata.deletionTimestamp !== undefined) void this.#end();
      return;
    }
    if (this.#pod.metadata.deletionTimestamp !== undefined) void this.#end();
    void this.#status.write();
    const sidecars: Promise<void>[] = [];
    for (const container of this.#of("init")) {
      if (isSidecar(this.#pod, container.record.name)) {
        sidecars.push(this.#keepRunning(container));
        while (!this.#isStopping && container.run === undefined) await this.#timer.wait(undefined);
        continue;
      }
      const { state } = container.record;
      const isDone = state.is === "terminated" && state.exitCode === 0;
      if (!isDone) await this.#keepRunning(container, true);
      if (phaseOf(this.#pod, this.#records) === "Failed" || this.#isStopping) break;
    }
    const hasFailed = phaseOf(this.#pod, this.#records) === "Failed";
    for (const container of this.#of("ephemeral")) void this.#keepRunning(container);
    if (!hasFailed) await Promise.all(this.#of("main").map((container) => this.#keepRunning(container)));
    this.#stopAll();
    await Promise.all(sidecars);
    void this.#status.write();
  }

  /** Resolves when the container will not be restarted; `untilDone`: when it has succeeded. */
  async #keepRunning(container: KnownContainer, untilDone = false): Promise<void> {
    const { record } = container;
    const isLasting = record.kind === "init" && !untilDone;
    const policy = isLasting ? "Always" : stringIn(this.#pod.spec, "restartPolicy") || "Always";
    const isLast = (code: number) =>
      record.kind === "ephemeral" ||
      policy === "Never" ||
      ((untilDone || policy === "OnFailure") && code === 0);
    // It ended before this runner began, as in a fork.
    if (record.state.is === "terminated" && isLast(record.state.exitCode)) return;
    for (let failures = 0; !this.#isStopping; ) {
      const startedMs = Date.now();
      const code = await this.#once(container);
      if (this.#isStopping || code === undefined || isLast(code)) return;
      if (Date.now() - startedMs > FORGIVEN_MS) failures = 0;
      if (failures > 0) await this.#backOff(record, failures);
      failures++;
      record.restarts++;
    }
  }

  async #backOff(record: ContainerRecord, failures: number): Promise<void> {
    const pauseMs = Math.min(FIRST_BACK_OFF_MS * 2 ** (failures - 1), BACK_OFF_MS_MAX);
    const { namespace, name } = this.#pod.metadata;
    const where = `container=${record.name} pod=${name}_${namespace}(${this.uid})`;
    const message = `back-off ${pauseMs / 1000}s restarting failed ${where}`;
    record.last = record.state;
    record.state = { is: "waiting", reason: "CrashLoopBackOff", message };
    void this.#status.write();
    this.#events.write(
      this.#pod,
      "Warning",
      "BackOff",
      `Back-off restarting failed container ${record.name}`,
    );
    const dueMs = Date.now() + pauseMs;
    while (!this.#isStopping && Date.now() < dueMs) await this.#timer.wait(dueMs - Date.now());
  }

  /** One run; undefined if it never began. */
  async #once(container: KnownContainer): Promise<number | undefined> {
    const { record } = container;
    const { name } = record;
    const script = () => containerScript(this.#pod, name);
    let startedMs = Date.now();
    if (record.state.is === "running" && container.run === undefined) {
      // An earlier run of this node has left it running.
      startedMs = record.state.startedMs;
    } else {
      if (record.state.is === "terminated") record.last = record.state;
      const dueMs = startedMs + script().startAfterMs;
      while (!this.#isStopping && (script().waiting !== "" || Date.now() < dueMs)) {
        const reason = script().waiting || "ContainerCreating";
        record.state = { is: "waiting", reason };
        void this.#status.write();
        await this.#timer.wait(script().waiting === "" ? dueMs - Date.now() : undefined);
      }
      await this.#waitForConfig(record);
      if (this.#isStopping) return undefined;
      startedMs = Date.now();
    }
    const run = await this.#start(container, startedMs);
    container.run = run;
    if (this.#isStopping) run.stop(this.#graceMs);
    record.state = { is: "running", startedMs };
    this.#timer.wake();
    this.#events.write(this.#pod, "Normal", "Started", `Container started: ${name}`);
    void this.#status.write();
    const readiness = this.#trackReadiness(container, run, startedMs);
    const exitCode = await run.ended;
    await readiness;
    record.isReady = false;
    record.state = { is: "terminated", exitCode, startedMs, finishedMs: Date.now() };
    void this.#status.write();
    return exitCode;
  }

  async #waitForConfig(record: ContainerRecord): Promise<void> {
    while (!this.#isStopping) {
      const container = this.containerSpec(record.name);
      const missing = await findMissingConfig(this.#context.api, this.#pod, container, !this.#hasVolumes);
      if (!missing?.isVolume) this.#hasVolumes = true;
      if (missing === undefined || this.#isStopping) return;
      const { isVolume, message } = missing;
      record.state = isVolume
        ? { is: "waiting", reason: record.kind === "init" ? "PodInitializing" : "ContainerCreating" }
        : { is: "waiting", reason: "CreateContainerConfigError", message };
      void this.#status.write();
      this.#warn(isVolume ? "FailedMount" : "Failed", isVolume ? message : `Error: ${message}`);
      await this.#timer.wait(CONFIG_RETRY_MS);
    }
  }

  #checkAnnotations(): void {
    for (const mistake of scriptMistakes(this.#pod, [...this.containers.keys()]))
      this.#warn("InvalidAnnotation", mistake);
  }

  #warn(reason: string, message: string): void {
    if (this.#warned.has(message)) return;
    this.#warned.add(message);
    this.#events.write(this.#pod, "Warning", reason, message);
  }

  async #start(container: KnownContainer, startedMs: number): Promise<ContainerRun> {
    const { record } = container;
    const { name } = record;
    const containerSpec = this.containerSpec(name);
    await mkdir(join(this.#folder, name), { recursive: true });
    const log = new ContainerLog(join(this.#folder, name, `${record.restarts}.log`));
    container.previousLog = container.log;
    container.log = log;
    const command = [...listIn(containerSpec, "command"), ...listIn(containerSpec, "args")].map(String);
    const tty = isTrueIn(containerSpec, "tty");
    const reads = isTrueIn(containerSpec, "stdin");
    const isOnce = isTrueIn(containerSpec, "stdinOnce");
    if (this.#context.runsCommands && listIn(containerSpec, "command").length > 0) {
      const process = await this.startProcess(name, command, tty);
      return new ProcessRun(process, log, { isOpen: reads, isOnce });
    }
    const output = containerScript(this.#pod, name).log;
    const input = log.input("stdout");
    if (output !== "") input.write(`${output}\n`);
    return new ScriptedRun({
      script: () => containerScript(this.#pod, name),
      startedMs,
      log,
      isOnce,
      ...(reads && { shell: () => this.startProcess(name, ["sh"], tty) }),
    });
  }

  /** Marks the container ready after the script's delay; the script may change. */
  async #trackReadiness({ record }: KnownContainer, run: ContainerRun, startedMs: number): Promise<void> {
    let hasEnded = false;
    void run.ended.then(() => {
      hasEnded = true;
      this.#timer.wake();
    });
    while (!hasEnded) {
      const { readyAfterMs } = containerScript(this.#pod, record.name);
      const leftMs = readyAfterMs === undefined ? undefined : startedMs + readyAfterMs - Date.now();
      const isReady = leftMs !== undefined && leftMs <= 0;
      if (isReady !== record.isReady) {
        record.isReady = isReady;
        void this.#status.write();
      }
      await this.#timer.wait(isReady ? undefined : leftMs);
    }
  }

  #stopAll(): void {
    this.#isStopping = true;
    this.#timer.wake();
    for (const { run } of this.containers.values()) run?.stop(this.#graceMs);
  }

  /** Graceful termination: the pod is deleted once all its containers have stopped. */
  #end(): Promise<void> {
    const { deletionGracePeriodSeconds = GRACE_SECONDS } = this.#pod.metadata as {
      deletionGracePeriodSeconds?: number;
    };
    this.#graceMs = Number(deletionGracePeriodSeconds) * 1000;
    this.#ending ??= this.#confirm();
    return this.#ending;
  }

  async #confirm(): Promise<void> {
    const { api, log } = this.#context;
    if (this.#records.some(({ state }) => state.is === "running")) {
      this.#events.write(this.#pod, "Normal", "Killing", "Stopping the containers of the pod");
    }
    this.#stopAll();
    await this.#ran;
    // Compat: a deleted pod reaches a terminal phase; the Job controller waits for that.
    if (!isTerminal(stringIn(this.#pod.status, "phase")) && !isTerminal(phaseOf(this.#pod, this.#records))) {
      for (const record of this.#records) markTerminated(record, Date.now());
    }
    await this.#status.write();
    const body = { gracePeriodSeconds: 0, preconditions: { uid: this.uid } };
    while (!this.#isLeaving) {
      try {
        await api.call("DELETE", this.#path, body);
        return;
      } catch (error) {
        if (error instanceof ApiError && (error.code === 404 || error.code === 409)) return;
        log("debug", "failed to delete a pod, retrying", { pod: this.#path, why: messageOf(error) });
        await new WakeableTimer().wait(1_000);
      }
    }
  }
}
