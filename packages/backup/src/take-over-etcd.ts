/**
 * In-place migration from etcd: converts etcd's data directory when a member is started on it. It continues
 * as the same member of the same cluster, with the same keys and revisions. So etcd is replaced by stopping
 * it and starting Quorate with its flags, and a directory restored by etcdutl can be started.
 *
 * Safety: etcd's database may lag behind its WAL, which holds entries that this member has acknowledged. They
 * are copied to our log and applied from there. etcd's files are never written; the directory's identity is
 * written last, and the next start discards what a crash before that leaves.
 */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { BoltFile, type DataDirectory } from "@quorate/disk";
import {
  metaNameOf,
  type OrderedStore,
  readMarks,
  StateDigest,
  type StateMarks,
  type StoreWrite,
  writeMarks,
} from "@quorate/mvcc";
import { type CarriedEntry, cannotTakeOver, carryEntries } from "./etcd-entries.ts";
import { type EtcdLog, readEtcdLog } from "./etcd-log.ts";
import { readEtcdMembers } from "./etcd-members.ts";
import { EtcdRecords } from "./etcd-records.ts";
import { BUCKET } from "./etcd-schema.ts";
import { databaseOf, writeTakeOver } from "./etcd-traces.ts";

/** Bound: entries that are written together. */
const ENTRIES_MAX = 500;

/** All that is known before anything is written. */
interface Plan {
  readonly log: EtcdLog;
  readonly entries: readonly CarriedEntry[];
  /** The database's applied index and term. */
  readonly start: { readonly index: number; readonly term: number };
}

/**
 * Migrates etcd's data in a directory. `name` becomes the member's name; `logFolder` is etcd's WAL directory
 * (default: beside its database). Rejects with a one-line CodedError that names the fix.
 */
export async function takeOverEtcd(
  directory: DataDirectory,
  name: string,
  note: (line: string) => void,
  logFolder = join(directory.path, "member", "wal"),
): Promise<void> {
  const file = await BoltFile.open(databaseOf(directory.path));
  try {
    const plan = await planOf(file, logFolder);
    const { log, entries, start } = plan;
    await clear(directory.path);
    const state = await directory.openState();
    let revision: number;
    try {
      ({ revision } = await fill(state.store, file, plan));
    } finally {
      await state.close();
    }
    await startLog(directory, plan);
    const lastIndex = start.index + entries.length;
    await writeTakeOver(directory.path, { transaction: file.transaction, lastIndex });
    await directory.writeIdentity({ clusterId: log.clusterId, memberId: log.memberId, name });
    const rest = entries.length > 0 ? `, and ${entries.length} entries that etcd had not applied` : "";
    note(
      `took over the data of etcd in ${directory.path}: member ${log.memberId.toString(16)} goes on from ` +
        `index ${start.index} at revision ${revision}${rest}; ` +
        `${join(directory.path, "member")} is no longer used`,
    );
  } finally {
    await file.close();
  }
}

async function planOf(file: BoltFile, logFolder: string): Promise<Plan> {
  const records = new EtcdRecords();
  for await (const entries of file.entries(BUCKET.meta)) records.take(BUCKET.meta, entries);
  const { appliedIndex: index, appliedTerm } = marksOf(records);
  const log = await readEtcdLog(logFolder, index);
  const first = log.entries[0]?.index ?? log.lastIndex + 1;
  if (log.lastIndex > index && first !== index + 1) {
    throw cannotTakeOver(
      `etcd's log begins at entry ${first}, and ${file.path} holds what was applied up to ${index}`,
    );
  }
  // Before etcd 3.5 the database did not record the term.
  const term = appliedTerm || log.termBefore;
  if (term === 0) throw cannotTakeOver(`${file.path} does not say in which term entry ${index} was written`);
  let hasAlarm = false;
  for await (const alarms of file.entries(BUCKET.alarm)) hasAlarm ||= alarms.length > 0;
  return { log, entries: carryEntries(log.entries, hasAlarm), start: { index, term } };
}

function marksOf(records: EtcdRecords): StateMarks {
  return readMarks(new Map(records.finish().map(([key, value]) => [metaNameOf(key), value])));
}

/** Removes what an interrupted attempt left. The WAL directory may be a symlink to one with other files. */
async function clear(path: string): Promise<void> {
  await rm(join(path, "state"), { recursive: true, force: true });
  const logs = join(path, "log");
  for (const name of await readdir(logs).catch(() => [])) {
    if (/^\d{16}\.wal(\.tmp)?$/.test(name)) await rm(join(logs, name));
  }
}

async function fill(store: OrderedStore, file: BoltFile, { log, start }: Plan): Promise<StateMarks> {
  const records = new EtcdRecords();
  const digest = new StateDigest();
  for (const bucket of file.buckets) {
    for await (const entries of file.entries(bucket)) {
      const writes = records
        .take(bucket, entries)
        .map(([key, value]): StoreWrite => ({ type: "put", key, value }));
      await store.write(digest.update(writes));
    }
  }
  const membership = await readEtcdMembers(file);
  if (!membership.find(log.memberId)) {
    throw cannotTakeOver(
      `${file.path} does not name member ${log.memberId.toString(16)}, whose log is beside it`,
    );
  }
  const marks = { ...marksOf(records), appliedTerm: start.term };
  const last = [...records.finish(), ...writeMarks(marks)];
  const writes = last.map(([key, value]): StoreWrite => ({ type: "put", key, value }));
  const counted = digest.update([...writes, membership.takeWrite()!]);
  await store.write([...counted, digest.appliedWrite(start)], { sync: true });
  return marks;
}

async function startLog(directory: DataDirectory, { log: found, entries, start }: Plan): Promise<void> {
  const { log } = await directory.openLog({}, found);
  try {
    await log.append({ reset: start, entries: [] });
    for (let at = 0; at < entries.length; at += ENTRIES_MAX) {
      await log.append({ entries: entries.slice(at, at + ENTRIES_MAX) });
    }
    const last = entries.at(-1) ?? start;
    const commit = Math.min(Math.max(found.commit, start.index), last.index);
    const hardState = { term: Math.max(found.term, last.term), vote: found.vote, commit };
    await log.append({ entries: [], hardState });
  } finally {
    await log.close();
  }
}
