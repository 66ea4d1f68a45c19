/** Follows a procedure of the docs as typed: each line of a section's code blocks, by `sh`, in a folder. */
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { ExecutionContext } from "ava";
import { FollowedProgram } from "./followed-program.ts";
import { type ProgramResult, runProgram } from "./run-program.ts";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
const COMMAND = join(ROOT, "packages/quorate/bin/quorate.mjs");
/** Generous, since other tests share the machine. */
const COMMAND_MS = 150_000;
const PROCEDURE_MS = 600_000;

/** Whether the tests also run their long variants: interruptions, and more kinds of mistakes. */
export const IS_LONG = process.env["TEST_ALL"] === "1";

/** The commands under a heading of `docs/<page>`, up to the next heading. Throws if there is none. */
export async function commandsOf(page: string, heading: string): Promise<string[]> {
  const text = await readFile(join(ROOT, "docs", page), "utf8");
  const section = text.split(/^#+ /m).find((part) => part.startsWith(`${heading}\n`)) ?? "";
  const blocks = [...section.matchAll(/^```\w*\n(.*?)^```/gms)].map((match) => match[1]!).join("");
  const commands = blocks.replaceAll("\\\n", "").split("\n").filter(Boolean);
  if (commands.length === 0) throw new Error(`docs/${page} has no commands under "${heading}"`);
  return commands;
}

/** A working directory with `quorate` on the PATH; it and its programs end with the test. */
export class Terminal {
  readonly folder: string;
  readonly #t: ExecutionContext;
  readonly #environment: Record<string, string>;

  private constructor(t: ExecutionContext, folder: string, environment: Record<string, string>) {
    this.#t = t;
    this.folder = folder;
    this.#environment = environment;
  }

  /** `environment` has the variables that the procedure uses. */
  static async open(t: ExecutionContext, environment: Record<string, string> = {}): Promise<Terminal> {
    t.timeout(PROCEDURE_MS);
    const folder = await mkdtemp(join(tmpdir(), "quorate-procedure-"));
    t.teardown(() => rm(folder, { recursive: true, force: true, maxRetries: 3 }));
    const bin = join(folder, ".bin");
    await mkdir(bin);
    const script = `#!/bin/sh\nexec "${process.execPath}" "${COMMAND}" "$@"\n`;
    await writeFile(join(bin, "quorate"), script, { mode: 0o755 });
    const own = { PATH: bin + delimiter + process.env["PATH"], HOME: folder, KUBECONFIG: "" };
    return new Terminal(t, folder, { ...own, ...environment });
  }

  /** Runs a line to its end; rejects with its output if it fails. */
  async run(line: string): Promise<ProgramResult> {
    const options = { environment: this.#environment, timeoutMs: COMMAND_MS };
    const result = await runProgram("sh", this.#args(line), options);
    if (result.code !== 0) throw new Error(`${line}: exit ${result.code}\n${result.stdout}${result.stderr}`);
    return result;
  }

  /** Starts a line that keeps running; signals reach the command itself. */
  start(line: string): FollowedProgram {
    const program = new FollowedProgram("sh", this.#args(`exec ${line}`), this.#environment);
    this.#t.teardown(async () => void (await program.end()));
    return program;
  }

  #args(line: string): string[] {
    return ["-c", `cd "$0" && ${line}`, this.folder];
  }
}
