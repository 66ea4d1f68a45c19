import { existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { writeBackupFile } from "@quorate/backup/backup-file";
import { etcdSnapshot } from "@quorate/backup/etcd-snapshot";
import { restoreBackup } from "@quorate/backup/restore-backup";
import { revisionKey } from "@quorate/mvcc";
import { ReplicaKv } from "@quorate/replica";
import { openReplica } from "@quorate/store-server/open-replica";
import type { ReplicaSettings } from "@quorate/store-server/start-replica";
import { backUpSurvivor } from "@quorate/store-server/survivor";
import { verifyMember } from "@quorate/store-server/verify-member";
import test, { type ExecutionContext } from "ava";
import { memberSettings } from "./member-fixture.ts";

const KEYS = 40;
const ALL = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };

/** A member in this thread. */
async function open(t: ExecutionContext, settings: ReplicaSettings) {
  const lines: string[] = [];
  const failure = Promise.withResolvers<Error>();
  const member = await openReplica(
    { ...settings, snapshotCount: 5, catchUpEntries: 2, requestTimeoutMs: 30_000 },
    { note: (line) => lines.push(line), failed: failure.resolve },
  );
  let stopped: Promise<void> | undefined;
  const stop = () => (stopped ??= member.stop());
  t.teardown(stop);
  return {
    replica: member.replica,
    kv: new ReplicaKv(member.replica),
    lines,
    failure: failure.promise,
    stop,
  };
}

/** Members that hold `KEYS` keys, and whose logs no longer reach back to the first. */
async function filled(t: ExecutionContext, size: number) {
  const settings = await memberSettings(t, size);
  const members = await Promise.all(settings.map((one) => open(t, one)));
  const put = (_: unknown, i: number) =>
    members[0]!.kv.put({ key: Buffer.from(`k${i}`), value: Buffer.from("v") });
  await Promise.all(Array.from({ length: KEYS }, put));
  for (const { kv, replica } of members) {
    await kv.barrier();
    while (replica.status().logEntries > 10) await delay(10);
  }
  return { settings, members };
}

function cutFile(folder: string, suffix: string, length: number): string {
  const name = readdirSync(folder, { recursive: true, encoding: "utf8" }).find((one) =>
    one.endsWith(suffix),
  )!;
  truncateSync(join(folder, name), length);
  return join(folder, name);
}

test("a member that finds damage while it runs stops, and rebuilds its state from the leader", async (t) => {
  const { settings, members } = await filled(t, 3);
  const { replica, failure, stop } = members[2]!;
  // As a compaction of LevelDB leaves it, which has lost a record: all checksums match.
  await replica.state.disk.write([{ type: "del", key: revisionKey(7, 0) }]);
  await t.throwsAsync(etcdSnapshot(replica.store.freeze()), {
    code: "STATE_DAMAGED",
    message: /start the member again/,
  });
  t.regex(
    (await failure).message,
    /state.1 is damaged: 39 records .* 40 were written; start the member again/,
  );
  await stop();
  const { dataDir } = settings[2]!;
  t.regex(
    (await verifyMember(dataDir)).problems.join(),
    /39 records .* the log is sound, so start the member/,
  );
  await t.throwsAsync(backUpSurvivor(dataDir, `${dataDir}.db`), { code: "STATE_DAMAGED" });
  t.false(existsSync(`${dataDir}.db`));
  await members[0]!.kv.put({ key: Buffer.from("meanwhile"), value: Buffer.from("v") });
  // Its flags no longer name the others.
  const again = await open(t, {
    ...settings[2]!,
    initialCluster: settings[2]!.initialCluster.split(",")[2]!,
  });
  t.regex(
    again.lines.join("\n"),
    /is damaged: .*rebuilding.*\nthe damaged state was rebuilt from the leader/,
  );
  t.is((await again.kv.range(ALL)).count, KEYS + 1);
  t.deepEqual(readdirSync(join(dataDir, "state")), ["2", "state.json"]);
});

test("without a quorum it takes any member's state, and keeps the entries that only it has", async (t) => {
  const { settings, members } = await filled(t, 3);
  const at = members.findIndex(({ replica }) => replica.leader === replica.id);
  const [leader, other] = [members[at]!, (at + 1) % 3];
  await Promise.all(members.filter((one) => one !== leader).map((one) => one.stop()));
  const { lastIndex } = leader.replica.status();
  leader.kv.put({ key: Buffer.from("logged"), value: Buffer.from("v") }).catch(() => {});
  while (leader.replica.status().lastIndex === lastIndex) await delay(5);
  await leader.stop();
  const { dataDir } = settings[at]!;
  const current = cutFile(join(dataDir, "state"), "CURRENT", 3);
  // As an earlier version leaves it.
  rmSync(join(dataDir, "peers.json"));
  await t.throwsAsync(open(t, { ...settings[at]!, rebuildWaitMs: 0 }), {
    code: "STATE_DAMAGED",
    message: /CURRENT is damaged.*no other member has sent its state.*start the other members/,
  });
  t.is(readFileSync(current, "utf8"), "MAN");
  const [again] = await Promise.all([open(t, settings[at]!), open(t, settings[other]!)]);
  t.regex(again.lines.join("\n"), /was rebuilt from member/);
  t.is((await again.kv.range(ALL)).count, KEYS + 1);
});

test("a member whose log is cut or gone does not start, though the others run", async (t) => {
  const { settings, members } = await filled(t, 3);
  await members[2]!.stop();
  const { dataDir } = settings[2]!;
  const segment = cutFile(dataDir, ".wal", 400);
  const { message } = await t.throwsAsync(open(t, settings[2]!), { code: "STATE_DAMAGED" });
  t.true(message.startsWith(`${segment} is damaged: the log ends at entry`), message);
  for (const name of ["log", "state"]) rmSync(join(dataDir, name), { recursive: true });
  await t.throwsAsync(open(t, settings[2]!), { message: /log is damaged: it has no log files; move this/ });
});

test("a restored member does not take its log for all that there is", async (t) => {
  const { settings, members } = await filled(t, 1);
  const restored = { ...settings[0]!, dataDir: `${settings[0]!.dataDir}-restored` };
  const file = `${restored.dataDir}.db`;
  await writeBackupFile(file, (await etcdSnapshot(members[0]!.replica.store.freeze())).chunks);
  await members[0]!.stop();
  await restoreBackup({ ...restored, file, initialClusterToken: "etcd-cluster" });
  writeFileSync(join(restored.dataDir, "state", "state.json"), "");
  await t.throwsAsync(open(t, restored), {
    message: /state\.json is damaged.*restored from its last snapshot/,
  });
});
