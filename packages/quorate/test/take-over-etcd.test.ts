import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readdir, readFile, rename, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { takeOverEtcd } from "@quorate/backup/take-over-etcd";
import { freePorts } from "@quorate/base/free-ports";
import { DataDirectory } from "@quorate/disk";
import { openDirectory } from "@quorate/store-server/open-directory";
import test, { type ExecutionContext } from "ava";
import { started } from "./member-fixture.ts";

const bytes = (text: string) => Buffer.from(text);

/** A directory of etcd 3.6.16 after a clean stop, and its log after one more write and a kill. */
interface Recorded {
  readonly db: string;
  readonly log: Readonly<Record<string, string>>;
  readonly logAhead: Readonly<Record<string, string>>;
}

async function recorded(version = "3.6.16"): Promise<Recorded> {
  const file = new URL(`fixtures/etcd-${version}-directory.json.gz`, import.meta.url);
  return JSON.parse(gunzipSync(await readFile(file)).toString()) as Recorded;
}

async function directoryOf(
  t: ExecutionContext,
  { db, log }: Pick<Recorded, "db" | "log">,
  change: (log: Buffer) => Buffer = (file) => file,
): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), "take-over-"));
  t.teardown(() => rm(path, { recursive: true }));
  await mkdir(join(path, "member", "snap"), { recursive: true });
  await mkdir(join(path, "member", "wal"));
  await writeFile(join(path, "member", "snap", "db"), Buffer.from(db, "base64"));
  for (const [name, content] of Object.entries(log)) {
    await writeFile(join(path, "member", "wal", name), change(Buffer.from(content, "base64")));
  }
  return path;
}

test("a member started on etcd's directory goes on with its keys, revisions, users and ids", async (t) => {
  const dataDir = await directoryOf(t, await recorded());
  const [port] = await freePorts(1);
  const settings = { dataDir, name: "m1", initialCluster: `m1=http://127.0.0.1:${port}` };
  const member = await started(t, settings);
  t.is(member.clusterId, 15118495548433857066n);
  t.is(member.id, 13668033151171901709n);
  const { kvs, header } = await member.kv.range({ key: bytes("k"), rangeEnd: bytes("l") });
  t.deepEqual(
    kvs.map(({ key, value, version }) => `${key}=${value}@${version}`),
    ["k1=again@2", ...[2, 3, 4, 5, 6, 7, 8].map((i) => `k${i}=v${i}@1`), "k9=leased@2"],
  );
  t.is(header.revision, 15);
  t.is((await member.kv.range({ key: bytes("k9"), revision: 12 })).kvs.length, 1);
  await t.throwsAsync(member.kv.range({ key: bytes("k9"), revision: 7 }), { code: "COMPACTED" });
  t.is((await member.kv.leases()).length, 1);
  t.is((await member.kv.put({ key: bytes("new"), value: bytes("1") })).header.revision, 16);
  await member.stop();
  const again = await started(t, settings);
  t.is((await again.kv.range({ key: bytes("new") })).count, 1, "what etcd has left counts only once");
});

test("what a killed etcd had logged and not applied is there, in its place", async (t) => {
  const { db, logAhead } = await recorded();
  const dataDir = await directoryOf(t, { db, log: logAhead });
  const [port] = await freePorts(1);
  const member = await started(t, { dataDir, name: "m1", initialCluster: `m1=http://127.0.0.1:${port}` });
  const { kvs, header } = await member.kv.range({ key: bytes("\0"), rangeEnd: bytes("\0") });
  t.is(header.revision, 16);
  t.deepEqual(
    kvs.filter(({ modRevision }) => modRevision === 16).map(({ key, value }) => `${key}=${value}`),
    ["later=x"],
  );
});

test("the directory of a killed etcd 3.7 is taken over, with what only its log holds", async (t) => {
  const dataDir = await directoryOf(t, await recorded("3.7.4"));
  const [port] = await freePorts(1);
  const member = await started(t, { dataDir, name: "m1", initialCluster: `m1=http://127.0.0.1:${port}` });
  const { kvs } = await member.kv.range({ key: bytes("\0"), rangeEnd: bytes("\0") });
  t.deepEqual(
    kvs.map(({ key, value, modRevision }) => `${key}=${value}@${modRevision}`),
    ["a=3@4", "b=2@3", "later=x@5"],
  );
  t.deepEqual(await member.kv.leases(), [kvs[1]!.lease]);
  await t.throwsAsync(member.kv.range({ key: bytes("a"), revision: 2 }), { code: "COMPACTED" });
});

/** All files below a folder, and what is in them. */
async function contentOf(folder: string): Promise<Readonly<Record<string, string>>> {
  const names = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) =>
    entry.isFile(),
  );
  const paths = names.map((entry) => join(entry.parentPath, entry.name)).sort();
  return Object.fromEntries(
    await Promise.all(paths.map(async (path) => [path, (await readFile(path)).toString("base64")])),
  );
}

