/** `--audit-log-path=-`, in processes whose stdout the test owns. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, openSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";

const PRELUDE = `
  import { SystemClock } from "@quorate/base";
  import { AuditLogBackend } from "./src/log-backend.ts";
  const settings = { path: "-", mode: "blocking-strict", bufferEvents: 1 };
  const backend = new AuditLogBackend(settings, new SystemClock(), () => {}, { value: 0 });
`;

function run(script: string, stdout: number | "pipe"): ChildProcess {
  const args = ["--input-type=module", "--eval", `${PRELUDE}${script}; await backend.close();`];
  return spawn(process.execPath, args, {
    cwd: new URL("..", import.meta.url),
    env: { ...process.env, UV_THREADPOOL_SIZE: "1" },
    stdio: ["pipe", stdout, "pipe"],
  });
}

async function pathIn(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  t.teardown(() => rm(folder, { recursive: true }));
  return join(folder, "stdout");
}

test("the event of a large list is written to a file while the event loop runs", async (t) => {
  const path = await pathIn(t);
  const file = openSync(path, "w");
  t.teardown(() => closeSync(file));
  // The pool's only thread reads stdin, so a write in the background can't happen before that is closed.
  const script = `
    const { fstatSync, read } = await import("node:fs");
    read(0, () => {});
    const written = backend.write({ head: "[", chunks: [Buffer.from("1,"), Buffer.from("2")], tail: "]" });
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
    console.error("bytes: " + fstatSync(1).size);
    await written;
    await backend.write("{}")`;
  const child = run(script, file);
  t.teardown(() => void child.kill());
  t.is(String((await once(child.stderr!, "data"))[0]), "bytes: 0\n");
  child.stdin!.end();
  await once(child, "exit");
  t.is(await readFile(path, "utf8"), "[1,2]\n{}\n");
});

test("a reader that has gone loses events, and does not end the process", async (t) => {
  const child = run(
    `for await (const _ of process.stdin); console.error("kept: " + await backend.write("{}"))`,
    "pipe",
  );
  await once(child.stdout!.destroy(), "close");
  child.stdin!.end();
  const [stderr, [code]] = await Promise.all([text(child.stderr!), once(child, "exit")]);
  t.deepEqual([stderr, code], ["kept: false\n", 0]);
});

const onLinux = process.platform === "linux" ? test : test.skip;

onLinux("processes that share a full pipe keep each other's lines whole", async (t) => {
  const path = await pathIn(t);
  execFileSync("mkfifo", [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const script = `
    const all = Array.from({ length: 300 }, () => backend.write(JSON.stringify("x".repeat(997))));
    setImmediate(() => console.error("full"));
    await Promise.all(all)`;
  const writers = [0, 1].map(() => {
    const pipe = openSync(path, "w");
    const child = run(script, pipe);
    closeSync(pipe);
    return once(child.stderr!, "data");
  });
  await Promise.all(writers);
  const lines = (await text(new Socket({ fd: reader, writable: false }))).trimEnd().split("\n");
  t.deepEqual([lines.length, new Set(lines.map(({ length }) => length))], [600, new Set([999])]);
});
