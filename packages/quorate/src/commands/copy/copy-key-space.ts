/**
 * Copies a key space from one store to another: keys, values and leases of one revision, in the order of
 * keys. An interrupted copy can be resumed; the target is compared with the source at the end.
 */
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { type Clock, CodedError, compareBytes, hasCode, SystemClock } from "@quorate/base";
import type { KeyValue, Kv, Revision } from "@quorate/mvcc";
import { type CopyMark, type FoundMark, MARK_KEY, readMark } from "@quorate/server/copy-mark";
import { advanceRevision, dropHistory, REVISION_GAP_MAX } from "./advance-revision.ts";
import { BatchWriter } from "./batch-writer.ts";
import { ContentDigest, type ContentSummary } from "./content-digest.ts";
import { keyPages, rangeOf } from "./key-pages.ts";
import { LeaseCopier } from "./lease-copier.ts";

/** What is copied, and how. */
export interface CopyOptions {
  readonly source: Kv;
  readonly target: Kv;
  /** All keys that begin with it; "" for all. */
  readonly prefix: string;
  /** Delete what the target holds below the prefix first. */
  readonly replace: boolean;
  /** How far the target's revision may be advanced to reach the source's. */
  readonly revisionGapMax?: number;
  readonly signal?: AbortSignal;
  readonly progress?: (progress: CopyProgress) => void;
  readonly clock?: Clock;
}

/** How far a copy is. */
export interface CopyProgress {
  readonly phase: "deleting" | "advancing" | "copying" | "verifying";
  readonly keys: number;
  readonly total: number;
  readonly bytes: number;
}

/** What a copy has done. */
export interface CopyReport {
  /** The source's revision that was copied. */
  readonly sourceRevision: Revision;
  /** The source's revision when the copy was verified; absent if it no longer responds. */
  readonly sourceRevisionAtEnd: Revision | undefined;
  readonly targetRevision: Revision;
  readonly isResumed: boolean;
  readonly copied: ContentSummary;
  readonly leases: number;
  /** Keys whose lease had expired in the source meanwhile. */
  readonly expiredKeys: number;
}

const DELETE_KEYS = 1_000;
/** Time for the target's API servers to see the marker and finish writing; later writes fail the check. */
const SETTLE_MS = 500;
const PROBE_SECONDS = 60;
const NO_LEASE = { id: 0n, isNew: false };

/**
 * Copies, then compares. Rejects before any write with BAD_FLAGS, TARGET_NOT_EMPTY or COPY_OF_ANOTHER; later
 * with COPY_SOURCE_COMPACTED or COPY_DIFFERS; or with COPY_DISTURBED or what the stores reject with, after
 * which the same call resumes the copy.
 */
export async function copyKeySpace(options: CopyOptions): Promise<CopyReport> {
  const { source, target, prefix, replace } = options;
  const { header } = await source.range({ ...rangeOf(prefix), limit: 1, countOnly: true });
  const sourceCluster = header.clusterId.toString(16);
  await checkDistinct(source, target, header.clusterId);
  const found = replace ? await overrideMark(target) : await findOwnMark(target, sourceCluster, prefix);
  const isResumed = found.mark !== undefined;
  const mark: CopyMark = found.mark ?? {
    sourceCluster,
    prefix,
    revision: header.revision,
    copiedTo: "",
    isDeleting: replace || undefined,
  };
  const writer = new BatchWriter(target, mark, found.modRevision);
  const leases = new LeaseCopier({ source, target, isResumed, clock: options.clock ?? new SystemClock() });
  try {
    // Written before anything else, so that a target shows that a copy has begun.
    await writer.flush();
    if (mark.isDeleting) {
      await deleteAll(options);
      await writer.markDeleted();
    }
    // Safety: before the keys, so that each gets a revision that no client has seen in the source.
    await advanceRevision(target, {
      revision: header.revision,
      gapMax: options.revisionGapMax ?? REVISION_GAP_MAX,
      signal: options.signal,
      progress: (keys, total) => options.progress?.({ phase: "advancing", keys, total, bytes: 0 }),
    });
    const { copied, expiredKeys } = await copyAll(options, mark, writer, leases);
    const targetRevision = await verify(options, copied);
    leases.checkKept();
    await dropHistory(target, targetRevision);
    await writer.removeMark();
    const sourceRevisionAtEnd = await source.barrier().catch(() => undefined);
    const revisions = { sourceRevision: mark.revision, sourceRevisionAtEnd, targetRevision };
    return { ...revisions, isResumed, copied, leases: leases.count, expiredKeys };
  } finally {
    leases.close();
  }
}

/**
 * Safety: `--replace` would delete the source's keys under its clients. Equal cluster IDs prove nothing,
 * since stores with default flags all have the same; a new lease that both know does.
 */
async function checkDistinct(source: Kv, target: Kv, clusterId: bigint): Promise<void> {
  const { header } = await target.range({ key: MARK_KEY, countOnly: true });
  if (header.clusterId !== clusterId) return;
  const id = (randomBytes(8).readBigUInt64BE() >> 1n) | 1n;
  await target.leaseGrant({ id, ttlSeconds: PROBE_SECONDS });
  const { ttlSeconds } = await source.leaseTimeToLive(id, false).finally(() => target.leaseRevoke(id));
  if (ttlSeconds < 0) return;
  const text = "--etcd-servers and --endpoints are the same store: give the address of the other one";
  throw new CodedError("BAD_FLAGS", text);
}

