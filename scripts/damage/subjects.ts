/** The data directories that are damaged, each written by a real member, and what they must serve. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "../../packages/base/src/contract/free-ports.ts";
import { type Random, seededRandom } from "../../packages/base/src/index.ts";
import { DataDirectory } from "../../packages/disk/src/index.ts";
import { ReplicaKv } from "../../packages/replica/src/replica-kv.ts";
import { openReplica } from "../../packages/store-server/src/replica/open-replica.ts";
import type { OpenReplica } from "../../packages/store-server/src/replica/replica-control.ts";
import type { ReplicaSettings } from "../../packages/store-server/src/replica/replica-settings.ts";

/** A stopped member. */
export interface Subject {
  readonly name: string;
  readonly settings: ReplicaSettings;
  /** The directory without damage. */
  readonly whole: string;
  readonly content: string;
  /** Whether a damaged state must be rebuilt, and not refused. */
  readonly canRebuild: boolean;
  /** Whether other members run and remember what this one has acknowledged. */
  readonly hasPeers: boolean;
}

const LEASES = [1n, 2n, 3n];
const ROUNDS = 3;
const TRIMMED = { snapshotCount: 10, catchUpEntries: 5 };
const bytes = (text: string): Buffer => Buffer.from(text);

function open(settings: ReplicaSettings): Promise<OpenReplica> {
  return openReplica(settings, {
    note: () => {},
    failed: (error) => {
      throw error;
    },
  });
}

/** All that clients can read: keys now and at the compaction, leases, roles. */
export async function contentOf({ replica }: OpenReplica): Promise<string> {
  const kv = new ReplicaKv(replica);
  const all = { key: bytes("\0"), rangeEnd: bytes("\0") };
  const now = await kv.range(all);
  const { store } = replica;
  const past = await kv.range({ ...all, revision: store.compactRevision });
  const keys = [now, past].flatMap(({ kvs }) =>
    kvs.map((one) =>
      [one.key, Buffer.from(one.value).toString("base64"), one.modRevision, one.version, one.lease].join(),
    ),
  );
  const leases = LEASES.map((id) => store.leases.find(id)?.ttlSeconds);
  return JSON.stringify([now.header.revision, store.compactRevision, keys, leases, store.auth.revision]);
}

/** Half of it compresses. */
function randomValue(random: Random): Buffer {
  const value = Buffer.alloc(100 + random.int(1500), "value");
  for (let at = value.length >> 1; at < value.length; at++) value[at] = random.int(256);
  return value;
}

async function write({ replica }: OpenReplica, round: number, random: Random): Promise<void> {
  const kv = new ReplicaKv(replica);
  const lease = LEASES[round]!;
  await kv.leaseGrant({ id: lease, ttlSeconds: 86_400 });
  await replica.propose({ op: "auth", request: { type: "role-add", role: `role-${round}` } });
  await Promise.all(
    Array.from({ length: 100 }, (_, i) => {
      const key = bytes(`key/${random.int(200)}`);
      if (i % 10 === 9) return kv.deleteRange({ key });
      return kv.put({ key, value: randomValue(random), lease: i % 20 === 0 ? lease : 0n });
    }),
  );
  await kv.compact({ revision: replica.store.revision - 40, physical: true });
  if (round === 1) await kv.leaseRevoke(LEASES[0]!);
}

/** Each start turns LevelDB's write log into a table. Resolves with the member of the last round, running. */
async function fill(settings: ReplicaSettings): Promise<OpenReplica> {
  const random = seededRandom(1);
  for (let round = 0; ; round++) {
    const member = await open(settings);
    await write(member, round, random);
    while (settings.snapshotCount && member.replica.status().logEntries > 50) await delay(10);
    if (round === ROUNDS - 1) return member;
    await member.stop();
  }
}

async function subjectOf(
  about: Pick<Subject, "name" | "settings" | "canRebuild" | "hasPeers">,
  { isKilled = false } = {},
): Promise<Subject> {
  const { dataDir } = about.settings;
  const member = await fill(about.settings);
  const content = await contentOf(member);
  const whole = `${dataDir}.whole`;
  if (isKilled) await member.replica.state.disk.write([]);
  else await member.stop();
  cpSync(dataDir, whole, { recursive: true });
  if (isKilled) await member.stop();
  return { ...about, whole, content };
}

/** The same directory as versions without digest and checksums of the JSON files leave it. */
async function withoutDigest(subject: Subject): Promise<Subject> {
  const whole = `${subject.whole}-without-digest`;
  cpSync(subject.whole, whole, { recursive: true });
  const directory = await DataDirectory.open({ path: whole });
  const state = await directory.openState();
  const key = bytes("mapplied");
  await state.store.write([{ type: "put", key, value: state.store.getSync(key)!.subarray(0, 16) }]);
  await state.close();
  await directory.close();
  // Once more, so that the older value with the digest is not one truncation away.
  const again = await DataDirectory.open({ path: whole });
  await (await again.openState()).close();
  await again.close();
  for (const path of [join(whole, "member.json"), join(whole, "state", "state.json")]) {
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), checksum: undefined }));
  }
  return { ...subject, name: "without digest", whole };
}

/** Makes them under `folder`; two members of a cluster go on running. */
export async function makeSubjects(folder: string): Promise<readonly Subject[]> {
  const urls = (await freePorts(5)).map((port) => `http://127.0.0.1:${port}`);
  const settingsOf = (at: number, among: readonly number[]): ReplicaSettings => ({
    dataDir: join(folder, `m${at}`),
    name: `m${at}`,
    initialCluster: among.map((one) => `m${one}=${urls[one]}`).join(),
    heartbeatMs: 20,
    requestTimeoutMs: 60_000,
  });
  const ofThree = (at: number): ReplicaSettings => ({ ...settingsOf(at, [2, 3, 4]), ...TRIMMED });
  const alone = { hasPeers: false, canRebuild: false };
  const trimmed = await subjectOf({
    ...alone,
    name: "alone",
    settings: { ...settingsOf(0, [0]), ...TRIMMED },
  });
  const killed = {
    ...alone,
    name: "killed, with all of its log",
    settings: settingsOf(1, [1]),
    canRebuild: true,
  };
  await Promise.all([open(ofThree(3)), open(ofThree(4))]);
  return [
    trimmed,
    await withoutDigest(trimmed),
    await subjectOf(killed, { isKilled: true }),
    await subjectOf({ name: "one of three", settings: ofThree(2), hasPeers: true, canRebuild: true }),
  ];
}
