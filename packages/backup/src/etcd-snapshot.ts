/**
 * Writes the applied state in the format of `etcdctl snapshot save`: a bbolt database followed by its
 * SHA-256. The frozen history is read twice (see `writeBolt`), so neither memory nor disk holds a second
 * copy.
 *
 * Compat: a revision that was bumped without a write (after a restore) is encoded as an empty record, as
 * etcdutl does.
 */
import { createHash } from "node:crypto";
import { ProtoWriter, writeKeyValueFields } from "@quorate/base";
import { type BoltBucket, type BoltEntry, measureBolt, writeBolt } from "@quorate/disk";
import { messageCodec } from "@quorate/etcd-api";
import {
  type AuthRecord,
  type FrozenHistory,
  metaNameOf,
  type RecordBytes,
  readAuth,
  readLease,
  readMarks,
  readRevision,
  STATE_RANGES,
  type StateMarks,
} from "@quorate/mvcc";
import { MemberBook } from "@quorate/replica";
import { ALARM_TYPES, AUTH, BUCKET, META, PERMISSION_TYPES, revisionBytes } from "./etcd-schema.ts";

/** A streamed backup: its length and its bytes. */
export interface StateFile {
  readonly bytes: number;
  readonly chunks: AsyncIterable<Uint8Array>;
}

type Pages = AsyncIterable<readonly RecordBytes[]> | Iterable<readonly RecordBytes[]>;

/** What is walked once for each of the two passes. */
interface Walk {
  /** Only the lengths of its values count. */
  readonly isMeasuring: boolean;
  readonly leases: Pages;
  readonly revisions: Pages;
}

const PAGE_SIZE = 1_000;
const DIGEST_BYTES = 32;
/** Compat: 3.7 has the layout of 3.6 and opens both, while 3.6 rejects a database marked 3.7. */
const STORAGE_VERSION = "3.6.0";
const NOTHING = Buffer.alloc(0);

const scratch = new ProtoWriter();
const leases = messageCodec("leasepb.Lease");
const users = messageCodec("authpb.User");
const roles = messageCodec("authpb.Role");
const alarms = messageCodec("etcdserverpb.AlarmMember");

/**
 * The state that `history` has frozen; it is released when the chunks have been read or abandoned. Rejects,
 * or the chunks do before their checksum, with STATE_DAMAGED.
 */
export async function etcdSnapshot(history: FrozenHistory, version = STORAGE_VERSION): Promise<StateFile> {
  try {
    const others: (readonly RecordBytes[])[] = [];
    for await (const page of history.otherPages()) others.push(page);
    const within = ({ start }: { readonly start: Buffer }): RecordBytes[][] =>
      others.map((page) => page.filter(([key]) => key[0] === start[0])).filter((page) => page.length > 0);
    const [auth, granted] = [within(STATE_RANGES.auth), within(STATE_RANGES.leases)];
    const walks = [true, false].map(
      (isMeasuring): Walk => ({
        isMeasuring,
        leases: granted,
        revisions: history.pages(PAGE_SIZE, { transient: true }),
      }),
    );
    const membership = MemberBook.read(
      (wanted) =>
        others.flat().find(([key]) => key[0] === wanted[0] && Buffer.compare(key, wanted) === 0)?.[1],
    );
    const meta = [...within(STATE_RANGES.meta).flat(), history.appliedRecord()];
    const marks = new Map(meta.map(([key, value]) => [metaNameOf(key), value]));
    const small = [
      ...(await authBuckets(auth)),
      ...clusterBuckets(membership, version),
      ...metaBuckets(marks, membership, version),
    ];
    const bucketsOf = (walk: Walk): BoltBucket[] => [...small, ...largeBuckets(walk, readMarks(marks))];
    const layout = await measureBolt(bucketsOf(walks[0]!));
    return {
      bytes: layout.bytes + DIGEST_BYTES,
      chunks: withDigest(writeBolt(bucketsOf(walks[1]!), layout), () => history.release()),
    };
  } catch (error) {
    history.release();
    throw error;
  }
}

async function* withDigest(chunks: AsyncIterable<Buffer>, done: () => void): AsyncGenerator<Buffer> {
  try {
    const hash = createHash("sha256");
    for await (const chunk of chunks) {
      hash.update(chunk);
      yield chunk;
    }
    yield hash.digest();
  } finally {
    done();
  }
}

function largeBuckets({ leases: granted, revisions, isMeasuring }: Walk, marks: StateMarks): BoltBucket[] {
  const entries = mapPages(revisions, (record) => revisionEntry(record, isMeasuring));
  return [
    { name: BUCKET.lease, entries: mapPages(granted, leaseEntry) },
    { name: BUCKET.key, entries: withMark(entries, marks.revision) },
  ];
}

async function* mapPages(
  pages: Pages,
  entryOf: (record: RecordBytes) => BoltEntry,
): AsyncGenerator<BoltEntry[]> {
  for await (const page of pages) yield page.map(entryOf);
}

async function* withMark(pages: AsyncIterable<BoltEntry[]>, revision: number): AsyncGenerator<BoltEntry[]> {
  let last = revisionBytes(1, 0);
  for await (const page of pages) {
    last = page.at(-1)![0] as Buffer;
    yield page;
  }
  if (last.readBigUInt64BE(0) < BigInt(revision)) yield [[revisionBytes(revision, 0), NOTHING]];
}

function revisionEntry(record: RecordBytes, isMeasuring: boolean): BoltEntry {
  const { main, sub, isTombstone, kv } = readRevision(record);
  // Compat: a tombstone has only its key.
  writeKeyValueFields(scratch.clear(), isTombstone ? { ...kv, modRevision: 0 } : kv);
  return [revisionBytes(main, sub, isTombstone), isMeasuring ? scratch.view : scratch.take()];
}

