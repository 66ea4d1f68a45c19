/** The program on client-go (bench/reference/apiserver/client), as a user whom roles let in. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { usageOf } from "../process-tree.ts";
import type { Target } from "../target.ts";

const CONNECTIONS = 4;

/**
 * Requests of one kind. In path and body `{object}` is the request's number modulo `objects`, `{half}` the
 * half of the objects that it is in (0 or 1), `{tenth}` its last digit.
 */
export interface GoStep {
  readonly method: string;
  readonly path: string;
  /** JSON; a ConfigMap is sent as protobuf where the content type says so. */
  readonly body?: string;
  readonly contentType?: string;
  readonly accept: string;
  readonly gzip?: boolean;
  readonly requests: number;
  readonly objects: number;
  readonly concurrency: number;
  /** The answers are kept for a later step. */
  readonly keeps?: boolean;
  /** The bodies are the kept answers, with one text in place of another of its length. */
  readonly replaces?: readonly [string, string];
  /** The step lasts until so many watches of `watchPath` have each had an event for every request. */
  readonly watchers?: number;
  readonly watchPath?: string;
}

/** What a step took. */
export interface StepCost {
  readonly seconds: number;
  /** Of all answers and events. */
  readonly bytes: number;
  /** Of the server's processes. */
  readonly cpuMs: number;
}

/** One process, connected to one target. */
export class GoClient {
  readonly #target: Target;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #complaint: Promise<string>;

  constructor(program: string, target: Target) {
    this.#target = target;
    this.#child = spawn(program);
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    this.#complaint = text(this.#child.stderr);
    // Why it has ended is in its complaint.
    this.#child.stdin.on("error", () => {});
    const server = { endpoint: target.endpoints[0], connections: CONNECTIONS, ...target.user };
    this.#child.stdin.write(JSON.stringify(server));
  }

  /** Throws at the first answer that is no success. */
  async run(step: GoStep): Promise<StepCost> {
    const { pids, name } = this.#target;
    const before = usageOf(pids).cpuMs;
    this.#child.stdin.write(JSON.stringify(step));
    const line = await this.#lines.next();
    if (line.done) throw new Error(`client-go at ${name}: ${await this.#complaint}`);
    return { ...JSON.parse(line.value), cpuMs: usageOf(pids).cpuMs - before };
  }

  close(): void {
    this.#child.kill();
  }
}
