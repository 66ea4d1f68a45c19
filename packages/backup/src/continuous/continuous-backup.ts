/**
 * A member's part in continuous backup (ADR 0045). Every member notes when it appends log entries. The leader
 * uploads what it has applied once a second; followers read the head now and then, so that they keep the
 * entries that they would have to upload as the next leader. No write waits for any of this.
 */
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { messageOf } from "@quorate/base";
import type { BackupStatus, LogBackup, PeerTls, Replica } from "@quorate/replica";
import type { BackupSettings } from "../backup-settings.ts";
import { openBucket } from "../bucket/open-bucket.ts";
import { AppendTimes } from "./append-times.ts";
import { readBackupKey } from "./backup-key.ts";
import type { AppendTimesRequest } from "./entry-times.ts";
import { newTimelineName, TIMELINE_KEY } from "./layout.ts";
import type { Repository } from "./object-codec.ts";
import type { LogEntry } from "./segment-codec.ts";
import { TimelineWriter } from "./timeline-writer.ts";

export type { AppendTimesRequest };

/** The member that is backed up. */
export interface BackupMember {
  readonly dataDir: string;
  /** The modification time of its log before this run wrote to it. */
  readonly logWrittenAt: number | undefined;
  readonly peerTls: () => PeerTls | undefined;
  /** Its history may differ from what its cluster has uploaded, as after `--force-new-cluster`. */
  readonly needsNewTimeline: boolean;
}

const UPLOAD_MS = 1_000;
/** How often a member looks whether it has become the leader. */
const ROLE_MS = 250;
const TAKE_OVER_MS = 1_000;
const FOLLOWER_READ_MS = 10_000;
const MAINTAIN_MS = 10_000;
/** A backup that lags more is reported as a problem. */
const LAG_MS_MAX = 5_000;
/** Bound: how long the last upload delays a shutdown. */
const STOP_MS = 2_000;
/** File times are as coarse as the kernel's tick. */
const FILE_TIME_SLACK_MS = 10;

/** From `open` to `stop`. */
export class ContinuousBackup implements LogBackup {
  readonly #settings: BackupSettings;
  readonly #member: BackupMember;
  readonly #repository: Repository;
  readonly #times: AppendTimes;
  readonly #logWrittenAt: number;
  readonly #stopping = new AbortController();
  readonly #openedAt = Date.now();
  #replica!: Replica;
  #writer: TimelineWriter | undefined;
  #needsNewTimeline: boolean;
  /** The term in which this member, as the leader, has read the head; 0 if it must read it again. */
  #syncedTerm = 0;
  #headReadAt = 0;
  #followedAt = 0;
  #uploading: Promise<void> = Promise.resolve();
  #failures = 0;
  readonly #problems = new Map<"upload" | "maintain", string>();

  private constructor(
    settings: BackupSettings,
    member: BackupMember,
    opened: { repository: Repository; times: AppendTimes },
  ) {
    this.#settings = settings;
    this.#member = member;
    this.#repository = opened.repository;
    this.#times = opened.times;
    this.#logWrittenAt = (member.logWrittenAt ?? Date.now()) + FILE_TIME_SLACK_MS;
    this.#needsNewTimeline = member.needsNewTimeline;
  }

  /** To be called before the replica opens. Does not contact the bucket; throws BAD_FLAGS for a bad key. */
  static async open(settings: BackupSettings, member: BackupMember): Promise<ContinuousBackup> {
    const key = await readBackupKey(settings.keyFile);
    return new ContinuousBackup(settings, member, {
      repository: { bucket: await openBucket(settings.url, "writer"), key },
      times: await AppendTimes.open(join(member.dataDir, "append-times")),
    });
  }

  start(replica: Replica): void {
    this.#replica = replica;
    this.#uploading = this.#runUploads();
    void this.#runMaintenance();
  }

