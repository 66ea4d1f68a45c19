/** A container whose command is a local process: its output goes to its log and to attached clients. */
import { type CommandStreams, exitStatus } from "@quorate/streams";
import type { ContainerLog } from "./container-log.ts";
import type { ContainerProcess } from "./container-process.ts";
import type { ContainerRun } from "./container-run.ts";
import { Fanout } from "./fanout.ts";

/** Owns the process. */
export class ProcessRun implements ContainerRun {
  readonly ended: Promise<number>;
  readonly #process: ContainerProcess;
  readonly #stdout: Fanout;
  readonly #stderr: Fanout;
  readonly #closesStdin: boolean;

  /** `stdin`: whether the container has one, and whether it ends with its first client. */
  constructor(
    process: ContainerProcess,
    log: ContainerLog,
    stdin: { readonly isOpen: boolean; readonly isOnce: boolean },
  ) {
    this.#process = process;
    this.#closesStdin = stdin.isOnce;
    this.#stdout = new Fanout(process.stdout);
    this.#stderr = new Fanout(process.stderr);
    const [stdout, stderr] = [log.input("stdout"), log.input("stderr")];
    this.#stdout.add(stdout);
    this.#stderr.add(stderr);
    if (!stdin.isOpen) process.stdin.end();
    this.ended = process.ended.then(async (code) => {
      await Promise.all([stdout, stderr].map((input) => new Promise<void>((done) => input.end(done))));
      await log.end();
      return code;
    });
  }

  stop(graceMs: number): void {
    this.#process.signal("SIGTERM");
    const timer = setTimeout(() => this.#process.signal("SIGKILL"), graceMs);
    void this.ended.then(() => clearTimeout(timer));
  }

  changed(): void {}

  async attach(streams: CommandStreams): Promise<void> {
    const { stdin, stdout, stderr } = streams;
    if (stdout !== undefined) this.#stdout.add(stdout);
    if (stderr !== undefined) this.#stderr.add(stderr);
    streams.onResize((size) => void this.#process.resize(size));
    stdin?.pipe(this.#process.stdin, { end: this.#closesStdin });
    // Compat: as with containerd, the end of a client's input detaches it where the container reads on.
    const detached = new Promise((resolve) => this.#closesStdin || stdin?.once("end", resolve));
    await Promise.race([this.ended, streams.closed, detached]);
    stdin?.unpipe(this.#process.stdin);
    if (stdout !== undefined) this.#stdout.remove(stdout);
    if (stderr !== undefined) this.#stderr.remove(stderr);
    await streams.finish(exitStatus(0));
  }
}
