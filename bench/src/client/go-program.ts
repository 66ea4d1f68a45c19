/** A client of others as a process of its own: it takes orders as JSON, and answers each in a line. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { usageOf } from "../process-tree.ts";
import type { Target } from "../target.ts";

/** One process, connected to one target. */
export class GoProgram<Order, Answer> {
  readonly #target: Target;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #complaint: Promise<string>;

  /** `place` tells the program where the target is. */
  constructor(program: string, target: Target, place: object) {
    this.#target = target;
    this.#child = spawn(program);
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    this.#complaint = text(this.#child.stderr);
    // Why it has ended is in its complaint.
    this.#child.stdin.on("error", () => {});
    this.#child.stdin.write(JSON.stringify(place));
  }

  /** The answer, with the CPU that the target took meanwhile. Throws where a request was no success. */
  async run(order: Order): Promise<Answer & { readonly cpuMs: number }> {
    const { pids, name } = this.#target;
    const before = usageOf(pids).cpuMs;
    this.#child.stdin.write(JSON.stringify(order));
    const line = await this.#lines.next();
    if (line.done) throw new Error(`the Go client at ${name}: ${await this.#complaint}`);
    return { ...JSON.parse(line.value), cpuMs: usageOf(pids).cpuMs - before };
  }

  /** Runs `work` while the program is suspended, and so takes no CPU. */
  async suspended<T>(work: () => Promise<T>): Promise<T> {
    this.#child.kill("SIGSTOP");
    try {
      return await work();
    } finally {
      this.#child.kill("SIGCONT");
    }
  }

  close(): void {
    this.#child.kill("SIGKILL");
  }
}
