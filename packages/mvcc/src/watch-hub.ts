/**
 * Derives watches from applied changes. A watcher is either synced (it gets changes as they are applied) or
 * unsynced (behind): then it catches up from the history in slices, and joins the synced ones once nothing is
 * left. Invariant: a watcher's `next` is the first revision it has not been given; batches carry whole
 * revisions and ascend.
 *
 * A large revision takes the watchers that it concerns out of the synced ones, into a `RevisionReplay`; they
 * catch up from there. The others are unaffected.
 */
import { inRange, type TextRange, textRange } from "./byte-text.ts";
import type { Change, KeyValue, Revision, Watch, WatchBatch, WatchRequest, WatchSink } from "./kv.ts";
import { kvError } from "./kv-error.ts";
import { deletedKey } from "./record.ts";
import type { LogVisitor } from "./revision-log.ts";
import { RevisionReplay, type WantedWrite } from "./revision-replay.ts";
import { bytesCost, RECORD_COST, type StepBudget } from "./step-budget.ts";
import { type AppliedChange, type Group, leaveGroup, type Watcher, WatchGroups } from "./watch-groups.ts";

/** What the hub reads of the store: the writes since the compaction. */
export interface WatchHistory {
  readonly revision: Revision;
  readonly compactRevision: Revision;
  /** Writes from `fromSub` of revision `from` on. */
  walk(from: Revision, visit: LogVisitor, fromSub: number): void;
  read(main: number, sub: number): KeyValue;
  newBudget(): StepBudget;
}

/** Bound: ranges of a large revision that each group is matched against; with more it concerns all groups. */
const RANGES_MAX = 256;

/** All watches of one store. */
export class WatchHub {
  readonly #history: WatchHistory;
  readonly #all = new Set<Watcher>();
  /** In the order of their turns. */
  readonly #behind = new Set<Watcher>();
  readonly #synced = new WatchGroups();
  /** In the order of their turns. */
  readonly #replays = new Set<RevisionReplay>();
  /** Watchers that were synced until a large revision came, and are not again yet. */
  readonly #lagging = new Set<Watcher>();
  /** The large revisions since the compaction, as far as this process has met them. */
  readonly #large = new Set<Revision>();
  readonly #touched: Group[] = [];

  constructor(history: WatchHistory) {
    this.#history = history;
  }

  get size(): number {
    return this.#all.size;
  }

  /** The unsynced watchers, which catch up from the history. */
  get behind(): number {
    return this.#behind.size;
  }

  /** Whether `pump` has work. */
  get hasBacklog(): boolean {
    return this.#behind.size > 0 || this.#replays.size > 0;
  }

  /** Whether a large revision has left watchers behind; a compaction must not cancel them for that. */
  get isLagging(): boolean {
    return this.#lagging.size > 0;
  }

