/**
 * A simulated container: no process runs, and it exits when its pod's annotations say so. Attaching to one
 * with stdin starts a shell; the container exits with that shell, but not when a client only detaches.
 */
import { once } from "node:events";
import { type CommandStreams, exitStatus } from "@quorate/streams";
import type { ContainerScript } from "../pods/pod-script.ts";
import type { ContainerLog } from "./container-log.ts";
import type { ContainerProcess } from "./container-process.ts";
import type { ContainerRun } from "./container-run.ts";
import { serveProcess } from "./serve-process.ts";

/** The container's settings. */
export interface ScriptedRunOptions {
  /** As of now. */
  readonly script: () => ContainerScript;
  readonly startedMs: number;
  readonly log: ContainerLog;
  /** Absent: it has no stdin, and attach shows its log. */
  readonly shell?: () => Promise<ContainerProcess>;
  /** Its input ends with its first client, and the container with it. */
  readonly isOnce: boolean;
}

/** Nothing but a timer. */
export class ScriptedRun implements ContainerRun {
  readonly ended: Promise<number>;
  readonly #options: ScriptedRunOptions;
  #end: (code: number) => void = () => {};
  #timer: NodeJS.Timeout | undefined;
  #hasEnded = false;
  /** When it exits, once it has been told to stop. */
  #stopsAtMs: number | undefined;

  constructor(options: ScriptedRunOptions) {
    this.#options = options;
    this.ended = new Promise<number>((resolve) => {
      this.#end = resolve;
    }).then(async (code) => {
      this.#hasEnded = true;
      clearTimeout(this.#timer);
      await options.log.end();
      return code;
    });
    this.changed();
  }

  stop(graceMs: number): void {
    const { stopAfterMs, stopExitCode } = this.#options.script();
    const stopsAtMs = performance.now() + Math.min(stopAfterMs, graceMs);
    // A shorter grace period overrides the one before.
    if (this.#stopsAtMs !== undefined && this.#stopsAtMs <= stopsAtMs) return;
    this.#stopsAtMs = stopsAtMs;
    // A container that exceeds its grace period is killed.
    const code = stopAfterMs > graceMs ? 137 : stopExitCode;
    this.#endAfter(Math.min(stopAfterMs, graceMs), code);
  }

  changed(): void {
    const { script, startedMs } = this.#options;
    if (this.#stopsAtMs !== undefined) return;
    const { runForMs, exitCode } = script();
    clearTimeout(this.#timer);
    if (runForMs !== undefined) this.#endAfter(Math.max(startedMs + runForMs - Date.now(), 0), exitCode);
  }

  async attach(streams: CommandStreams): Promise<void> {
    const { shell, log, isOnce } = this.#options;
    if (shell !== undefined && streams.stdin !== undefined) {
      const process = await shell();
      let isGone = false;
      void streams.closed.then(() => {
        isGone = true;
      });
      const hasLeft = process.ended.then(() => isGone);
      const code = await serveProcess(process, streams);
      if (isOnce || !(await hasLeft)) this.#end(code);
      return;
    }
    const left = new AbortController();
    void streams.closed.then(() => left.abort());
    const reading = {
      follow: true,
      tailLines: 0,
      limitBytes: undefined,
      timestamps: false,
      sinceMs: undefined,
    };
    for await (const piece of log.read(reading, left.signal)) {
      const isTaken = streams.stdout?.write(piece) ?? true;
      if (!isTaken) await Promise.race([once(streams.stdout!, "drain"), streams.closed]).catch(() => {});
    }
    await streams.finish(exitStatus(0));
  }

  #endAfter(ms: number, code: number): void {
    if (this.#hasEnded) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#end(code), ms);
  }
}
