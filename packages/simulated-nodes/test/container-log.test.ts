import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { ContainerLog, type LogReading } from "../src/containers/container-log.ts";

const ALL: LogReading = {
  ...{ follow: false, timestamps: false, tailLines: undefined, limitBytes: undefined, sinceMs: undefined },
};

async function newLog(t: ExecutionContext): Promise<ContainerLog> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-log-"));
  t.teardown(() => rm(folder, { recursive: true }));
  return new ContainerLog(join(folder, "0.log"));
}

const write = (log: ContainerLog, text: string) =>
  new Promise<void>((done) => log.input("stdout").end(text, () => done()));

async function read(log: ContainerLog, reading: Partial<LogReading> = {}): Promise<string> {
  const pieces: Buffer[] = [];
  for await (const piece of log.read({ ...ALL, ...reading }, new AbortController().signal))
    pieces.push(piece);
  return Buffer.concat(pieces).toString();
}

test("a log gives back every byte, lines without an end and long ones too", async (t) => {
  const log = await newLog(t);
  const text = `first\n\n${"long ".repeat(10_000)}\nlast without an end`;
  await write(log, text);
  t.is(await read(log), text);
  t.is(await read(log, { limitBytes: 8 }), text.slice(0, 8));
});

test("the last lines are found from the end, however long the log is", async (t) => {
  const log = await newLog(t);
  const lines = Array.from({ length: 10_000 }, (_, at) => `line ${at}\n`);
  await write(log, lines.join(""));
  for (const count of [0, 1, 7, 5_000, 10_000, 20_000]) {
    t.is(await read(log, { tailLines: count }), count === 0 ? "" : lines.slice(-count).join(""));
  }
});

test("timestamps are shown, and count for what is too old", async (t) => {
  const log = await newLog(t);
  await write(log, "now\n");
  t.regex(await read(log, { timestamps: true }), /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z now\n$/);
  t.is(await read(log, { sinceMs: Date.now() + 60_000 }), "");
});

test("who follows a log sees all that comes, in the next file too, to its end", async (t) => {
  const log = await newLog(t);
  await write(log, "before\n");
  const followed = read(log, { follow: true });
  const megabyte = `${"x".repeat(1023)}\n`.repeat(1024);
  for (let count = 0; count < 12; count++) await write(log, megabyte);
  await write(log, "after\n");
  await log.end();
  const text = await followed;
  t.is(text.length, 12 * megabyte.length + 13);
  t.true(text.startsWith("before\n") && text.endsWith("after\n"));
});
