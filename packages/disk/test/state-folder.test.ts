import { randomBytes } from "node:crypto";
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { Level } from "level";
import { NodeFileSystem } from "../src/node-file-system.ts";
import { StateFolder } from "../src/state-folder.ts";
import { appendChecksum } from "../src/value-checksum.ts";

const COUNT = 600;
const SIZES = { writeBufferBytes: 2 ** 18, tableBytes: 2 ** 20 };
const [FIRST, LAST] = [Buffer.alloc(1), Buffer.from([0xff])];

/** As records of revisions have them. */
function keyOf(index: number): Buffer {
  const key = Buffer.alloc(13);
  key[0] = "r".charCodeAt(0);
  key.writeUInt32BE(index, 5);
  return key;
}

/**
 * A state as 0.1.0 wrote it at first: all records but the first are deleted while a reader is open. With
 * `isBack`, LevelDB has brought one back since.
 */
async function heldState(t: ExecutionContext, isBack: boolean): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), "quorate-state-"));
  t.teardown(() => rm(path, { recursive: true, force: true }));
  await mkdir(join(path, "1"));
  await writeFile(join(path, "state.json"), '{"folder":1,"snapshot":null}');
  const level = new Level<Buffer, Buffer>(join(path, "1"), {
    ...{ keyEncoding: "buffer", valueEncoding: "buffer" },
    ...{ writeBufferSize: SIZES.writeBufferBytes, maxFileSize: SIZES.tableBytes },
  });
  const compact = async () => {
    const database = level as unknown as { compactRange(start: Buffer, end: Buffer): Promise<void> };
    for (let time = 0; time < 2; time++) await database.compactRange(FIRST, LAST);
  };
  const put = (index: number) => {
    const key = keyOf(index);
    return level.put(key, appendChecksum(key, randomBytes(4052)));
  };
  for (let index = 0; index < COUNT; index++) await put(index);
  const reader = level.iterator();
  await reader.next();
  await level.batch(
    Array.from({ length: COUNT - 1 }, (_, index) => ({ type: "del" as const, key: keyOf(index + 1) })),
  );
  await compact();
  await reader.close();
  if (isBack) {
    await put(0);
    await compact();
  }
  await level.close();
  return path;
}

async function keysOf(state: StateFolder): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of state.store.pages({}))
    keys.push(...page.map(([key]) => Buffer.from(key).toString("hex")));
  return keys;
}

test("a deleted record that was brought back before is found, and gone again", async (t) => {
  const path = await heldState(t, true);
  const state = await StateFolder.open(new NodeFileSystem(), path, SIZES);
  t.is(state.rewrite?.records, 1);
  t.true(state.rewrite!.dropped.length > 0, "the fault did not show: the test needs other sizes");
  t.deepEqual(await keysOf(state), [keyOf(0).toString("hex")]);
  await state.close();
});

test("what is hidden in an old state never comes back, and the state is rewritten once", async (t) => {
  const path = await heldState(t, false);
  for (const isFirst of [true, false]) {
    const state = await StateFolder.open(new NodeFileSystem(), path, SIZES);
    t.is(state.rewrite !== undefined, isFirst);
    const key = keyOf(0);
    await state.store.write([{ type: "put", key, value: randomBytes(4052) }]);
    await state.store.reclaim();
    t.deepEqual(await keysOf(state), [key.toString("hex")]);
    await state.close();
  }
  t.like(JSON.parse(await readFile(join(path, "state.json"), "utf8")), { folder: 2, unheld: true });
});

test("what was found deleted is not forgotten where the rewrite is interrupted", async (t) => {
  const path = await heldState(t, true);
  const file = join(path, "state.json");
  const fs = new NodeFileSystem();
  const rename = fs.rename.bind(fs);
  let renames = 0;
  fs.rename = async (from, to) => {
    if (++renames === 2) throw Object.assign(new Error("no space"), { code: "ENOSPC" });
    await rename(from, to);
  };
  const first = await StateFolder.open(fs, path, SIZES);
  t.is(first.rewrite, undefined);
  t.true(first.isRewriteDue);
  await first.close();
  t.like(JSON.parse(await readFile(file, "utf8")), { folder: 1 });
  const second = await StateFolder.open(new NodeFileSystem(), path, SIZES);
  t.false(second.isRewriteDue);
  t.deepEqual(await keysOf(second), [keyOf(0).toString("hex")]);
  await second.close();
});

test("a rebuild removes the folder of an interrupted one, and keeps the damaged state", async (t) => {
  const root = await mkdtemp(join(tmpdir(), "quorate-state-"));
  t.teardown(() => rm(root, { recursive: true, force: true }));
  const [path, killed] = [join(root, "state"), join(root, "killed")];
  const fs = new NodeFileSystem();
  await (await StateFolder.open(fs, path)).close();
  await writeFile(join(path, "state.json"), "damaged");
  const interrupted = StateFolder.rebuild(fs, path, {}, async () => {
    await cp(path, killed, { recursive: true });
    throw new Error("interrupted");
  });
  await t.throwsAsync(interrupted, { message: /interrupted/ });
  t.deepEqual(await readdir(path), ["1", "state.json"]);

  const state = await StateFolder.rebuild(fs, killed, {}, async () => {
    t.deepEqual(await readdir(killed), ["1", "2", "2.rebuilding", "state.json"]);
    return { index: 1, term: 1 };
  });
  await state.accept();
  await state.close();
  t.deepEqual(await readdir(killed), ["2", "state.json"]);
});
