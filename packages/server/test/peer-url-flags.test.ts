import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { parseServeArgs } from "../src/flags/check-serve-args.ts";
import { completeFlags } from "../src/flags/complete-flags.ts";

async function warningsOf(t: ExecutionContext, ownUrl: string, ...args: string[]): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-flags-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const { flags, given } = parseServeArgs(
    [`--data-dir=${folder}`, "--name=m1", `--initial-cluster=m1=${ownUrl}`, ...args],
    (message) => new Error(message),
  );
  return (await completeFlags(flags, [...given])).warnings.join("\n");
}

test("a member warns if the others would call it where it does not listen", async (t) => {
  const url = "https://10.0.0.1:2380";
  t.regex(await warningsOf(t, url), /call https:\/\/10\.0\.0\.1:2380, .* set --listen-peer-urls/);
  t.notRegex(await warningsOf(t, url, "--listen-peer-urls=https://0.0.0.0:2380"), /--listen-peer-urls/);
  t.notRegex(await warningsOf(t, "https://localhost:2380"), /--listen-peer-urls/);
});
