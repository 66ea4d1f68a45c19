/** CPU profiles of all threads and processes of a member, for chosen periods only. */
import { once } from "node:events";
import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import type { Profiler } from "node:inspector";
import { createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { profileReport } from "../report/cpu-profile.ts";

const AGENT = new URL("./profile-agent.mjs", import.meta.url);

/** Starting the profiler takes longer than a short row, and is sampled as a call of the inspector. */
function discountOwnTime({ nodes, samples = [], timeDeltas = [] }: Profiler.Profile): void {
  const own = new Set(
    nodes.filter(({ callFrame }) => callFrame.url === "node:inspector").map(({ id }) => id),
  );
  for (const [index, id] of samples.entries()) if (index === 0 || own.has(id)) timeDeltas[index] = 0;
}

/** Adds a later profile of the same thread below the first one's root. */
function append(first: Profiler.Profile, later: Profiler.Profile): void {
  const offset = first.nodes.reduce((most, { id }) => Math.max(most, id), 0);
  const moved = (ids: readonly number[] = []) => ids.map((id) => id + offset);
  const [root, ...nodes] = later.nodes;
  first.nodes[0]!.children = [...(first.nodes[0]!.children ?? []), ...moved(root!.children)];
  for (const node of nodes)
    first.nodes.push({ ...node, id: node.id + offset, children: moved(node.children) });
  first.samples = (first.samples ?? []).concat(moved(later.samples));
  first.timeDeltas = (first.timeDeltas ?? []).concat(later.timeDeltas ?? []);
  first.endTime += later.endTime - later.startTime;
}

/** Threads connect to it over a Unix socket. */
export class ThreadProfiler {
  /** For the processes that are to be profiled. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #server: Server;
  readonly #threads = new Map<Socket, AsyncIterator<string>>();
  readonly #profiles = new Map<string, Profiler.Profile>();

  private constructor(path: string) {
    const options = `${process.env["NODE_OPTIONS"] ?? ""} --import=${AGENT}`;
    this.environment = { NODE_OPTIONS: options, QUORATE_BENCH_PROFILER: path };
    this.#server = createServer((socket) => {
      const lines = createInterface(socket).on("error", () => {});
      this.#threads.set(socket, lines[Symbol.asyncIterator]());
      socket.on("close", () => this.#threads.delete(socket));
    }).listen(path);
  }

  static async listen(path: string): Promise<ThreadProfiler> {
    const profiler = new ThreadProfiler(path);
    await once(profiler.#server, "listening");
    return profiler;
  }

  /** Profiles while `work` runs; the periods of several calls add up. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    await this.#tell("start");
    const result = await work();
    await this.#tell("stop");
    return result;
  }

  /** Replaces the profiles in `directory`; resolves to the file with each thread's hottest functions. */
  async save(directory: string): Promise<string> {
    await mkdir(directory, { recursive: true });
    for (const file of await readdir(directory))
      if (/^process-\d+-thread-\d+\.cpuprofile$/.test(file)) await rm(join(directory, file));
    for (const [thread, profile] of this.#profiles)
      await writeFile(join(directory, `${thread}.cpuprofile`), JSON.stringify(profile));
    const report = join(directory, "profiles.md");
    await writeFile(report, await profileReport(directory));
    return report;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#threads.keys()) socket.destroy();
  }

  async #tell(command: "start" | "stop"): Promise<void> {
    const responses = [...this.#threads].map(([socket, lines]) => {
      socket.write(`${command}\n`);
      // A thread that ends meanwhile does not respond.
      return lines.next().catch(() => undefined);
    });
    for (const line of await Promise.all(responses)) {
      if (!line || line.done) continue;
      const { thread, profile } = JSON.parse(line.value) as { thread: string; profile?: Profiler.Profile };
      if (!profile) continue;
      discountOwnTime(profile);
      const first = this.#profiles.get(thread);
      if (first) append(first, profile);
      else this.#profiles.set(thread, profile);
    }
  }
}
