import { randomBytes } from "node:crypto";
import { readlinkSync } from "node:fs";
import { type FileHandle, mkdtemp, open, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import test, { type ExecutionContext } from "ava";
import { writeBackupFile } from "../src/backup-file.ts";

async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "durable-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

/** What all open files do, until the test ends. */
async function fileMethods(t: ExecutionContext): Promise<FileHandle> {
  const file = await open(import.meta.filename);
  await file.close();
  const methods = Object.getPrototypeOf(file) as FileHandle;
  const { sync, write } = methods;
  t.teardown(() => Object.assign(methods, { sync, write }));
  return methods;
}

test.serial("a backup is whole though the system takes only a part of each write", async (t) => {
  const methods = await fileMethods(t);
  const { write } = methods;
  methods.write = function (this: FileHandle, bytes: Buffer, at: number, length: number) {
    return write.call<FileHandle, [Buffer, number, number], ReturnType<FileHandle["write"]>>(
      this,
      bytes,
      at,
      Math.min(length, 1000),
    );
  } as FileHandle["write"];
  const path = join(await folderOf(t), "backup.db");
  const chunks = [randomBytes(5000), randomBytes(10), randomBytes(2500)];
  t.is(
    await writeBackupFile(
      path,
      (async function* () {
        yield* chunks;
      })(),
    ),
    7510,
  );
  t.deepEqual(await readFile(path), Buffer.concat(chunks));
});

test.serial("a backup that can't be written to its end is an error and leaves nothing", async (t) => {
  const methods = await fileMethods(t);
  const { write } = methods;
  let taken = 0;
  methods.write = async function (this: FileHandle, bytes: Buffer, at: number, length: number) {
    if (taken >= 3000) throw Object.assign(new Error("no space left"), { code: "ENOSPC" });
    taken += 1000;
    return write.call<FileHandle, [Buffer, number, number], ReturnType<FileHandle["write"]>>(
      this,
      bytes,
      at,
      Math.min(length, 1000),
    );
  } as FileHandle["write"];
  const folder = await folderOf(t);
  const chunks = (async function* () {
    yield randomBytes(5000);
  })();
  await t.throwsAsync(writeBackupFile(join(folder, "backup.db"), chunks), { message: /no space left/ });
  t.deepEqual(await readdir(folder), []);
});

const onLinux = process.platform === "linux" ? test.serial : test.skip;

onLinux("a file and the names of new folders are on stable storage once it is written", async (t) => {
  const methods = await fileMethods(t);
  const { sync } = methods;
  const synced: string[] = [];
  methods.sync = function (this: FileHandle) {
    synced.push(readlinkSync(`/proc/self/fd/${this.fd}`));
    return sync.call(this);
  };
  const folder = await folderOf(t);
  const [pki, kept] = [join(folder, "a", "pki"), join(folder, "a", "pki", "ca.key")];
  await writeFileAtomically(kept, "secret", 0o600);
  for (const place of [folder, join(folder, "a"), pki]) t.true(synced.includes(place), place);
  t.is(synced.at(-1), pki, "after the rename");
  t.is(await readFile(kept, "utf8"), "secret");
});
