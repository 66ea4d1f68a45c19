/** A local process in a container, optionally with a TTY. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { lookupTable } from "@quorate/base";
import type { TerminalSize } from "@quorate/streams";
import type { ContainerRoot, Mount } from "./container-root.ts";

/** What is run, and how. */
export interface ProcessOptions {
  readonly root: ContainerRoot;
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly workingFolder?: string;
  readonly mounts: readonly Mount[];
  readonly tty: boolean;
}

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** The exit code for death by a signal, as shells report it. */
const SIGNAL_CODES: Readonly<Record<string, number>> = lookupTable({
  SIGHUP: 129,
  SIGINT: 130,
  SIGKILL: 137,
  SIGTERM: 143,
});
const UNKNOWN_SIGNAL_CODE = 128;
const NOT_STARTED_CODE = 126;
/** The TTY appears shortly after its process. */
const POLLS_MAX = 100;
const LOOK_MS = 20;

/** Owns the process and all that it has started. */
export class ContainerProcess {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves with the exit code once all output has been read. */
  readonly ended: Promise<number>;
  readonly #process: ChildProcess;
  readonly #terminal: Promise<string | undefined>;

  private constructor(process: ChildProcess, terminal: Promise<string | undefined>) {
    this.#process = process;
    this.#terminal = terminal;
    this.stdin = process.stdin!;
    this.stdout = process.stdout!;
    this.stderr = process.stderr!;
    // The process may end before it has read everything.
    this.stdin.on("error", () => {});
    this.ended = new Promise((resolve) => {
      process.once("error", () => resolve(NOT_STARTED_CODE));
      process.once("close", (code, signal) =>
        resolve(code ?? SIGNAL_CODES[signal ?? ""] ?? UNKNOWN_SIGNAL_CODE),
      );
    });
  }

  static async start(options: ProcessOptions): Promise<ContainerProcess> {
    const { root, command, environment, workingFolder, mounts, tty } = options;
    await root.prepare(mounts);
    const argv = root.enter(command, mounts, workingFolder);
    const settings = {
      cwd: root.folder,
      env: { PATH, HOME: root.home, ...(tty && { TERM: "xterm" }), ...environment },
      // A group of its own, so that nothing it starts outlives it.
      detached: true,
    };
    if (!tty)
      return new ContainerProcess(spawn(argv[0]!, argv.slice(1), settings), Promise.resolve(undefined));
    const folder = await mkdtemp(join(tmpdir(), "quorate-tty-"));
    const file = join(folder, "name");
    const line = ["/bin/sh", "-c", 'tty >"$0"; exec "$@"', file, ...argv].map(quoted).join(" ");
    const child = spawn("script", ["-qefc", line, "-E", "always", "/dev/null"], {
      ...settings,
      env: { ...settings.env, SHELL: "/bin/sh" },
    });
    const terminal = terminalName(file).finally(() => rm(folder, { recursive: true, force: true }));
    return new ContainerProcess(child, terminal);
  }

  /** Does nothing if there is no terminal. */
  async resize({ width, height }: TerminalSize): Promise<void> {
    const terminal = await this.#terminal;
    if (terminal === undefined) return;
    const option = process.platform === "linux" ? "-F" : "-f";
    execFile("stty", [option, terminal, "rows", String(height), "cols", String(width)], () => {});
  }

  /** Signals the whole process group. */
  signal(name: NodeJS.Signals): void {
    const { pid } = this.#process;
    if (pid === undefined) return;
    try {
      process.kill(-pid, name);
    } catch {
      // All of them have ended.
    }
  }
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

async function terminalName(file: string): Promise<string | undefined> {
  for (let polls = 0; polls < POLLS_MAX; polls++) {
    const name = await readFile(file, "utf8").catch(() => "");
    if (name.endsWith("\n")) return name.startsWith("/dev/") ? name.trim() : undefined;
    await delay(LOOK_MS, undefined, { ref: false });
  }
  return undefined;
}