const open = (dataDir: string, walDir?: string) =>
  openDirectory({ dataDir, name: "m1", ...(walDir === undefined ? undefined : { walDir }) }, () => {});

test("what can't be taken over is left as it is", async (t) => {
  const files = await recorded();
  const dataDir = await directoryOf(t, files, (log) => {
    log[300]! ^= 1;
    return log;
  });
  const before = await contentOf(dataDir);
  await t.throwsAsync(open(dataDir), { code: "ETCD_LOG_DAMAGED" });
  const wal = join(dataDir, "member", "wal");
  await t.throwsAsync(open(dataDir, wal), { code: "ETCD_LOG_DAMAGED" });
  t.deepEqual(await contentOf(dataDir), before);
  t.deepEqual(await readdir(dataDir), ["member"]);
});

test("a directory whose etcd runs is rejected, with its log beside it or elsewhere", async (t) => {
  const dataDir = await directoryOf(t, await recorded());
  const wal = join(dataDir, "member", "wal");
  const [file] = await readdir(wal);
  // Another process that holds a lock on the file, as etcd does.
  const folder = await mkdtemp(join(tmpdir(), "locker-"));
  t.teardown(() => rm(folder, { recursive: true }));
  await symlink(join(wal, file!), join(folder, "LOCK"));
  const script =
    'import("level").then(({ Level }) => new Level(process.argv[1]).open())' +
    '.then(() => console.log("locked"));' +
    "setInterval(() => {}, 1000);";
  const holder = spawn(process.execPath, ["-e", script, folder], { cwd: import.meta.dirname });
  t.teardown(() => holder.kill());
  await once(holder.stdout, "data");
  const refused = {
    code: "DIRECTORY_LOCKED",
    message: /in use by an etcd, which locks .*\.wal: stop it first/,
  };
  await t.throwsAsync(open(dataDir), refused);
  await t.throwsAsync(open(dataDir, wal), refused);
  t.deepEqual(await readdir(dataDir), ["member"]);
  holder.kill();
  await once(holder, "exit");
  await (await open(dataDir)).close();
});

test("etcd's log is found by its own flag, and neither log touches the other", async (t) => {
  const dataDir = await directoryOf(t, await recorded());
  const wal = await mkdtemp(join(tmpdir(), "wal-"));
  t.teardown(() => rm(wal, { recursive: true }));
  await rm(wal, { recursive: true });
  await rename(join(dataDir, "member", "wal"), wal);
  await t.throwsAsync(open(dataDir), { message: /holds no log of etcd: name its folder by --wal-dir/ });
  const before = await contentOf(wal);
  for (let time = 0; time < 2; time++) {
    const directory = await open(dataDir, wal);
    t.is(directory.identity!.memberId, 13668033151171901709n);
    const { log, recovered } = await directory.openLog();
    t.is(recovered.start.index, 27);
    await log.close();
    await directory.close();
  }
  t.like(await contentOf(wal), before);
});

test("an etcd that went on after its data was taken over is taken over anew, or told of", async (t) => {
  const dataDir = await directoryOf(t, await recorded());
  await (await open(dataDir)).close();
  const note = join(dataDir, "taken-over.json");
  const takeOver = JSON.parse(await readFile(note, "utf8"));
  const goOn = () => writeFile(note, JSON.stringify({ ...takeOver, transaction: takeOver.transaction - 1 }));
  await goOn();
  const anew = await open(dataDir);
  t.deepEqual(JSON.parse(await readFile(note, "utf8")), takeOver);
  const { log } = await anew.openLog();
  await log.append({ entries: [{ index: 28, term: 9, type: "normal", data: Buffer.alloc(0) }] });
  await log.close();
  await anew.close();
  await (await open(dataDir)).close();
  await goOn();
  await t.throwsAsync(open(dataDir), {
    code: "DIRECTORY_MISMATCH",
    message: /etcd has written to .*member after/,
  });
});

test("a damaged log of etcd is rejected by name; one that a crash has cut is read up to there", async (t) => {
  const files = await recorded();
  const takenOver = async (change: (log: Buffer) => Buffer) => {
    const directory = await DataDirectory.open({ path: await directoryOf(t, files, change) });
    try {
      await takeOverEtcd(directory, "m1", () => {});
      return directory.identity!.memberId;
    } finally {
      await directory.close();
    }
  };
  const flipped = (log: Buffer): Buffer => {
    log[300]! ^= 1;
    return log;
  };
  await t.throwsAsync(takenOver(flipped), { code: "ETCD_LOG_DAMAGED", message: /\.wal is damaged/ });
  await t.throwsAsync(
    takenOver((log) => log.subarray(0, 0)),
    { code: "ETCD_LOG_DAMAGED", message: /holds no log of etcd/ },
  );
  t.is(await takenOver((log) => log.subarray(0, -16)), 13668033151171901709n);
});