  /** Uploads what is left if this member leads and the bucket is quick; before the replica stops. */
  async stop(): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    this.#stopping.abort();
    if (this.#isLeader) {
      const last = this.#uploading.then(async () => {
        while (this.#isLeader && !this.#problems.has("upload") && (await this.#upload(STOP_MS / 4)));
      });
      await Promise.race([last.catch(() => {}), pause(STOP_MS, undefined, { ref: false })]);
    }
    this.#repository.bucket.close();
  }

  /** Saves the append times; after the replica has stopped. */
  close(): Promise<void> {
    return this.#times.close();
  }

  appended(entries: readonly LogEntry[]): void {
    this.#times.appended(entries);
  }

  appendTimes(first: number, terms: readonly number[]): readonly number[] {
    return this.#times.lookUp(first, terms);
  }

  neededFrom(): number | undefined {
    const trimmed = this.#replica.log.firstIndex() - 1;
    // Until the head is known, any entry may be needed.
    const needed = this.#writer?.neededFrom ?? (this.#headReadAt === 0 ? trimmed : -1);
    return needed >= trimmed ? needed : undefined;
  }

  status(): BackupStatus {
    const head = this.#writer?.head;
    // A follower, and a leader that has just been one, know only how old the head was when they read it.
    const hasLed = this.#isLeader && Date.now() - this.#followedAt > TAKE_OVER_MS;
    const now = hasLed || this.#problems.has("upload") ? Date.now() : this.#headReadAt;
    const lagMs = Math.max(0, now - (head?.until ?? this.#openedAt));
    const isFirst = !head && this.#headReadAt !== 0;
    const late = this.#isLeader
      ? `${isFirst ? "the first snapshot is" : "uploads are"} slow or the bucket does not respond`
      : "the leader does not keep up, or has no --backup-url or another one";
    return {
      url: this.#repository.bucket.url,
      timeline: this.#writer?.timeline,
      isUploading: this.#isLeader,
      lagMs,
      until: head?.until,
      revision: head?.revision,
      snapshotTime: this.#writer?.snapshotTime,
      failures: this.#failures,
      problem:
        this.#problems.get("upload") ??
        this.#problems.get("maintain") ??
        (lagMs > LAG_MS_MAX ? late : undefined),
    };
  }

  get #isLeader(): boolean {
    return this.#replica !== undefined && this.#replica.leader === this.#replica.id;
  }

  get #isRunning(): boolean {
    return !this.#stopping.signal.aborted && !this.#replica.failure;
  }

  #pause(ms: number): Promise<void> {
    return pause(ms, undefined, { signal: this.#stopping.signal, ref: false }).catch(() => {});
  }

  async #runUploads(): Promise<void> {
    const intervalMs = this.#settings.uploadIntervalMs ?? UPLOAD_MS;
    for (let readAt = Number.NEGATIVE_INFINITY; this.#isRunning; ) {
      const begun = performance.now();
      this.#times.trim(this.#replica.log.firstIndex());
      if (this.#isLeader) {
        const hasBacklog = await this.#attempt("upload", () => this.#upload());
        await this.#pause(hasBacklog ? 1 : Math.max(1, begun + intervalMs - performance.now()));
        continue;
      }
      this.#followedAt = Date.now();
      const writer = this.#currentWriter();
      if (begun - readAt >= (writer?.head && this.#problems.size === 0 ? FOLLOWER_READ_MS : intervalMs)) {
        readAt = begun;
        this.#problems.delete("maintain");
        await this.#attempt("upload", async () => {
          await writer?.readHead();
          this.#headReadAt = Date.now();
        });
      }
      await this.#pause(Math.min(ROLE_MS, intervalMs));
    }
  }

  async #runMaintenance(): Promise<void> {
    const intervalMs = Math.min(MAINTAIN_MS, this.#settings.snapshotIntervalMs / 4);
    for (await this.#pause(intervalMs); this.#isRunning; await this.#pause(intervalMs)) {
      const writer = this.#writer;
      if (this.#isLeader && writer) await this.#attempt("maintain", () => writer.maintain());
    }
  }

  /** Records a failure, and logs when the outcome differs from the one before. */
  async #attempt<Result>(
    work: "upload" | "maintain",
    run: () => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      const result = await run();
      if (this.#problems.delete(work)) this.#replica.note("backup works again");
      return result;
    } catch (error) {
      if (!this.#isRunning) return undefined;
      this.#failures++;
      if (work === "upload") this.#syncedTerm = 0;
      if (!this.#problems.has(work)) this.#replica.note(`backup failed, and is retried: ${messageOf(error)}`);
      this.#problems.set(work, messageOf(error));
      return undefined;
    }
  }

  /** The writer of the timeline that the replicated state names. */
  #currentWriter(): TimelineWriter | undefined {
    const stored = this.#replica.store.meta.get(TIMELINE_KEY);
    const timeline = stored && Buffer.from(stored).toString();
    if (timeline && timeline !== this.#writer?.timeline) {
      this.#syncedTerm = 0;
      this.#writer = new TimelineWriter(timeline, {
        replica: this.#replica,
        repository: this.#repository,
        settings: this.#settings,
        times: this.#times,
        peerTls: this.#member.peerTls,
        logWrittenAt: this.#logWrittenAt,
      });
    }
    return this.#writer;
  }

  /** One round of the leader; resolves with whether the next is due at once. */
  async #upload(timeoutMs?: number): Promise<boolean> {
    const replica = this.#replica;
    const writer = this.#currentWriter();
    const term = replica.store.appliedTerm;
    const isSynced = this.#syncedTerm === term;
    if (!isSynced) await writer?.readHead();
    const until = Date.now();
    this.#headReadAt = until;
    const isConfirmed = await replica.barrier({ timeoutMs }).then(
      () => true,
      () => false,
    );
    if (!this.#isLeader || writer !== this.#currentWriter()) return true;
    // Without a quorum what is applied is still worth uploading, but nothing is known about the time since.
    if (!isConfirmed) return isSynced && writer?.head ? writer.upload(writer.head.until) : false;
    if (!writer || this.#needsNewTimeline || (!isSynced && writer.hasDiverged)) {
      const name = newTimelineName(replica.options.clusterId);
      await replica.propose({ op: "meta-put", key: TIMELINE_KEY, value: Buffer.from(name) });
      this.#needsNewTimeline = false;
      replica.note(`backup begins the timeline ${this.#repository.bucket.url}/${name}`);
      return true;
    }
    this.#syncedTerm = term;
    return writer.upload(until);
  }
}
