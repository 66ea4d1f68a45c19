/**
 * The etcd state machine: applies commands in log order, atomically, large ones in steps, and serves ranges
 * at any revision that is not compacted. Writes accumulate in a batch that the driver hands to the ordered
 * store together with the applied index, so that a restart neither loses a command nor applies one twice.
 * Deterministic: no clock, no random.
 *
 * etcd server/storage/mvcc and server/etcdserver/apply for the semantics.
 */
import { ETCD_DEFAULTS, finishSteps, type Steps } from "@quorate/base";
import { type ApplyContext, type ApplyResult, refusalOf } from "./apply-result.ts";
import { AuthStore } from "./auth-store.ts";
import { type Command, type CommandResponse, type PlainCommand, REJECTED_WHEN_CORRUPT } from "./command.ts";
import { CommandPermission } from "./command-permission.ts";
import { Compaction } from "./compaction.ts";
import { DeferredTombstones } from "./deferred-tombstones.ts";
import { FrozenHistory } from "./frozen-history.ts";
import { KeyCommands } from "./key-commands.ts";
import { KeyIndex } from "./key-index.ts";
import type {
  KeyValue,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  Revision,
  Watch,
  WatchRequest,
  WatchSink,
} from "./kv.ts";
import { kvError } from "./kv-error.ts";
import { LeaseBook } from "./lease-book.ts";
import { loadState } from "./load-state.ts";
import type { OrderedStore, StoreWrite } from "./ordered-store.ts";
import { authKey, metaKey, numberBytes, revisionKey } from "./record.ts";
import type { SpanTaker } from "./record-cache.ts";
import { type LogVisitor, RevisionLog } from "./revision-log.ts";
import { RevisionRecords, type StorePast } from "./revision-records.ts";
import type { RevisionWriter } from "./revision-writer.ts";
import { StateDigest } from "./state-digest.ts";
import { hashState, type KvHash } from "./state-hash.ts";
import { StepBudget } from "./step-budget.ts";
import { StoreCounts } from "./store-counts.ts";
import type { StoreOptions } from "./store-options.ts";
import { StoreReads } from "./store-reads.ts";
import type { StoreState } from "./store-state.ts";
import { WatchHub } from "./watch-hub.ts";

/** What the driver writes to the ordered store, in the order of the calls, after every round of applies. */
export interface StoreBatch {
  readonly writes: readonly StoreWrite[];
  readonly appliedIndex: number;
  readonly appliedTerm: number;
}

/** The share of the quota below which its alarm is cleared. */
const QUOTA_RELIEF = 0.95;
/** Bound: a compaction adds to the batch of a large delete up to this size, since one turn takes it all. */
const HELD_WRITES_MAX = 20_000;
const REVISION_KEY = metaKey("revision");

