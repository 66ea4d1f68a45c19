import { execFile } from "node:child_process";
import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { type Log, ManualClock } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import { AuditLogBackend, type AuditLogSettings } from "../src/log-backend.ts";

const SETTINGS = {
  mode: "blocking-strict",
  bufferEvents: 1_000,
  bytesMax: 100,
  filesMax: 0,
  daysMax: 0,
  compress: false,
} as const;

async function setUp(t: ExecutionContext) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const path = join(folder, "audit.log");
  const clock = new ManualClock();
  const lost = { value: 0 };
  const logged: string[] = [];
  const log: Log = (_level, message) => void logged.push(message);
  const open = (more: Partial<AuditLogSettings> = {}) =>
    new AuditLogBackend({ ...SETTINGS, path, ...more }, clock, log, lost);
  return { folder, path, clock, lost, logged, open };
}

/** 50 bytes with its line end. */
const eventOf = (number: number) => `{${String(number).padStart(47, "0")}}`;
const eventsUpTo = (count: number) => Array.from({ length: count }, (_, number) => eventOf(number));

async function eventsIn(folder: string): Promise<string[]> {
  const texts = (await readdir(folder)).map(async (name) => {
    const bytes = await readFile(join(folder, name));
    return String(name.endsWith(".gz") ? gunzipSync(bytes) : bytes);
  });
  const lines = (await Promise.all(texts)).flatMap((text) => text.split("\n"));
  return lines.filter((line) => line.endsWith("}")).sort();
}

for (const compress of [false, true]) {
  test(`writers that share a file lose no event when it is rotated (compress: ${compress})`, async (t) => {
    const { folder, logged, open } = await setUp(t);
    const writers = [open({ compress }), open({ compress }), open({ compress })];
    for (let at = 0; at < 18; at += writers.length) {
      const kept = await Promise.all(writers.map((writer, index) => writer.write(eventOf(at + index))));
      t.deepEqual(kept, [true, true, true]);
    }
    await Promise.all(writers.map((writer) => writer.close()));
    t.deepEqual(await eventsIn(folder), eventsUpTo(18));
    t.deepEqual(logged, []);
    const rotated = (await readdir(folder)).filter((name) => name !== "audit.log");
    t.true(rotated.length > 0 && rotated.every((name) => name.endsWith(compress ? ".log.gz" : ".log")));
  });
}

test("a writer that died while it rotated the file does not end rotation", async (t) => {
  const { folder, open } = await setUp(t);
  const lock = join(folder, ".audit.log.lock");
  await writeFile(lock, "");
  await utimes(lock, 0, 0);
  const writer = open();
  for (const event of eventsUpTo(4)) await writer.write(event);
  await writer.close();
  t.deepEqual((await readdir(folder)).sort(), ["audit-2026-01-01T00-00-00.000.log", "audit.log"]);
});

test("an old file that can't be deleted fails no request, and other logs' files stay", async (t) => {
  const { folder, logged, open } = await setUp(t);
  await mkdir(join(folder, "audit-2020-01-01T00-00-00.000.log"));
  await writeFile(join(folder, "audit-2021-01-01T00-00-00.000.json"), "");
  const writer = open({ filesMax: 1 });
  for (const event of eventsUpTo(3)) t.true(await writer.write(event));
  await writer.close();
  t.true((await readdir(folder)).includes("audit-2021-01-01T00-00-00.000.json"));
  t.deepEqual(logged, ["rotated audit logs can't be deleted or compressed"]);
});

test("a log that can't be written is reported once, and so are the events lost at the end", async (t) => {
  const { folder, clock, lost, logged, open } = await setUp(t);
  const writer = open({ path: folder, mode: "blocking", bytesMax: 0 });
  for (const event of eventsUpTo(200)) {
    writer.write(event);
    clock.advance(500);
    await nextTurn();
  }
  await writer.close();
  t.deepEqual(logged, ["audit events can't be written", "audit events are lost"]);
  t.is(lost.value, 200);
});

(process.platform === "win32" ? test.skip : test)("a write that breaks off repeats no event", async (t) => {
  const { folder, path } = await setUp(t);
  const script = `
    import { renameSync } from "node:fs";
    import { AuditLogBackend } from "${new URL("../src/log-backend.ts", import.meta.url)}";
    const settings = ${JSON.stringify({ ...SETTINGS, path, mode: "blocking", bytesMax: 0 })};
    const makeRoom = (level) => {
      if (level !== "error") return;
      renameSync(settings.path, settings.path + ".1");
      setImmediate(() => writer.close());
    };
    const clock = { setTimer: () => ({ cancel() {} }) };
    const writer = new AuditLogBackend(settings, clock, makeRoom, { value: 0 });
    for (const event of ${JSON.stringify(eventsUpTo(30))}) writer.write(event);`;
  // A limit of 1 KiB on the size of files stands in for a full disk.
  const limited = 'ulimit -f 1 && exec "$0" --input-type=module -e "$1"';
  await promisify(execFile)("bash", ["-c", limited, process.execPath, script]);
  t.deepEqual(await eventsIn(folder), eventsUpTo(30));
});

test("a list of more than the buffer's size displaces no other event", async (t) => {
  const { path, lost, open } = await setUp(t);
  const backend = open({ bytesMax: 0 });
  const chunks = Array<Buffer>(65).fill(Buffer.alloc(1 << 20, " "));
  const kept = [backend.write({ head: "[", chunks, tail: "]" }), backend.write("1")];
  t.deepEqual(await Promise.all(kept), [true, true]);
  await backend.close();
  const lines = (await readFile(path, "latin1")).trimEnd().split("\n");
  t.deepEqual([lines.map((line) => JSON.parse(line)), lost.value], [[1, []], 0]);
});

for (const mode of ["blocking", "blocking-strict"] as const) {
  test(`a large list that can't be written is counted as lost (${mode})`, async (t) => {
    const { path, lost, open } = await setUp(t);
    await mkdir(path);
    const backend = open({ mode, bytesMax: 0 });
    t.is(await backend.write({ head: "[", chunks: [Buffer.from("1")], tail: "]" }), mode === "blocking");
    await backend.close();
    t.is(lost.value, 1);
  });
}
