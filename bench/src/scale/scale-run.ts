/** What the commands of `npm run scale` share: servers, the Go client, the profiler, and their cleanup. */
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { GoProgram } from "../client/go-program.ts";
import { descendants } from "../process-tree.ts";
import type { Target } from "../target.ts";
import { type Certificates, makeCertificates } from "../targets/certificates.ts";
import { startQuorate } from "../targets/quorate-target.ts";
import { buildReferences } from "../targets/reference-binaries.ts";
import { startReference } from "../targets/reference-target.ts";
import type { ScaleOptions } from "./scale-options.ts";
import { ThreadProfiler } from "./thread-profiler.ts";

const ACCESS_ARGS = ["--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction"];

/** An order to bench/reference/apiserver/scale. */
interface Order {
  readonly work: string;
  readonly count?: number;
  readonly seconds?: number;
  readonly rate?: number;
  readonly serviceRate?: number;
  readonly listSeconds?: number;
  readonly lists?: readonly string[];
}

interface OrderResult {
  readonly seconds: number;
  readonly bytes: number;
  readonly retries: number;
  readonly events: number;
  readonly wrongWatchers: readonly string[];
}

/** With latencies in milliseconds. */
export type SteadyResult = OrderResult & { readonly cpuMs: number } & Readonly<
    Record<"writes" | "leases" | "gets" | "lists" | "probes", readonly number[]>
  >;

/** The Go client at one target. */
export type ScaleClient = GoProgram<Order, OrderResult>;

/** What a command found; it fails unless `missed` is empty. */
export interface Outcome {
  readonly text: string;
  readonly figures: unknown;
  readonly missed: readonly string[];
}

/** Kills members with SIGKILL, and their API workers with them. */
export function killMembers(pids: readonly number[]): void {
  for (const pid of descendants(pids)) process.kill(pid, "SIGKILL");
}

/** One run of one command. */
export class ScaleRun {
  readonly options: ScaleOptions;
  readonly note: (line: string) => void;
  readonly #program: string;
  readonly #cleanups: (() => unknown)[] = [];
  #closing = Promise.resolve();
  #profiler: ThreadProfiler | undefined;
  readonly #certificates = new Map<string, Certificates>();

  constructor(options: ScaleOptions, program: string, note: (line: string) => void) {
    this.options = options;
    this.#program = program;
    this.note = note;
  }

  /** With fresh data, unless `directory` has some. */
  async startQuorate(members: number, directory?: string, args: readonly string[] = []): Promise<Target> {
    if (this.options.profile && !this.#profiler) {
      const profiler = await ThreadProfiler.listen(join(await this.#temporaryDirectory(), "profiler"));
      this.#cleanups.push(() => profiler.close());
      this.#profiler = profiler;
    }
    const target = await startQuorate({
      members,
      extraArgs: [...ACCESS_ARGS, ...args, ...this.options.memberArgs],
      ...(this.#profiler && { environment: this.#profiler.environment }),
      ...(directory !== undefined && { directory, certificates: await this.#certificatesIn(directory) }),
    });
    this.#cleanups.push(target.stop);
    return target;
  }

  async startPeer(): Promise<Target> {
    const binaries = await buildReferences(this.note, ["etcd", "apiserver"]);
    const target = await startReference(1, binaries, [], ACCESS_ARGS);
    this.#cleanups.push(target.stop);
    return target;
  }

  /** Controllers connect to the member `first`. */
  client(target: Target, first = 0): ScaleClient {
    const { nodes, pods, clients, serviceBytes, command } = this.options;
    const endpoints = [...target.endpoints.slice(first), ...target.endpoints.slice(0, first)];
    // The rows have no owners: Quorate's garbage collector would count, and none runs beside the peer.
    const isSteady = command !== "rows";
    const cluster = { nodes, pods, clients, serviceBytes, watchTimeouts: isSteady, owners: isSteady };
    const client: ScaleClient = new GoProgram(this.#program, target, {
      ...cluster,
      endpoints,
      directory: target.dataDirectory,
    });
    this.#cleanups.push(() => client.close());
    return client;
  }

  /** Starts Quorate with all nodes and running pods: those of --data, if an earlier run left them there. */
  async startFilled(members: number, args: readonly string[] = []): Promise<Target> {
    const { nodes, pods, data } = this.options;
    const directory = data ?? (await this.#temporaryDirectory());
    await mkdir(directory, { recursive: true });
    const marker = join(directory, "filled");
    const size = `${members} member(s), ${nodes} nodes, ${pods} pods`;
    const found = existsSync(marker) ? await readFile(marker, "utf8") : undefined;
    if (found !== size && (await readdir(directory)).length > 0)
      throw new Error(
        `--data ${directory} holds ${found ?? "no finished run"}, not ${size}: use an empty one`,
      );
    const target = await this.startQuorate(members, directory, args);
    if (found) return target;
    this.note(`filling ${size}`);
    const client = this.client(target);
    await client.run({ work: "register" });
    const { seconds } = await client.run({ work: "fill", count: pods });
    client.close();
    this.note(`filled in ${seconds.toFixed(0)} s`);
    await writeFile(marker, size);
    return target;
  }

  /** A client whose kubelets and controllers hold their watches. */
  async connect(target: Target, first = 0): Promise<ScaleClient> {
    const client = this.client(target, first);
    const { seconds } = await client.run({ work: "connect" });
    this.note(`connected in ${seconds.toFixed(0)} s`);
    const { events } = await client.run({ work: "repair" });
    if (events > 0) {
      if (this.options.data === undefined) throw new Error("pods are missing or unbound after the fill");
      this.note("recreated or bound the pods that an interrupted run left missing or unbound");
    }
    return client;
  }

  /** Pod changes, lease renewals, node status and, unless `listSeconds` is 0, full lists. */
  steady(
    client: ScaleClient,
    listSeconds = this.options.listSeconds,
    seconds = this.options.seconds,
  ): Promise<SteadyResult> {
    const { rate, serviceRate, lists } = this.options;
    const order = { work: "steady", seconds, rate, serviceRate, listSeconds, lists };
    return client.run(order) as Promise<SteadyResult>;
  }

  /** Runs `work`, under the profiler if --profile names it. */
  profiled<T>(name: string, work: () => Promise<T>): Promise<T> {
    return this.#profiler && name === this.options.profile ? this.#profiler.during(work) : work();
  }

  /** Writes the profiles, if any were taken. */
  async saveProfiles(): Promise<void> {
    if (this.#profiler) this.note(`profile: ${await this.#profiler.save(this.options.profileDirectory)}`);
  }

  /** Stops everything that was started. */
  close(): Promise<void> {
    // A signal and the failure that it causes both close: neither may return while the other stops a server.
    this.#closing = this.#closing.finally(async () => {
      while (this.#cleanups.length > 0) await this.#cleanups.pop()!();
    });
    return this.#closing;
  }

  async #certificatesIn(directory: string): Promise<Certificates> {
    const certificates = this.#certificates.get(directory) ?? (await makeCertificates(directory));
    this.#certificates.set(directory, certificates);
    return certificates;
  }

  async #temporaryDirectory(): Promise<string> {
    const directory = await mkdtemp(join(tmpdir(), "quorate-scale-"));
    this.#cleanups.push(() => rm(directory, { recursive: true, force: true }));
    return directory;
  }
}
