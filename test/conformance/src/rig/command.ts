/** Runs a program to its end, and waits for conditions with the patience that a loaded machine needs. */
import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "@quorate/base";

/** A program and its arguments. */
export type CommandLine = readonly [program: string, ...args: string[]];

/** What a command gets besides its arguments. */
export interface RunOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly input?: string;
}

const WAIT_MS = 600_000;
const POLL_MS = 2_000;

/** Returns the program's stdout; throws with the end of its stderr if it fails. */
export function run([program, ...args]: CommandLine, options: RunOptions = {}): Promise<string> {
  const settings = { cwd: options.cwd, env: { ...process.env, ...options.env }, maxBuffer: 256 << 20 };
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, settings, (error, stdout, stderr) => {
      if (!error) return resolve(stdout);
      const reason = (stderr.trim() || error.message).slice(-2_000);
      reject(new Error(`${[program, ...args].join(" ").slice(0, 300)} failed: ${reason}`));
    });
    // A program that exits without reading is judged by its exit code.
    child.stdin?.on("error", () => {}).end(options.input);
  });
}

/** Repeats `attempt` until it neither throws nor returns false; gives up after ten minutes. */
export async function waitFor(what: string, attempt: () => unknown): Promise<void> {
  const deadline = performance.now() + WAIT_MS;
  let reason = "";
  while (performance.now() < deadline) {
    try {
      if ((await attempt()) !== false) return;
    } catch (error) {
      reason = `: ${messageOf(error)}`;
    }
    await sleep(POLL_MS);
  }
  throw new Error(`timed out waiting for ${what}${reason}`);
}

/** Prints a line of progress, with the time. */
export function note(line: string): void {
  process.stdout.write(`${new Date().toTimeString().slice(0, 8)} ${line}\n`);
}
