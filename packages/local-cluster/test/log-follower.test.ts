import { appendFile, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { LogFollower } from "../src/log-follower.ts";

test("a growing log is read line by line, each once, and on in the file that takes its place", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-log-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const path = join(folder, "m1.log");
  const follower = new LogFollower(path);
  t.deepEqual(await follower.read(), []);
  await writeFile(path, "one\ntwo\nthr");
  t.deepEqual(await follower.read(), ["one", "two"]);
  t.deepEqual(await follower.read(), []);
  await appendFile(path, "ee\n");
  t.deepEqual(await follower.read(), ["three"]);
  await rename(path, `${path}.1`);
  await writeFile(path, "four\n");
  t.deepEqual(await follower.read(), ["four"]);
});

test("a log may have more lines than a call has arguments", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-log-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const path = join(folder, "m1.log");
  await writeFile(path, "a\n".repeat(300_000));
  const follower = new LogFollower(path);
  t.is((await follower.read()).length, 300_000);
  await follower.close();
});