function leaseEntry(record: RecordBytes): BoltEntry {
  const { id, ttlSeconds, remainingSeconds } = readLease(record);
  return [uint64(id), leases.encode({ ID: id, TTL: ttlSeconds, RemainingTTL: remainingSeconds })];
}

async function authBuckets(pages: Pages): Promise<BoltBucket[]> {
  let state: AuthRecord & { type: "state" } = { type: "state", enabled: false, revision: 1 };
  const found: { users: BoltEntry[]; roles: BoltEntry[] } = { users: [], roles: [] };
  for await (const page of pages) {
    for (const bytes of page) {
      const record = readAuth(bytes);
      if (record?.type === "state") state = record;
      else if (record?.type === "user") found.users.push(userEntry(record.user));
      else if (record?.type === "role") found.roles.push(roleEntry(record.role));
    }
  }
  return [
    bucket(BUCKET.auth, [
      [AUTH.enabled, Buffer.of(state.enabled ? 1 : 0)],
      [AUTH.revision, uint64(state.revision)],
    ]),
    { name: BUCKET.authUsers, entries: onePage(found.users) },
    { name: BUCKET.authRoles, entries: onePage(found.roles) },
  ];
}

function userEntry({
  name,
  passwordHash,
  noPassword,
  roles: of,
}: (AuthRecord & { type: "user" })["user"]): BoltEntry {
  const key = Buffer.from(name);
  const password = Buffer.from(passwordHash);
  return [key, users.encode({ name: key, password, roles: of, options: { no_password: noPassword } })];
}

function roleEntry({ name, permissions }: (AuthRecord & { type: "role" })["role"]): BoltEntry {
  const key = Buffer.from(name);
  const keyPermission = permissions.map((one) => ({
    permType: PERMISSION_TYPES.indexOf(one.type),
    key: one.key,
    range_end: one.rangeEnd ?? NOTHING,
  }));
  return [key, roles.encode({ name: key, keyPermission })];
}

function clusterBuckets(membership: MemberBook | undefined, version: string): BoltBucket[] {
  const members = membership?.list() ?? [];
  return [
    bucket(BUCKET.cluster, [["clusterVersion", Buffer.from(version)]]),
    bucket(
      BUCKET.members,
      members.map((member) => [member.id.toString(16), Buffer.from(memberJson(member))]),
    ),
    bucket(
      BUCKET.membersRemoved,
      [...(membership?.removed() ?? [])].map((id) => [id.toString(16), Buffer.from("removed")]),
    ),
  ];
}

/** Ids are numbers of 64 bits, which JSON.stringify can't write. */
function memberJson({
  id,
  name,
  peerUrls,
  clientUrls,
  isLearner,
}: ReturnType<MemberBook["list"]>[number]): string {
  const rest = {
    peerURLs: peerUrls,
    ...(isLearner ? { isLearner } : undefined),
    ...(name === "" ? undefined : { name }),
    ...(clientUrls.length === 0 ? undefined : { clientURLs: clientUrls }),
  };
  return `{"id":${id},${JSON.stringify(rest).slice(1)}`;
}

function metaBuckets(
  meta: ReadonlyMap<string, Uint8Array>,
  membership: MemberBook | undefined,
  version: string,
): BoltBucket[] {
  const { appliedIndex, appliedTerm, compactRevision, compactionDone } = readMarks(meta);
  const compactions: [string, number][] = [
    [META.scheduledCompact, compactRevision],
    [META.finishedCompact, Math.min(compactionDone, compactRevision)],
  ];
  const standing = [...meta.keys()].filter((name) => name.startsWith("alarm/")).map(alarmBytes);
  return [
    bucket(BUCKET.meta, [
      [META.confState, Buffer.from(confJson(membership))],
      [META.consistentIndex, uint64(appliedIndex)],
      [META.term, uint64(appliedTerm)],
      [META.storageVersion, Buffer.from(version)],
      ...compactions
        .filter(([, revision]) => revision > 0)
        .map(([name, revision]): [string, Buffer] => [name, revisionBytes(revision, 0)]),
    ]),
    { name: BUCKET.alarm, entries: onePage(standing.map((key) => [key, NOTHING])) },
  ];
}

/** Of `alarm/TYPE/MEMBER`. */
function alarmBytes(name: string): Buffer {
  const [, type, member] = name.split("/");
  return alarms.encode({ memberID: BigInt(member!), alarm: ALARM_TYPES.indexOf(type as "corrupt") });
}

function confJson(membership: MemberBook | undefined): string {
  const conf = membership?.conf;
  const lists = [
    ["voters", conf?.voters],
    ["learners", conf?.learners],
    ["voters_outgoing", conf?.votersOutgoing],
    ["learners_next", conf?.learnersNext],
  ] as const;
  const fields = lists
    .filter(([, ids]) => ids && ids.length > 0)
    .map(([name, ids]) => `"${name}":[${ids!.join(",")}]`);
  return `{${[...fields, `"auto_leave":${conf?.autoLeave ?? false}`].join(",")}}`;
}

function bucket(name: string, entries: readonly (readonly [string, Buffer])[]): BoltBucket {
  return { name, entries: onePage(entries.map(([key, value]) => [Buffer.from(key), value])) };
}

/** Can be iterated repeatedly. */
function onePage(entries: BoltEntry[]): AsyncIterable<readonly BoltEntry[]> {
  const sorted = entries.sort(([a], [b]) => Buffer.compare(a, b));
  return {
    async *[Symbol.asyncIterator]() {
      yield sorted;
    },
  };
}

function uint64(value: number | bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes;
}