/** Safety: an earlier mark is overwritten, not deleted, or controllers would run on half a cluster. */
async function overrideMark(target: Kv): Promise<FoundMark> {
  const { kvs } = await target.range({ key: MARK_KEY, keysOnly: true });
  return { mark: undefined, modRevision: kvs[0]?.modRevision ?? 0 };
}

/** The marker of this copy, if it was interrupted; none in an empty target. Rejects any other target. */
async function findOwnMark(target: Kv, sourceCluster: string, prefix: string): Promise<FoundMark> {
  const found = await readMark(target);
  const { mark } = found;
  if (mark) {
    if (mark.sourceCluster === sourceCluster && mark.prefix === prefix) return found;
    const what = `of cluster ${mark.sourceCluster}, prefix ${JSON.stringify(mark.prefix)}`;
    const text = `the target holds the part of another copy (${what}): let that one finish, or use --replace`;
    throw new CodedError("COPY_OF_ANOTHER", text);
  }
  const { count } = await target.range({ ...rangeOf(prefix), countOnly: true });
  if (count > 0) {
    const where = prefix === "" ? "" : ` below ${prefix}`;
    const text = `the target holds ${count} keys${where}: use an empty one, or --replace`;
    throw new CodedError("TARGET_NOT_EMPTY", text);
  }
  return found;
}

async function deleteAll({ target, prefix, signal, progress }: CopyOptions): Promise<void> {
  const range = rangeOf(prefix);
  await pause(SETTLE_MS);
  for (let deleted = 0; ; ) {
    signal?.throwIfAborted();
    const { kvs, count } = await target.range({ ...range, limit: DELETE_KEYS, keysOnly: true });
    const markAt = kvs.findIndex(isMark);
    // A range that is deleted must not span the mark.
    const doomed = markAt < 0 ? kvs : markAt === 0 ? kvs.slice(1) : kvs.slice(0, markAt);
    const [first, last] = [doomed[0], doomed.at(-1)];
    if (!first || !last) return;
    await target.deleteRange({ key: first.key, rangeEnd: Buffer.concat([last.key, Buffer.from([0])]) });
    deleted += doomed.length;
    progress?.({ phase: "deleting", keys: deleted, total: deleted + count - doomed.length, bytes: 0 });
  }
}

async function copyAll(
  { source, prefix, signal, progress }: CopyOptions,
  mark: CopyMark,
  writer: BatchWriter,
  leases: LeaseCopier,
): Promise<{ readonly copied: ContentSummary; readonly expiredKeys: number }> {
  const digest = new ContentDigest();
  const copiedTo = Buffer.from(mark.copiedTo, "base64");
  let [keys, bytes, expiredKeys] = [0, 0, 0];
  const copy = async (pair: KeyValue): Promise<void> => {
    const lease = pair.lease === 0n ? NO_LEASE : await leases.leaseFor(pair.lease);
    if (lease === undefined) {
      expiredKeys++;
      return;
    }
    digest.add(pair);
    bytes += pair.key.length + pair.value.length;
    // A lease that expired since the interruption has taken its keys with it.
    if (compareBytes(pair.key, copiedTo) > 0 || lease.isNew) {
      await writer.put({ key: pair.key, value: pair.value, lease: lease.id });
    }
  };
  try {
    for await (const { kvs, total } of keyPages(source, { prefix, revision: mark.revision })) {
      for (const pair of kvs) {
        signal?.throwIfAborted();
        if (!isMark(pair)) await copy(pair);
      }
      keys += kvs.length;
      progress?.({ phase: "copying", keys, total, bytes });
    }
  } catch (error) {
    if (hasCode(error, "COMPACTED")) throw sourceCompacted(mark.revision);
    throw error;
  }
  await writer.flush();
  return { copied: digest.summary(), expiredKeys };
}

/**
 * Reads the target and compares; keys with leases may have expired, all others must be there and the same.
 */
async function verify(
  { target, prefix, signal, progress }: CopyOptions,
  copied: ContentSummary,
): Promise<Revision> {
  const revision = await target.barrier();
  const digest = new ContentDigest();
  let [keys, bytes] = [0, 0];
  for await (const { kvs, total } of keyPages(target, { prefix, revision })) {
    signal?.throwIfAborted();
    for (const pair of kvs) {
      if (isMark(pair)) continue;
      digest.add(pair);
      bytes += pair.key.length + pair.value.length;
    }
    keys += kvs.length;
    progress?.({ phase: "verifying", keys, total, bytes });
  }
  const there = digest.summary();
  if (there.hash !== copied.hash || there.keys !== copied.keys) {
    const is = `${there.keys} keys, ${there.bytes} bytes, SHA-256 ${there.hash}`;
    const was = `${copied.keys} keys, ${copied.bytes} bytes, SHA-256 ${copied.hash}`;
    const text = `the target has changed since (${is} instead of ${was}): stop its writers, use --replace`;
    throw new CodedError("COPY_DIFFERS", text);
  }
  return revision;
}

function isMark({ key }: KeyValue): boolean {
  return compareBytes(key, MARK_KEY) === 0;
}

function sourceCompacted(revision: Revision): CodedError {
  const text = `the source has compacted revision ${revision} before all of it was read`;
  return new CodedError("COPY_SOURCE_COMPACTED", `${text}: start over with --replace`);
}
