import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, openSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import test from "ava";

const onLinux = process.platform === "linux" ? test : test.skip;

onLinux("a log line does not get into a line that process.stdout has begun", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-log-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const path = join(folder, "pipe");
  execFileSync("mkfifo", [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, "w");
  // It reads some of the pipe itself, so that there is room while the long line is unfinished.
  const script = `
    import { readSync } from "node:fs";
    import { LogDestination } from "./src/process/log-destination.ts";
    process.stdout.write("x".repeat(4 << 20) + "\\n");
    readSync(3, Buffer.alloc(1 << 16));
    new LogDestination(1, () => {}).write("logged\\n");
    console.error("done");`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", script], {
    cwd: new URL("..", import.meta.url),
    stdio: ["ignore", writer, "pipe", reader],
  });
  closeSync(writer);
  await once(child.stderr!, "data");
  const lines = (await text(new Socket({ fd: reader, writable: false }))).split("\n");
  t.deepEqual(
    lines.slice(1).map((line) => line.slice(0, 10)),
    ["logged", ""],
  );
});
