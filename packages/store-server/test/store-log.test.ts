import fs from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { StoreLog } from "../src/store/store-log.ts";

const LINES = 30_000;

test("lines that can't be written are not kept without end, and their number is told later", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "store-log-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const path = join(folder, "log");
  const log = new StoreLog({ level: "info", format: "json", outputs: [path] });
  const { writeSync } = fs;
  const replace = (write: unknown) => {
    Object.assign(fs, { writeSync: write });
    syncBuiltinESMExports();
  };
  t.teardown(() => replace(writeSync));
  replace(() => {
    throw Object.assign(new Error("no space left"), { code: "ENOSPC" });
  });
  for (let line = 1; line <= LINES; line++) log.info("a line", { line, filling: "0123456789".repeat(10) });
  replace(writeSync);
  log.info("there is room again");
  await new Promise((resolve) => setImmediate(resolve));
  const text = await readFile(path, "utf8");
  t.true(text.length < 1.1 * 2 ** 20);
  const written = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const told = written.find(({ msg }) => msg === "lines that could not be written were dropped");
  const kept = written.filter(({ msg }) => msg === "a line" || msg === "there is room again");
  t.is(told?.lines, LINES + 1 - kept.length);
  t.is(told?.output, path);
});