  /**
   * Starts a watch. The sink is called by later calls of `applied`, `pump`, `notifyProgress` and `closeAll`
   * only.
   */
  watch(request: WatchRequest, sink: WatchSink): Watch {
    const start = request.startRevision ?? 0;
    const watcher: Watcher = {
      request,
      sink,
      range: textRange(request.key, request.rangeEnd),
      next: start > 0 ? start : this.#history.revision + 1,
      progressAsked: false,
      group: undefined,
      closed: false,
    };
    this.#all.add(watcher);
    if (watcher.next > this.#history.revision) this.#join(watcher);
    else this.#behind.add(watcher);
    return {
      cancel: () => this.#remove(watcher),
      isBehind: () => !this.#isSynced(watcher),
      requestProgress: () => {
        if (watcher.closed) return;
        watcher.progressAsked = true;
        // Handled by the next pump, also if the watcher is synced: a sink is never called within a call of
        // its owner.
        this.#behind.add(watcher);
      },
    };
  }

  /** Hands the changes of one revision to the synced watchers. */
  applied(revision: Revision, changes: readonly AppliedChange[]): void {
    if (this.#synced.size === 0) return;
    for (const applied of changes) {
      this.#synced.visit(applied.history.key, (group) => this.#offer(group, applied));
    }
    if (this.#touched.length === 0) return;
    for (const group of this.#touched.splice(0)) {
      const batch: WatchBatch = { revision, changes: group.pending };
      group.pending = [];
      for (const watcher of group.watchers) {
        // A watcher of the future waits for its first revision.
        if (revision < watcher.next) continue;
        watcher.next = revision + 1;
        watcher.sink.batch(batch);
      }
    }
  }

  /** As `applied`, of a large revision whose keys all lie in `written`, as ranges or single keys. */
  appliedLarge(revision: Revision, written: readonly (TextRange | string)[]): void {
    for (const old of this.#large) if (old < this.#history.compactRevision) this.#large.delete(old);
    this.#large.add(revision);
    // Safety: a sink that accepts no parts is promised the changes of a write before its response.
    const atOnce = this.#newReplay(revision);
    for (const { range, watchers } of this.#synced.all()) {
      if (written.length <= RANGES_MAX && !written.some((one) => overlaps(range, one))) continue;
      for (const watcher of watchers) {
        if (revision < watcher.next) continue;
        watcher.next = revision;
        if (watcher.sink.part) {
          this.#lagging.add(watcher);
          this.#replayOf(revision).groups.join(watcher);
        } else atOnce.groups.join(watcher);
      }
    }
    while (!atOnce.step(this.#history.newBudget()));
    atOnce.finish((watcher) => this.#join(watcher));
  }

  /** Lets watchers that are behind catch up, in turns and in bounded slices; true if work is left. */
  pump(): boolean {
    const budget = this.#history.newBudget();
    let turns = this.#behind.size;
    for (const watcher of this.#behind) {
      if (turns-- <= 0 || budget.isSpent) break;
      this.#behind.delete(watcher);
      if (!this.#advance(watcher, budget) && !watcher.closed) this.#behind.add(watcher);
    }
    const [replay] = this.#replays;
    if (replay) this.#replay(replay);
    return this.hasBacklog;
  }

  /** Sends a progress notification to every synced watcher that was created with `progressNotify`. */
  notifyProgress(): void {
    const { revision } = this.#history;
    for (const watcher of this.#all) {
      if (!watcher.request.progressNotify || !this.#isSynced(watcher) || revision < watcher.next - 1)
        continue;
      watcher.sink.batch({ revision, changes: [] });
    }
  }

  /** Ends all watches with one error. */
  closeAll(error: Error): void {
    for (const watcher of [...this.#all]) {
      this.#remove(watcher);
      watcher.sink.closed(error);
    }
  }

  #offer(group: Group, { history, change, beforeMain, beforeSub }: AppliedChange): void {
    const { request, pending } = group;
    if (change.type === "put" ? request.noPut : request.noDelete) return;
    if (pending.length === 0) this.#touched.push(group);
    if (!request.prevKv || beforeMain === 0) pending.push(change);
    else if (beforeMain < change.kv.modRevision) {
      pending.push({ ...change, prevKv: this.#history.read(beforeMain, beforeSub) });
    } else {
      // The second write of a key in one transaction: as in etcd, `prevKv` is from before the transaction.
      const before = history.before(beforeMain);
      pending.push(before ? { ...change, prevKv: this.#history.read(before.main, before.sub) } : change);
    }
  }

  /** Gives a watcher its turn; true if it needs no other. */
  #advance(watcher: Watcher, budget: StepBudget): boolean {
    // It gets another turn when its replay ends.
    if (watcher.group && !this.#isSynced(watcher)) return true;
    if (watcher.next <= this.#history.revision && !watcher.group) {
      if (this.#endIfCompacted(watcher)) return true;
      this.#catchUp(watcher, budget);
      if (watcher.closed || watcher.group) return true;
      if (watcher.next <= this.#history.revision) return false;
    }
    if (!watcher.group) this.#join(watcher);
    if (watcher.progressAsked) {
      watcher.progressAsked = false;
      const { revision } = this.#history;
      // A client that resumed from before its start revision would get events that it did not ask for.
      if (revision >= watcher.next - 1) watcher.sink.batch({ revision, changes: [] });
    }
    return true;
  }

  /** Delivers whole revisions, one batch each, until the budget or the history ends, or a large one comes. */
  #catchUp(watcher: Watcher, budget: StepBudget): void {
    const upTo = this.#history.revision;
    const { prevKv } = watcher.request;
    let revision = watcher.next;
    let changes: Change[] = [];
    const deliver = () => {
      watcher.next = revision + 1;
      if (changes.length === 0) return;
      const batch = { revision, changes };
      changes = [];
      watcher.sink.batch(batch);
    };
    let isCut = false;
    const visit: LogVisitor = (main, sub, tombstone, history) => {
      if (main !== revision) {
        deliver();
        isCut = watcher.closed || budget.isSpent;
        if (isCut) return false;
        revision = main;
      }
      if (budget.isOverdrawn) this.#large.add(main);
      isCut = this.#large.has(main);
      if (isCut) {
        watcher.next = main;
        this.#replayOf(main).groups.join(watcher);
        return false;
      }
      budget.spend(1);
      if (!isWanted(watcher, tombstone, history.key)) return true;
      const change = this.#read({ main, sub, tombstone, history, prevKv }, budget);
      if (change) changes.push(change);
      return true;
    };
    this.#history.walk(watcher.next, visit, 0);
    if (isCut) return;
    deliver();
    watcher.next = Math.max(watcher.next, upTo + 1);
  }

  /** Undefined for a write that its own transaction replaced and a compaction has dropped. */
  #read(write: WantedWrite, budget: StepBudget): Change | undefined {
    const { main, sub, tombstone, history } = write;
    const { compactRevision } = this.#history;
    if (main <= compactRevision && !history.isReadable(compactRevision, main, sub)) return undefined;
    const kv = tombstone ? deletedKey(history.key, main) : this.#history.read(main, sub);
    budget.spend(RECORD_COST + bytesCost(kv.key.length + kv.value.length));
    const type = tombstone ? "delete" : "put";
    // As in etcd, a compacted `prevKv` is not shown, whether or not it is still on disk.
    const wantsBefore = write.prevKv && main > compactRevision && kv.version !== 1;
    const before = wantsBefore ? history.before(main) : undefined;
    if (!before) return { type, kv };
    const prevKv = this.#history.read(before.main, before.sub);
    budget.spend(RECORD_COST + bytesCost(prevKv.value.length));
    return { type, kv, prevKv };
  }

  #newReplay(revision: Revision): RevisionReplay {
    return new RevisionReplay(revision, {
      walk: (from, visit, fromSub) => this.#history.walk(from, visit, fromSub),
      read: (write, budget) => this.#read(write, budget),
    });
  }

  /** A replay of the revision that can still be joined. */
  #replayOf(revision: Revision): RevisionReplay {
    for (const replay of this.#replays) if (replay.revision === revision && !replay.hasBegun) return replay;
    const replay = this.#newReplay(revision);
    this.#replays.add(replay);
    return replay;
  }

  #replay(replay: RevisionReplay): void {
    this.#replays.delete(replay);
    if (replay.revision < this.#history.compactRevision) {
      for (const { watchers } of replay.groups.all()) for (const one of watchers) this.#endIfCompacted(one);
    } else if (replay.step(this.#history.newBudget())) replay.finish((watcher) => this.#behind.add(watcher));
    else this.#replays.add(replay);
  }

  #endIfCompacted(watcher: Watcher): boolean {
    const { compactRevision } = this.#history;
    if (watcher.next >= compactRevision) return false;
    this.#remove(watcher);
    watcher.sink.closed(kvError("COMPACTED", { details: { compactRevision } }));
    return true;
  }

  #isSynced(watcher: Watcher): boolean {
    return watcher.group?.owner === this.#synced;
  }

  #join(watcher: Watcher): void {
    this.#lagging.delete(watcher);
    this.#synced.join(watcher);
  }

  #remove(watcher: Watcher): void {
    watcher.closed = true;
    this.#all.delete(watcher);
    this.#behind.delete(watcher);
    this.#lagging.delete(watcher);
    leaveGroup(watcher);
  }
}

function overlaps(range: TextRange, other: TextRange | string): boolean {
  if (typeof other === "string") return inRange(range, other);
  return inRange(range, other.start) || inRange(other, range.start);
}

function isWanted({ request, range }: Watcher, tombstone: boolean, key: string): boolean {
  if (tombstone ? request.noDelete : request.noPut) return false;
  return inRange(range, key);
}
