import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { Level } from "level";
import { DataDirectory } from "../src/data-directory.ts";
import { checkLevelFiles } from "../src/level-check.ts";
import { OpenManifest, readManifest, versionOf } from "../src/level-manifest.ts";
import { findTableDamage } from "../src/level-table.ts";
import { StoppedDirectory } from "../src/stopped-directory.ts";

const DAMAGED = { code: "STATE_DAMAGED" };

/** A directory whose state has one table of `count` records, and a manifest with an edit that adds it. */
async function filled(t: ExecutionContext, count: number, valueBytes = 100) {
  const path = await mkdtemp(join(tmpdir(), "quorate-check-"));
  t.teardown(() => rm(path, { recursive: true, force: true }));
  const directory = await DataDirectory.open({ path });
  await directory.writeIdentity({ clusterId: 1n, memberId: 2n, name: "m1" });
  const state = await directory.openState();
  await state.store.write(
    Array.from({ length: count }, (_, i) => ({
      type: "put" as const,
      key: Buffer.from(`a key with a long prefix ${String(i).padStart(6, "0")}`),
      value: randomBytes(valueBytes),
    })),
  );
  await state.store.reclaim();
  await state.close();
  await directory.close();
  const folder = join(path, "state", "1");
  const { manifest, tables } = await checkLevelFiles(folder);
  return { path, folder, manifest: join(folder, manifest), table: join(folder, tables[0]!) };
}

function treeOf(path: string): Record<string, string> {
  const entries = readdirSync(path, { recursive: true, withFileTypes: true });
  const contents = entries.map((entry) => {
    const name = join(entry.parentPath, entry.name);
    return [name, entry.isFile() ? readFileSync(name, "base64") : "folder"];
  });
  return Object.fromEntries(contents);
}

async function start(path: string): Promise<void> {
  const directory = await DataDirectory.open({ path });
  try {
    await (await directory.openStateToCheck()).close();
  } finally {
    await directory.close({ asFound: true });
  }
}

test("a changed byte is found wherever it lies in a table", async (t) => {
  const table = readFileSync((await filled(t, 50)).table);
  t.is(findTableDamage(table), undefined);
  const missed = [...table.keys()].filter((at) => {
    table[at]! ^= 1 << (at % 7);
    const damage = findTableDamage(table);
    table[at]! ^= 1 << (at % 7);
    return damage === undefined;
  });
  t.deepEqual(missed, []);
});

test("zeros in a table with a compressed index are rejected by name, also while open", async (t) => {
  const { path, table } = await filled(t, 500, 4000);
  const directory = await DataDirectory.open({ path });
  const state = await directory.openState();
  const found: Error[] = [];
  state.onDamage = (error) => {
    found.push(error);
    return error;
  };
  await state.store.checkFiles();
  writeFileSync(table, readFileSync(table).fill(0, 1_003_520, 1_007_616), { flag: "r+" });
  const named = { ...DAMAGED, message: /\d+\.ldb is damaged: the block at offset \d+ does not match/ };
  await t.throwsAsync(state.store.checkFiles(), named);
  await t.throwsAsync(state.store.reclaim(), named);
  t.is(found.length, 2);
  await state.close();
  await directory.close();
  await t.throwsAsync(start(path), named);
});

test("a manifest that is cut anywhere before its table is rejected, and no table is deleted", async (t) => {
  const { path, folder, manifest } = await filled(t, 50);
  const whole = readFileSync(manifest);
  for (let length = 0; length < 100; length++) {
    writeFileSync(manifest, whole.subarray(0, length));
    await t.throwsAsync(checkLevelFiles(folder), { ...DAMAGED, message: /MANIFEST-\d+ is damaged/ });
  }
  const before = treeOf(path);
  await t.throwsAsync(start(path), DAMAGED);
  t.deepEqual(treeOf(path), before);
});

test("no flipped bit of state.json or member.json is believed", async (t) => {
  const { path } = await filled(t, 1);
  for (const name of ["state/state.json", "member.json"]) {
    const whole = readFileSync(join(path, name));
    for (const at of whole.keys()) {
      writeFileSync(
        join(path, name),
        whole.map((byte, i) => (i === at ? byte ^ 2 : byte)),
      );
      const opening = StoppedDirectory.open(path).then((one) => one.openState().finally(() => one.close()));
      await t.throwsAsync(opening, { message: /\.json (is damaged|has format)/ }, `${name} at ${at}`);
    }
    writeFileSync(join(path, name), whole);
  }
});

test("a state.json without a checksum that names another folder costs no state", async (t) => {
  const { path } = await filled(t, 1);
  writeFileSync(join(path, "state", "state.json"), '{"folder":3,"snapshot":null,"unheld":true}');
  const before = treeOf(path);
  await t.throwsAsync(start(path), { ...DAMAGED, message: /state\.json is damaged: the folder 3/ });
  t.deepEqual(treeOf(path), before);
});

test("a state that is not accepted, or read in a copy, stays as it was byte by byte", async (t) => {
  const { path } = await filled(t, 50);
  for (const content of ['{"folder":1,"snapshot":null,"unheld":true}', '{"folder":1,"snapshot":null}']) {
    writeFileSync(join(path, "state", "state.json"), content);
    const before = treeOf(path);
    await start(path);
    const stopped = await StoppedDirectory.open(path);
    await (await stopped.openState()).store.reclaim();
    await stopped.close();
    t.deepEqual(treeOf(path), before);
  }
});

test("the lock's database is made anew where it is damaged, and still locks", async (t) => {
  const { path } = await filled(t, 1);
  const manifest = () => join(path, "lock", readFileSync(join(path, "lock", "CURRENT"), "utf8").trim());
  const damages = [
    () => truncateSync(join(path, "lock", "CURRENT")),
    () => writeFileSync(manifest(), readFileSync(manifest()).fill(1, 20, 21)),
    () => rmSync(manifest()),
  ];
  for (const damage of damages) {
    damage();
    const directory = await DataDirectory.open({ path });
    await t.throwsAsync(DataDirectory.open({ path }), { code: "DIRECTORY_LOCKED" });
    await directory.close();
  }
});

test("an open store's manifest is parsed edit by edit, across blocks and unfinished appends", async (t) => {
  const { folder } = await filled(t, 1);
  const database = new Level<Buffer, Buffer>(folder, { keyEncoding: "buffer", valueEncoding: "buffer" });
  // Edits hold keys: long ones fill several blocks.
  for (let i = 0; i < 12; i++) {
    await database.put(randomBytes(3_000), Buffer.alloc(1));
    await (database as unknown as { compactRange(from: Buffer, to: Buffer): Promise<void> }).compactRange(
      Buffer.alloc(0),
      Buffer.alloc(4, 0xff),
    );
  }
  await database.close();
  const whole = await readManifest(folder);
  t.true(whole.length > 65_536);
  const path = join(folder, readFileSync(join(folder, "CURRENT"), "utf8").trim());
  const manifest = new OpenManifest(folder);
  for (let end = 0; end < whole.length + 4_999; end += 4_999) {
    writeFileSync(path, whole.subarray(0, end));
    t.deepEqual(await manifest.version(), versionOf(whole.subarray(0, end)));
  }
});
