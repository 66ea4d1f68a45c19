/**
 * Supervises the process of one local member. After an unexpected exit it is restarted, at once the first
 * time and then with backoff; a member that reports a fatal error stays down.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { EventEmitter } from "node:events";
import { closeSync, mkdirSync, openSync, renameSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { startTimer } from "@quorate/base";
import { MEMBER_VARIABLE, type MemberReport, type StopOrder } from "@quorate/host/member-report";

const COMMAND = fileURLToPath(new URL("../../quorate/bin/quorate.mjs", import.meta.url));

/** Bound: a log larger than this is rotated to `.1` when the member starts. */
const LOG_BYTES_MAX = 16 * 1024 * 1024;
/** Bound: how long a member may take to stop, beyond the time that its shutdown flags ask for. */
const STOP_MS = 10_000;
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 15_000;
/** The backoff is reset once a member has run this long. */
const SETTLED_MS = 30_000;
/** Bound: a member that exits this often without ever being ready counts as failed. */
const FAILED_STARTS_MAX = 5;

/** What is started. */
export interface MemberProcessOptions {
  readonly name: string;
  readonly args: readonly string[];
  readonly logFile: string;
  readonly restart: boolean;
}

/** `failed`: it reported a fatal error; `waiting`: it died and will be restarted. */
export type ProcessState = "stopped" | "starting" | "ready" | "failed" | "waiting";

interface MemberProcessEvents {
  ready: [];
  leader: [name: string | undefined];
  /** It reported a fatal error. */
  failed: [message: string, code: string];
  /** It exited unexpectedly; `restartMs` is undefined if it is not restarted. */
  died: [how: string, restartMs: number | undefined];
  /** It has ended as `stop` asked. */
  stopped: [];
}

/** Starts, restarts and stops one member's process, and emits its events. */
export class MemberProcess extends EventEmitter<MemberProcessEvents> {
  readonly name: string;
  readonly #options: MemberProcessOptions;
  #child: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();
  #state: ProcessState = "stopped";
  #failure: { readonly message: string; readonly code: string } | undefined;
  #extraArgs: readonly string[] = [];
  #failedStarts = 0;
  #stopping = false;
  #drainMs = 0;
  #startedAt = 0;
  #pauseMs = FIRST_PAUSE_MS;
  #restartTimer: NodeJS.Timeout | undefined;

  constructor(options: MemberProcessOptions) {
    super();
    this.name = options.name;
    this.#options = options;
  }

  get state(): ProcessState {
    return this.#state;
  }

  /** The fatal error that it reported. */
  get failure(): string | undefined {
    return this.#failure?.message;
  }

  /** The code of that reason. */
  get failureCode(): string | undefined {
    return this.#failure?.code;
  }

  /** Absent while it is down. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** `extraArgs`: flags of `quorate serve` for this member alone, kept until a start names others. */
  start(extraArgs = this.#extraArgs): void {
    if (this.#child) return;
    this.#extraArgs = extraArgs;
    clearTimeout(this.#restartTimer);
    this.#stopping = false;
    this.#failure = undefined;
    this.#state = "starting";
    this.#startedAt = performance.now();
    const log = openLog(this.#options.logFile);
    const child = spawn(process.execPath, [COMMAND, "serve", ...this.#options.args, ...extraArgs], {
      stdio: ["ignore", log, log, "ipc"],
      // The cluster's process notifies systemd; its members do not.
      env: { ...process.env, [MEMBER_VARIABLE]: this.name, NOTIFY_SOCKET: undefined },
      windowsHide: true,
    });
    closeSync(log);
    this.#child = child;
    child.on("message", (report: MemberReport) => this.#hear(report));
    this.#ended = new Promise((resolve) => {
      const end = (how: string, isOwnEnd = true) => {
        if (this.#child !== child) return;
        this.#child = undefined;
        resolve();
        this.#onEnd(how, isOwnEnd);
      };
      child.once("error", (error) => end(`could not be started: ${error.message}`));
      child.once("exit", (code, signal) =>
        end(signal ? `was ended by ${signal}` : `ended with code ${code}`, !signal),
      );
    });
  }

  /** Sends `signal` to the process, if there is one. */
  kill(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /**
   * Stops it gracefully, or kills it after a timeout; it is not restarted. `isWholeCluster`: the others stop
   * too, so leadership is not transferred.
   */
  async stop(isWholeCluster = false): Promise<void> {
    this.#stopping = true;
    clearTimeout(this.#restartTimer);
    if (this.#state === "waiting") this.#onStopped();
    const child = this.#child;
    if (!child) return;
    // If all members stop, one that is not serving yet has nothing to drain.
    if (isWholeCluster && this.#state === "starting") child.kill("SIGKILL");
    else if (child.connected) child.send({ order: "stop", isWholeCluster } satisfies StopOrder);
    else child.kill("SIGTERM");
    const timer = startTimer(STOP_MS + this.#drainMs, () => child.kill("SIGKILL"));
    await this.#ended;
    timer.cancel();
  }

  #hear(report: MemberReport): void {
    if (report.event === "failed") {
      this.#failure = { message: report.message, code: report.code };
    } else {
      if (report.event === "ready") {
        this.#state = "ready";
        this.#drainMs = report.drainMs;
        this.#failedStarts = Number.NEGATIVE_INFINITY;
        this.emit("ready");
      }
      this.emit("leader", report.leader);
    }
  }

  #onStopped(): void {
    this.#state = "stopped";
    this.emit("stopped");
  }

  #onEnd(how: string, isOwnEnd: boolean): void {
    if (this.#stopping) {
      this.#onStopped();
      return;
    }
    if (isOwnEnd && ++this.#failedStarts >= FAILED_STARTS_MAX) {
      const often = `${FAILED_STARTS_MAX} times before it was ready`;
      const message = `it ${how}, ${often}: see ${this.#options.logFile}`;
      this.#failure ??= { message, code: "INTERNAL" };
    }
    // It found corruption while serving: the next start rebuilds the state, or reports why it can't.
    const canRebuild =
      this.#state === "ready" && this.#failure?.code === "STATE_DAMAGED" && this.#options.restart;
    if (this.#failure !== undefined && !canRebuild) {
      this.#state = "failed";
      this.#failedStarts = 0;
      this.emit("failed", this.#failure.message, this.#failure.code);
      return;
    }
    if (performance.now() - this.#startedAt > SETTLED_MS) this.#pauseMs = FIRST_PAUSE_MS;
    const pauseMs = this.#pauseMs;
    this.#state = this.#options.restart ? "waiting" : "stopped";
    if (this.#options.restart) {
      this.#pauseMs = Math.min(pauseMs * 2, LONGEST_PAUSE_MS);
      this.#restartTimer = setTimeout(() => this.start(), pauseMs);
    }
    this.emit("died", how, this.#options.restart ? pauseMs : undefined);
  }
}

function openLog(file: string): number {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size > LOG_BYTES_MAX) renameSync(file, `${file}.1`);
  return openSync(file, "a", 0o600);
}