/** One member's copy of the key space. */
export class Store implements StoreState {
  readonly index = new KeyIndex();
  readonly leases = new LeaseBook();
  readonly meta = new Map<string, Uint8Array>();
  readonly alarms = new Set<string>();
  readonly counts = new StoreCounts();
  readonly auth: AuthStore;
  readonly permission: CommandPermission;
  readonly watches: WatchHub;
  readonly records: RevisionRecords;
  readonly reads = new StoreReads(this);
  readonly #history = new RevisionLog(this.index);
  readonly #digest = new StateDigest();
  readonly #tombstones = new DeferredTombstones(this.#history);
  readonly #keys = new KeyCommands(this, {
    log: this.#history,
    stage: (write) => this.#pending.push(write),
    commit: (writer) => this.#commit(writer),
  });
  readonly #disk: OrderedStore;
  readonly #options: StoreOptions;
  readonly #compaction: Compaction;
  readonly #past: StorePast | undefined;
  #revision = 1;
  #compactRevision = 0;
  #appliedIndex = 0;
  #appliedTerm = 0;
  #valueBytes = 0;
  #pending: StoreWrite[] = [];
  #outOfSpace = false;
  #unfinished: { readonly steps: Steps<ApplyResult>; readonly context: ApplyContext } | undefined;

  private constructor(disk: OrderedStore, options: StoreOptions, past?: StorePast) {
    this.#past = past;
    this.#disk = disk;
    this.#options = options;
    this.records = new RevisionRecords(disk, this.#tombstones, options.cacheBytes ?? 0, past);
    const self = this;
    this.watches = new WatchHub({
      get revision() {
        return self.#revision;
      },
      get compactRevision() {
        return self.#compactRevision;
      },
      walk: (from, visit, fromSub) => this.walk(from, visit, fromSub),
      newBudget: () => this.newBudget(),
      read: (main, sub) => this.records.read(main, sub),
    });
    this.auth = new AuthStore((name, record) => {
      if (record === undefined) this.#delete(authKey(name));
      else this.#put(authKey(name), Buffer.from(record));
    });
    this.permission = new CommandPermission(this.auth, this.leases);
    this.#compaction = new Compaction(this.index, (main, sub, bytes) => {
      this.#valueBytes -= bytes || this.records.stored(main, sub).length;
      this.#delete(revisionKey(main, sub));
      this.counts.compactedRecords++;
    });
  }

  /** Rebuilds the key index from the ordered store. Rejects with STATE_DAMAGED or CORRUPT. */
  static async open(disk: OrderedStore, options: StoreOptions): Promise<Store> {
    const store = new Store(disk, options);
    const state = await loadState(disk, {
      index: store.index,
      leases: store.leases,
      meta: store.meta,
      auth: store.auth,
      history: store.#history,
      digest: store.#digest,
    });
    store.#revision = state.revision;
    store.records.handedOver(state.revision);
    store.#compactRevision = state.compactRevision;
    store.#appliedIndex = state.appliedIndex;
    store.#appliedTerm = state.appliedTerm;
    store.#valueBytes = state.valueBytes;
    for (const alarm of state.alarms) store.alarms.add(alarm);
    store.#noteAlarms();
    if (state.compactionUnfinished) store.#compaction.start(state.compactRevision);
    return store;
  }

  /** A store on an empty disk that continues from this one's keys, which `past` represents. */
  fork(disk: OrderedStore, past: StorePast): Store {
    const store = new Store(disk, this.#options, past);
    store.#revision = past.revision;
    store.records.handedOver(past.revision);
    store.#compactRevision = this.#compactRevision;
    store.#appliedTerm = this.#appliedTerm;
    return store;
  }

  /** Visits the writes from `fromSub` of revision `from` on, in order, until the visitor returns false. */
  walk(from: Revision, visit: LogVisitor, fromSub = 0): void {
    const applied: LogVisitor = (main, ...write) => main <= this.#revision && visit(main, ...write);
    if (this.#past?.walk(from, visit, fromSub) === false) return;
    this.#history.walk(from, this.isApplying ? applied : visit, fromSub);
  }

  newBudget(): StepBudget {
    return new StepBudget(this.#options.stepCost);
  }

  /** The newest revision; 1 for an empty store, as in etcd. */
  get revision(): Revision {
    return this.#revision;
  }

  get compactRevision(): Revision {
    return this.#compactRevision;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  /** Bytes of keys and values over all revisions that are kept. */
  get valueBytes(): number {
    return this.#valueBytes;
  }

  header(revision: Revision = this.#revision): ResponseHeader {
    return {
      clusterId: this.#options.clusterId,
      memberId: this.#options.memberId,
      revision,
      raftTerm: this.#appliedTerm,
    };
  }

  /**
   * Applies one command: all of it or, with `ok: false`, none of it. Watchers that are synced get its changes
   * before this returns. Throws only if the ordered store fails: the member must stop then.
   */
  apply(command: Command, context: ApplyContext): ApplyResult {
    let result = this.begin(command, context, true);
    while (!result) result = this.resume();
    return result.ok && result.deferred
      ? { ok: true, response: finishSteps(result.deferred.read()) }
      : result;
  }

  /**
   * As `apply`, but does one step: without a result `resume` does the next. Until the last the store shows
   * the state before, and accepts no other entry. Without `isAwaited` the response lacks what it would read.
   */
  begin(command: Command, context: ApplyContext, isAwaited: boolean): ApplyResult | undefined {
    if (context.index <= this.#appliedIndex) {
      return { ok: false, error: kvError("STOPPED", { message: "the entry was applied before" }) };
    }
    return this.#step(context, () => {
      const outcome = this.#carryOut(command, isAwaited);
      return "op" in outcome ? { ok: true, response: outcome } : this.#next(outcome, context);
    });
  }

  resume(): ApplyResult | undefined {
    const { steps, context } = this.#unfinished!;
    this.#unfinished = undefined;
    return this.#step(context, () => this.#next(steps, context));
  }

  /** Whether a command is begun and not finished. */
  get isApplying(): boolean {
    return this.#unfinished !== undefined;
  }

  /** Whether the ordered store lacks what `takeBatch` can't give at once: see `takeDeferred`. */
  get isAheadOfDisk(): boolean {
    return this.isApplying || !this.#tombstones.isEmpty;
  }

  /**
   * A step's worth of the records of large deletes; none if all are taken. They belong to the next batch, and
   * `deferredWritten` is due once the ordered store shows that.
   */
  takeDeferred(): readonly StoreWrite[] | undefined {
    if (!this.#tombstones.hasUntaken) return undefined;
    return this.#digest.update(this.#tombstones.take(this.newBudget()));
  }

  /** The ordered store shows the batch that was taken at `revision`. */
  deferredWritten(revision: Revision): void {
    this.#tombstones.written(revision);
    this.#history.trim(Math.min(this.#compactRevision, this.#tombstones.firstRevision));
  }

  /**
   * Notes an entry without a command (a term's first, a configuration change), so that the applied index
   * moves on.
   */
  skip(context: ApplyContext): void {
    if (context.index <= this.#appliedIndex) return;
    this.#appliedIndex = context.index;
    this.#appliedTerm = context.term;
  }

  /**
   * The writes since the last call, with the driver's `own` records, the applied index and the digest. To be
   * handed to the ordered store at once. Safety: the next start treats a write that bypasses this method as
   * damage.
   */
  takeBatch(own: readonly StoreWrite[] = []): StoreBatch {
    if (this.isApplying) throw new Error("a batch was taken in the middle of a command");
    if (this.#tombstones.hasUntaken) {
      this.#pending = this.#pending.concat(this.#tombstones.take(new StepBudget(Number.POSITIVE_INFINITY)));
      this.deferredWritten(this.#revision);
    }
    const writes = own.length > 0 ? this.#pending.concat(own) : this.#pending;
    writes.push({ type: "put", key: REVISION_KEY, value: numberBytes(this.#revision) });
    this.#digest.update(writes);
    writes.push(this.#digest.appliedWrite({ index: this.#appliedIndex, term: this.#appliedTerm }));
    this.#pending = [];
    this.records.handedOver(this.#revision);
    return { writes, appliedIndex: this.#appliedIndex, appliedTerm: this.#appliedTerm };
  }

  /**
   * A range at the newest or a past revision. In one piece; for `take` see `RangeContext`.
   * Throws COMPACTED, FUTURE_REVISION or INVALID_SORT_OPTION.
   */
  range(request: RangeRequest, take?: SpanTaker<boolean>): RangeResponse {
    return this.reads.rangeAtOnce(request, take);
  }

  watch(request: WatchRequest, sink: WatchSink): Watch {
    return this.watches.watch(request, sink);
  }

  /** Removes up to `keysMax` keys' worth of compacted history; true if work is left. */
  pumpCompaction(keysMax = 1_000): boolean {
    if (!this.canCompact) return this.isCompacting;
    const more = this.#compaction.pump(keysMax);
    if (!more) this.#put(metaKey("compaction-done"), numberBytes(this.#compaction.revision));
    return more;
  }

  get isCompacting(): boolean {
    return this.#compaction.isRunning;
  }

  /** Whether `pumpCompaction` can go on now: it drops nothing that is newer than its revision. */
  get canCompact(): boolean {
    if (!this.isCompacting || this.isApplying) return false;
    if (this.#tombstones.isEmpty) return true;
    const isOlder = this.#compaction.revision < this.#tombstones.firstRevision;
    return isOlder && this.#pending.length < HELD_WRITES_MAX;
  }

  /** Keys that have any history. */
  get keyCount(): number {
    return this.index.size;
  }

  /**
   * Pins what is readable now against later compactions, until the returned function is called; for
   * incremental reads of a past revision. Bound: callers unpin soon, since no space is reclaimed meanwhile.
   */
  pin(): () => void {
    return this.#compaction.pin();
  }

  /** Aborts the copies in progress that hold back a compaction: for when the space is needed. */
  endCopies(): void {
    this.#compaction.endReaders();
  }

  /** The history as it is now, to be read in pages while the store keeps running. The caller releases it. */
  freeze(signal?: AbortSignal): FrozenHistory {
    if (this.isAheadOfDisk) throw kvError("UNAVAILABLE", { message: "a large write is under way" });
    return new FrozenHistory(this, this.#disk, {
      isSettled: this.#compaction.isDone,
      sums: this.#digest,
      signal,
      pin: (end) => this.#compaction.pin(end),
    });
  }

  /**
   * The hash of what is readable at `revision` (0: the newest), equal on every member that has applied it, in
   * slices of a few milliseconds between which the caller yields. Throws COMPACTED or FUTURE_REVISION.
   */
  hashKv(revision = 0): Steps<KvHash> {
    return this.reads.keepReadable(hashState(this, revision));
  }

  /** The applied index is the entry's during a step, for the headers, and stays so after the last. */
  #step(context: ApplyContext, run: () => ApplyResult | undefined): ApplyResult | undefined {
    const index = this.#appliedIndex;
    const term = this.#appliedTerm;
    this.skip(context);
    try {
      const result = run();
      if (!result) [this.#appliedIndex, this.#appliedTerm] = [index, term];
      return result;
    } catch (error) {
      return refusalOf(error);
    }
  }

  #next(steps: Steps<ApplyResult>, context: ApplyContext): ApplyResult | undefined {
    const step = steps.next();
    if (step.done) return step.value;
    this.#unfinished = { steps, context };
    return undefined;
  }

  #carryOut(command: Command, isAwaited: boolean): CommandResponse | Steps<ApplyResult> {
    if (command.op !== "as-user") return this.#carryOutPlain(command, isAwaited);
    this.permission.check(command.caller, command.command);
    return this.#carryOutPlain(command.command, isAwaited);
  }

  #carryOutPlain(command: PlainCommand, isAwaited: boolean): CommandResponse | Steps<ApplyResult> {
    if (this.alarms.size > 0 && REJECTED_WHEN_CORRUPT.has(command.op)) this.#checkCorrupt();
    switch (command.op) {
      case "noop":
        return { op: "noop", header: this.header() };
      case "put":
        return this.#keys.put(command.request, isAwaited);
      case "delete-range":
      case "txn":
        return this.#keys.transact(command, isAwaited);
      case "compact":
        return this.#compact(command.revision);
      case "lease-grant":
        return this.#keys.grant(command);
      case "lease-revoke":
        return this.#keys.revoke(command.id);
      case "lease-checkpoint":
        return this.#keys.checkpoint(command);
      case "auth":
        this.auth.apply(command.request);
        return { op: "auth", header: this.header() };
      case "meta-put":
        this.meta.set(command.key, command.value);
        this.#put(metaKey(`x/${command.key}`), command.value);
        return { op: "meta-put", header: this.header() };
      case "meta-delete":
        this.meta.delete(command.key);
        this.#delete(metaKey(`x/${command.key}`));
        return { op: "meta-delete", header: this.header() };
      case "alarm":
        return this.#alarm(`${command.alarm}/${command.member}`, command.raised);
    }
  }

  #commit({ main, writtenBytes, deferredFrom }: RevisionWriter): void {
    this.#revision = main;
    this.#valueBytes += writtenBytes;
    if (deferredFrom !== undefined) this.#tombstones.add(main, deferredFrom);
  }

  *#compact(revision: Revision): Steps<ApplyResult> {
    if (revision <= this.#compactRevision) {
      throw kvError("COMPACTED", { details: { compactRevision: this.#compactRevision } });
    }
    if (revision > this.#revision) throw kvError("FUTURE_REVISION");
    while (this.watches.isLagging && this.watches.pump()) yield;
    this.#compactRevision = revision;
    this.#put(metaKey("compaction"), numberBytes(revision));
    this.#history.trim(Math.min(revision, this.#tombstones.firstRevision));
    this.#compaction.start(revision);
    return { ok: true, response: { op: "compact", header: this.header() } };
  }

  #alarm(name: string, raised: boolean): CommandResponse {
    if (raised) {
      this.alarms.add(name);
      this.#put(metaKey(`alarm/${name}`), Buffer.alloc(0));
    } else {
      this.alarms.delete(name);
      this.#delete(metaKey(`alarm/${name}`));
    }
    this.#noteAlarms();
    return { op: "alarm", header: this.header() };
  }

  /**
   * Whether writes that grow a value are rejected. Safety: only what was replicated decides here; how far the
   * physical compaction has come differs from member to member.
   */
  get isOutOfSpace(): boolean {
    return this.#outOfSpace;
  }

  /** Whether it exceeds its quota: the driver then raises the NOSPACE alarm, and later clears it. */
  get isOverQuota(): boolean {
    // Compacted history that is only pinned for a copy does not count.
    return this.quotaUse > 1 && !this.#compaction.isHeld;
  }

  /** Whether it holds so much that an active alarm should stay: it would be raised again at once. */
  get isNearQuota(): boolean {
    return this.quotaUse > QUOTA_RELIEF;
  }

  /** Whether an alarm is active and the history has kept growing, to twice the quota. */
  get isFarOverQuota(): boolean {
    return this.#outOfSpace && this.quotaUse > 2;
  }

  /** The share of the quota that its records take; 0 without a quota. */
  get quotaUse(): number {
    return Math.max(0, this.#valueBytes / (this.#options.quotaBytes || ETCD_DEFAULTS.quotaBytes));
  }

  /** Adds a revision's record to the batch, the subs of a revision in order; for RevisionWriter. */
  stageRecord(main: number, sub: number, record: Uint8Array, kv: KeyValue): void {
    this.records.add(main, sub, record, kv);
    this.#pending.push({ type: "put", key: revisionKey(main, sub), value: record });
  }

  #noteAlarms(): void {
    this.#outOfSpace = false;
    for (const alarm of this.alarms) if (alarm.startsWith("no-space/")) this.#outOfSpace = true;
  }

  #checkCorrupt(): void {
    for (const alarm of this.alarms) if (alarm.startsWith("corrupt/")) throw kvError("CORRUPT");
  }

  #put(key: Uint8Array, value: Uint8Array): void {
    this.#pending.push({ type: "put", key, value });
  }

  #delete(key: Uint8Array): void {
    this.#pending.push({ type: "del", key });
  }
}
