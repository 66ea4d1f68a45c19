/** Commands whose stdout or stderr can't be written. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import test from "ava";

const COMMAND = fileURLToPath(new URL("../bin/quorate.mjs", import.meta.url));

/** With `closed`, nobody reads stdout. */
async function run(args: readonly string[], stdout: number | "closed"): Promise<[string, number]> {
  const output = stdout === "closed" ? "pipe" : stdout;
  const child = spawn(process.execPath, [COMMAND, ...args], { stdio: ["ignore", output, "pipe"] });
  child.stdout?.destroy();
  const [stderr, [code]] = await Promise.all([text(child.stderr!), once(child, "exit")]);
  return [stderr, code];
}

test("a reader that has gone is no failure", async (t) => {
  for (const args of [["--help"], ["--version"], ["store", "--help"], ["completion", "bash"]]) {
    t.deepEqual(await run(args, "closed"), ["", 0], args.join(" "));
  }
});

test("a usage error keeps its exit code when nobody reads stderr", async (t) => {
  const child = spawn(process.execPath, [COMMAND, "status", "--nothing"], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  child.stderr.destroy();
  t.deepEqual(await once(child, "exit"), [2, null]);
});

const withFullDevice = existsSync("/dev/full") ? test : test.skip;

withFullDevice("output that a full disk loses is an error of one line", async (t) => {
  const full = openSync("/dev/full", "w");
  t.teardown(() => closeSync(full));
  const line = "quorate: stdout can't be written: ENOSPC: no space left on device, write\n";
  for (const flag of ["--help", "--version"]) t.deepEqual(await run([flag], full), [line, 1]);
});
