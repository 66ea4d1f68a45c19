import test from "ava";
import { runCommand } from "./run-command.ts";

test("--smoke goes through every phase, and the new follower has all keys", async (t) => {
  const end = await runCommand("size.ts", ["--smoke"]);
  t.is(end.code, 0, end.stdout + end.stderr);
  const phases = [...end.stdout.matchAll(/^\| ([a-z ]+) \| \d/gm)].map(([, name]) => name);
  t.deepEqual(phases, ["fill", "start", "backup", "compaction", "new follower"]);
});
