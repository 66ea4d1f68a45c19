import { once } from "node:events";
import { cp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { backupSettingsOf } from "@quorate/backup/backup-settings";
import { listBackup } from "@quorate/backup/list-backup";
import { readKeysFromBackup } from "@quorate/backup/read-keys";
import { restoreMember } from "@quorate/backup/restore-backup";
import { withMoment } from "@quorate/backup/restore-moment";
import type { Moment } from "@quorate/backup/timelines";
import { verifyBackup } from "@quorate/backup/verify-backup";
import { ReplicaKv } from "@quorate/replica";
import { openReplica } from "@quorate/store-server/open-replica";
import { storeMetrics } from "@quorate/store-server/store-metrics";
import test, { type ExecutionContext } from "ava";
import { pointInTime } from "../src/commands/snapshot/moment-flags.ts";
import { memberSettings, temporaryFolder } from "./member-fixture.ts";

type Settings = Parameters<typeof openReplica>[0];
type Member = Awaited<ReturnType<typeof open>>;

const bytes = (text: string) => Buffer.from(text);
const HOUR_MS = 3_600_000;

async function until(holds: () => unknown): Promise<void> {
  for (const end = Date.now() + 90_000; !(await holds()); await pause(5)) {
    if (Date.now() > end) throw new Error(`never: ${holds}`);
  }
}

/** A moment after all that has happened, and before all that will. */
async function moment(): Promise<number> {
  const time = Date.now() + 1;
  await until(() => Date.now() > time);
  return time;
}

async function open(t: ExecutionContext, settings: Settings) {
  const { replica, stop } = await openReplica(settings, { note: () => {}, failed: (error) => t.log(error) });
  t.teardown(() => stop());
  const kv = new ReplicaKv(replica);
  const backup = () => replica.status().backup!;
  return {
    replica,
    kv,
    stop,
    backup,
    put: async (key: string, value = key) => (await kv.put({ key: bytes(key), value: bytes(value) })).header,
    uploaded: async () => {
      const time = await moment();
      await until(() => (backup().until ?? 0) >= time);
    },
  };
}

async function cluster(t: ExecutionContext, size: number, backup: object = {}, more: object = {}) {
  const all = await memberSettings(t, size);
  const url = join(dirname(all[0]!.dataDir), "backup");
  const defaults = { url, snapshotIntervalMs: HOUR_MS, retentionMs: HOUR_MS, uploadIntervalMs: 40 };
  const settings = all.map((one): Settings => ({ ...one, ...more, backup: { ...defaults, ...backup } }));
  const members = await Promise.all(settings.map((one) => open(t, one)));
  const leader = await leaderOf(members);
  await leader.uploaded();
  return { url, settings, members, leader };
}

async function leaderOf(members: readonly Member[]): Promise<Member> {
  const find = () => members.find(({ replica }) => replica.leader === replica.id);
  await until(find);
  return find()!;
}

async function keysAt(url: string, at: Moment, keyFile?: string): Promise<string[]> {
  const { kvs } = await readKeysFromBackup({ url, keyFile }, { prefix: "", ...at });
  return kvs.map(({ key }) => String(key));
}

async function verify(t: ExecutionContext, url: string) {
  return verifyBackup({ url }, { folder: join(await temporaryFolder(t), "scratch") });
}

async function filesOf(url: string, kind: string): Promise<string[]> {
  const folder = join(url, (await readdir(url)).sort().at(-1)!, kind);
  return (await readdir(folder)).sort().map((name) => join(folder, name));
}

async function restored(t: ExecutionContext, from: Settings, at: Moment): Promise<Member> {
  const dataDir = join(await temporaryFolder(t), "member");
  const target = { ...from, dataDir, initialClusterToken: "t" };
  await withMoment(from.backup!, { ...at, folder: `${dataDir}.scratch` }, (state) =>
    restoreMember(state, target),
  );
  return open(t, target);
}

test.serial(
  "a moment has what was acknowledged before and nothing begun after, through an outage and a failover",
  async (t) => {
    const { url, members, leader } = await cluster(t, 3);
    const others = members.filter((member) => member !== leader);
    const record: { key: string; begun: number; acknowledged: number }[] = [];
    let isOver = false;
    const writers = others.map(async (member, writer) => {
      for (let i = 0; !isOver; i++, await pause(3)) {
        const write = { key: `w${writer}/${i}`, begun: Date.now(), acknowledged: Infinity };
        record.push(write);
        if (await member.put(write.key).catch(() => undefined)) write.acknowledged = Date.now();
      }
    });
    const times: number[] = [];
    const write = async (): Promise<void> => {
      for (const step of [1, 2]) {
        const count = record.length + 5 * step;
        await until(() => record.length > count);
        times.push(Date.now());
      }
    };
    await write();
    await rename(url, `${url}.away`);
    await until(() => leader.backup().problem);
    await write();
    t.regex(leader.backup().problem!, /does not exist/);
    t.regex(await storeMetrics(leader.replica.status()), /^quorate_backup_healthy 0$/m);
    await leader.kv.compact({ revision: leader.replica.store.revision });
    leader.replica.fail(new Error("crashed, as the test wants"));
    await leader.stop();
    const next = await leaderOf(others);
    await write();
    await rename(`${url}.away`, url);
    await write();
    isOver = true;
    await Promise.all(writers);
    await next.uploaded();
    t.is(next.backup().problem, undefined);
    for (const time of times) {
      const keys = new Set(await keysAt(url, { time }));
      t.true(keys.size > 0);
      const wrong = record.filter(({ key, begun, acknowledged }) =>
        keys.has(key) ? begun >= time : acknowledged < time,
      );
      t.deepEqual(wrong, []);
    }
    t.is((await listBackup({ url })).spans.length, 1);
  },
);

test.serial(
  "a restore has the leases and users of its moment, and revisions move forward over restores at one URL",
  async (t) => {
    const { url, settings, leader } = await cluster(t, 1);
    const { id } = await leader.kv.leaseGrant({ id: 0n, ttlSeconds: 600 });
    const { header } = await leader.kv.put({ key: bytes("app/leased"), value: bytes("last"), lease: id });
    await leader.replica.propose({ op: "auth", request: { type: "role-add", role: "reader" } });
    const time = await moment();
    await leader.kv.leaseRevoke(id);
    await leader.replica.propose({ op: "auth", request: { type: "role-delete", role: "reader" } });
    await leader.put("app/later");
    await leader.put("other");
    await leader.stop();

    const past = await readKeysFromBackup({ url }, { prefix: "app/" });
    t.deepEqual(
      past.kvs.map(({ key }) => String(key)),
      ["app/later"],
    );
    t.like(past.deleted, [{ kv: { value: bytes("last") }, deletedAtRevision: header.revision + 1 }]);
    t.true(past.deleted[0]!.deletedAt! >= time);
    t.deepEqual(await keysAt(url, { revision: header.revision }), ["app/leased"]);
    await t.throwsAsync(keysAt(url, { time: Date.now() + HOUR_MS }), { code: "NOT_IN_BACKUP" });

    const first = await restored(t, settings[0]!, { time });
    t.deepEqual([...first.replica.store.leases.find(id)!.keys], ["app/leased"]);
    await t.throwsAsync(
      first.replica.propose({ op: "auth", request: { type: "role-add", role: "reader" } }),
      {
        message: /already exists/,
      },
    );
    await first.uploaded();
    const { revision } = await first.put("of-first");
    const timeOfFirst = await moment();
    await first.stop();
    const second = await restored(t, settings[0]!, { time });
    t.true(second.replica.store.revision > revision);
    await second.uploaded();
    t.is(new Set((await listBackup({ url })).spans.map(({ timeline }) => timeline)).size, 3);
    t.deepEqual(await keysAt(url, { time: timeOfFirst }), ["app/leased", "of-first"]);
    t.deepEqual(await keysAt(url, {}), ["app/leased"]);
  },
);

test.serial(
  "every missing or damaged object is named, and the moments before it stay restorable",
  async (t) => {
    const { url, leader } = await cluster(t, 1);
    const times: number[] = [];
    const heads: Buffer[] = [];
    for (const key of ["a", "b", "c"]) {
      await leader.put(key);
      times.push(await moment());
      await leader.uploaded();
      heads.push(await readFile(join(url, leader.backup().timeline!, "head.json")));
    }
    await leader.stop();
    t.like(await verify(t, url), [{ problems: [], latest: { keys: 3 } }]);
    const [b, c] = (await filesOf(url, "changes")).slice(-2) as [string, string];
    const [snapshot] = (await filesOf(url, "snapshots")) as [string];
    const head = join(dirname(dirname(b)), "head.json");
    const flip = (content: Buffer) =>
      content.map((byte, at) => (at === content.length - 30 ? byte ^ 1 : byte));
    const swapped = await readFile(c);
    const changes = [undefined, flip, (content: Buffer) => content.subarray(0, -21), () => swapped];
    for (const file of [b, c, snapshot, head]) {
      const content = await readFile(file);
      for (const change of file === b ? changes : changes.slice(0, 2)) {
        await (change ? writeFile(file, change(content)) : rm(file));
        const name = !change && file.endsWith(".seg") ? `*-${file.split("-").at(-2)}-*.seg` : file;
        const error = await t.throwsAsync(keysAt(url, {}));
        t.true(error.message.includes(name), error.message);
        t.true((await verify(t, url))[0]!.problems.some((problem) => problem.includes(name)));
        if (file === b) await t.throwsAsync(keysAt(url, { time: times[2] }));
        if (file === c) t.deepEqual(await keysAt(url, { time: times[0] }), ["a"]);
      }
      await writeFile(file, content);
    }
    // As after a crash between a segment and the head.
    await writeFile(head, heads[1]!);
    t.deepEqual(await keysAt(url, { revision: 4 }), ["a", "b", "c"]);
  },
);

test.serial("the log is kept for a backlog; retention leaves a chain that verifies", async (t) => {
  const small = { snapshotCount: 10, catchUpEntries: 5, heartbeatMs: 10 };
  const { url, leader } = await cluster(t, 1, { snapshotIntervalMs: 150, retentionMs: 400 }, small);
  const [oldest] = await filesOf(url, "snapshots");
  await rename(url, `${url}.away`);
  const index = leader.replica.store.appliedIndex;
  await Promise.all(Array.from({ length: 100 }, (_, i) => leader.put(`k${i}`)));
  await until(() => leader.backup().failures > 2);
  t.true(leader.replica.log.firstIndex() <= index + 1);
  await rename(`${url}.away`, url);
  await until(() => leader.replica.log.firstIndex() > index + 1);
  const [segment] = await filesOf(url, "changes");
  await until(async () => {
    await leader.kv.compact({ revision: (await leader.put("busy")).revision });
    return (await filesOf(url, "changes"))[0] !== segment;
  });
  await leader.stop();
  t.false((await filesOf(url, "snapshots")).includes(oldest!));
  const [result] = await verify(t, url);
  t.like(result, { problems: [], gaps: [], latest: { keys: 101 } });
  t.true(result!.snapshots > 1);
});

/** The URL of an S3 bucket that lists the names of its uploads, and refuses to delete them. */
async function bucketWithoutDelete(t: ExecutionContext): Promise<string> {
  const keys = new Set<string>();
  const server = createServer(async (request, response) => {
    await once(request.resume(), "end");
    const { pathname, searchParams } = new URL(request.url!, "http://s3");
    const prefix = searchParams.get("prefix");
    if (request.method === "PUT") keys.add(pathname.slice("/backups/".length));
    else if (prefix !== null) {
      const listed = [...keys].filter((key) => key.startsWith(prefix));
      const contents = listed.map((key) => `<Contents><Key>${key}</Key></Contents>`).join("");
      response.write(`<ListBucketResult><Name>backups</Name>${contents}</ListBucketResult>`);
    } else if (request.method === "GET")
      response.writeHead(404).write("<Error><Code>NoSuchKey</Code></Error>");
    else response.writeHead(403).write("<Error><Code>AccessDenied</Code></Error>");
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  return `s3://backups?endpoint=http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.serial("snapshots go on where the bucket refuses to delete expired ones", async (t) => {
  const { env } = process;
  t.teardown(() => Object.assign(process, { env }));
  // With these the SDK asks no other source for credentials.
  const credentials = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret", AWS_PROFILE: "" };
  process.env = { ...env, ...credentials, AWS_EC2_METADATA_DISABLED: "true" };
  const url = await bucketWithoutDelete(t);
  const { leader } = await cluster(t, 1, { url, snapshotIntervalMs: 40, retentionMs: 1 });
  await until(async () => (await leader.put("busy")) && leader.backup().problem);
  const { snapshotTime } = leader.backup();
  await until(async () => (await leader.put("busy")) && leader.backup().snapshotTime! > snapshotTime!);
  t.regex(leader.backup().problem!, /AccessDenied/);
  await leader.stop();
});

test.serial(
  "a time that was never uploaded is rejected, and so is one whose writes lost their times",
  async (t) => {
    const { url, settings, leader } = await cluster(
      t,
      1,
      {},
      { snapshotCount: 10, catchUpEntries: 5, heartbeatMs: 10 },
    );
    await leader.stop();
    const without = { ...settings[0]!, backup: undefined };
    const brief = await open(t, without);
    await brief.put("untimed");
    const untimed = await moment();
    await brief.put("untimed-too");
    await brief.stop();
    const again = await open(t, settings[0]!);
    await again.uploaded();
    await again.stop();
    const { message } = await t.throwsAsync(keysAt(url, { time: untimed }), {
      message: /times of the writes/,
    });
    t.deepEqual(await keysAt(url, { time: Date.parse(/ and (\S+Z)/.exec(message)![1]!) }), [
      "untimed",
      "untimed-too",
    ]);

    const long = await open(t, without);
    const { appliedIndex } = long.replica.store;
    await Promise.all(Array.from({ length: 50 }, (_, i) => long.put(`k${i}`)));
    await until(() => long.replica.log.firstIndex() > appliedIndex + 5);
    const time = await moment();
    await long.stop();
    await (await open(t, settings[0]!)).uploaded();
    await t.throwsAsync(keysAt(url, { time }), { code: "NOT_IN_BACKUP", message: /could not upload/ });
    t.is((await keysAt(url, {})).length, 52);
    t.is((await readKeysFromBackup({ url }, { prefix: "", deletedSince: 0 })).kvs.length, 52);
    t.like(await listBackup({ url }), { spans: { length: 2 }, problems: [] });
  },
);

test.serial(
  "append times survive a restart, and a rolled-back cluster begins another timeline",
  async (t) => {
    const { url, settings, leader } = await cluster(t, 1);
    const { dataDir } = settings[0]!;
    await rename(url, `${url}.away`);
    await leader.put("before");
    const time = await moment();
    await leader.put("after");
    await leader.stop();
    await rename(`${url}.away`, url);
    await cp(dataDir, `${dataDir}.copy`, { recursive: true });
    const again = await open(t, settings[0]!);
    await again.put("rolled-back");
    await again.uploaded();
    await again.stop();
    t.deepEqual(await keysAt(url, { time }), ["before"]);
    const copy = await open(t, { ...settings[0]!, dataDir: `${dataDir}.copy` });
    await copy.put("instead");
    await copy.uploaded();
    t.not(copy.backup().timeline, again.backup().timeline);
    t.deepEqual(await keysAt(url, {}), ["after", "before", "instead"]);
  },
);

test.serial("an encrypted backup shows no value and needs its key", async (t) => {
  const folder = await temporaryFolder(t);
  const [keyFile, other] = [join(folder, "key"), join(folder, "other")];
  await writeFile(keyFile, `\ufeff${Buffer.alloc(32, 1).toString("base64")}\r\n`);
  await writeFile(other, Buffer.alloc(32, 2).toString("hex"));
  const { url, leader, settings } = await cluster(t, 1, { keyFile });
  await leader.put("secret", "hunter2");
  await leader.stop();
  for (const file of await filesOf(url, "changes")) t.false((await readFile(file)).includes("hunter2"));
  t.deepEqual(await keysAt(url, {}, keyFile), ["secret"]);
  for (const wrong of [undefined, other]) await t.throwsAsync(keysAt(url, {}, wrong), { code: "BACKUP_KEY" });
  const rotated = await open(t, { ...settings[0]!, backup: { ...settings[0]!.backup!, keyFile: other } });
  await rotated.uploaded();
  await rotated.kv.deleteRange({ key: bytes("secret") });
  await rotated.stop();
  const { deleted } = await readKeysFromBackup({ url, keyFile: other }, { prefix: "", deletedSince: 0 });
  t.is(deleted.length, 1);
  await writeFile(other, "a password of exactly 32 letters");
  await t.throwsAsync(keysAt(url, {}, other), { code: "BAD_FLAGS" });
});

test("bad URLs, durations and times are rejected", (t) => {
  for (const url of [
    "",
    "gs://b",
    "s3:b",
    "s3://a:secret@b",
    "s3://b?regoin=x",
    "s3://b?endpoint=host:1",
    "file://b/c",
  ]) {
    t.notRegex(t.throws(() => backupSettingsOf({ url }), { code: "BAD_FLAGS" }).message, /:secret/);
  }
  t.throws(() => backupSettingsOf({ retentionMs: HOUR_MS }), { message: /without --backup-url/ });
  t.throws(() => backupSettingsOf({ url: "b", snapshotIntervalMs: 0 }), { message: /less than a second/ });
  t.is(pointInTime("2026-03-01 15:30:00.0005+01:00"), Date.UTC(2026, 2, 1, 14, 30) + 0.5);
  for (const time of ["2026-03-01T14:30:00", "2026-02-30T00:00:00Z", "yesterday", "5"])
    t.throws(() => pointInTime(time));
});
