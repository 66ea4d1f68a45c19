/**
 * Delivers one large revision to the affected watchers: a single walk over its writes, in steps. Sinks that
 * accept parts get them as they are read, so that the changes are never all in memory; the others get one
 * batch at the end.
 */
import type { KeyHistory } from "./key-history.ts";
import type { Change, Revision } from "./kv.ts";
import type { LogVisitor } from "./revision-log.ts";
import type { StepBudget } from "./step-budget.ts";
import { type Group, leaveGroup, type Watcher, WatchGroups } from "./watch-groups.ts";

/** One write, and whether its state before is wanted. */
export interface WantedWrite {
  readonly main: Revision;
  readonly sub: number;
  readonly tombstone: boolean;
  readonly history: KeyHistory;
  readonly prevKv: boolean | undefined;
}

/** Where a replay reads. */
export interface ReplaySource {
  walk(from: Revision, visit: LogVisitor, fromSub: number): void;
  read(write: WantedWrite, budget: StepBudget): Change | undefined;
}

/** Finding the groups of a key. */
const WRITE_COST = 4;

/** Watchers join its `groups` before its first step. */
export class RevisionReplay {
  readonly revision: Revision;
  readonly groups = new WatchGroups();
  readonly #source: ReplaySource;
  #sub = 0;

  constructor(revision: Revision, source: ReplaySource) {
    this.revision = revision;
    this.#source = source;
  }

  get hasBegun(): boolean {
    return this.#sub > 0;
  }

  /** Continues as far as the budget allows; true if all is read, and `finish` is due. */
  step(budget: StepBudget): boolean {
    const touched = new Set<Group>();
    let isCut = false;
    const visit: LogVisitor = (main, sub, tombstone, history) => {
      if (main !== this.revision || this.groups.size === 0) return false;
      isCut = budget.isSpent;
      if (isCut) return false;
      this.#sub = sub + 1;
      budget.spend(WRITE_COST);
      this.groups.visit(history.key, (group) => {
        const { noPut, noDelete, prevKv } = group.request;
        if (tombstone ? noDelete : noPut) return;
        const change = this.#source.read({ main, sub, tombstone, history, prevKv }, budget);
        if (change) group.pending.push(change);
        touched.add(group);
      });
      return true;
    };
    this.#source.walk(this.revision, visit, this.#sub);
    if (isCut) for (const group of touched) this.#sendPart(group);
    return !isCut;
  }

  /** Gives each watcher the end of the revision; `done` is called first. */
  finish(done: (watcher: Watcher) => void): void {
    for (const { watchers, pending } of this.groups.all()) {
      const batch = { revision: this.revision, changes: pending };
      for (const watcher of watchers) {
        leaveGroup(watcher);
        watcher.next = this.revision + 1;
        done(watcher);
        if (pending.length > 0) watcher.sink.batch(batch);
      }
    }
  }

  #sendPart(group: Group): void {
    const [first] = group.watchers;
    if (!first?.sink.part || group.pending.length < 2) return;
    const part = { revision: this.revision, changes: group.pending };
    // The last change stays, since a batch without any would be a progress notification.
    group.pending = [part.changes.pop()!];
    for (const watcher of group.watchers) watcher.sink.part!(part);
  }
}
