/**
 * Watchers of the same range and options are one group, which makes one batch that they share. Groups are
 * found by the key of a change.
 */
import type { TextRange } from "./byte-text.ts";
import type { KeyHistory } from "./key-history.ts";
import type { Change, Revision, WatchRequest, WatchSink } from "./kv.ts";
import { RangeIndex } from "./range-index.ts";

/** A change with the history of its key, whose string finds the watchers without decoding it again. */
export interface AppliedChange {
  readonly history: KeyHistory;
  readonly change: Change;
  /** The revision of the key's state before, 0 if there was none. */
  readonly beforeMain: number;
  readonly beforeSub: number;
}

/** One watch in the hub. */
export interface Watcher {
  readonly request: WatchRequest;
  readonly sink: WatchSink;
  readonly range: TextRange;
  /** The first revision that it has not been given. */
  next: Revision;
  progressAsked: boolean;
  /** The group that it gets changes with; none while it catches up alone. */
  group: Group | undefined;
  closed: boolean;
}

/** Watchers that get the same batches. */
export interface Group {
  readonly id: string;
  readonly owner: WatchGroups;
  readonly range: TextRange;
  readonly request: WatchRequest;
  readonly watchers: Set<Watcher>;
  pending: Change[];
}

/** A set of groups. */
export class WatchGroups {
  readonly #groups = new Map<string, Group>();
  /** Groups of single keys by key, and of ranges. */
  readonly #byKey = new Map<string, Group[]>();
  readonly #ranges = new RangeIndex<Group>();

  get size(): number {
    return this.#groups.size;
  }

  all(): Group[] {
    return [...this.#groups.values()];
  }

  /** Calls `visit` for each group whose range holds the key. */
  visit(key: string, visit: (group: Group) => void): void {
    const groups = this.#byKey.get(key);
    if (groups) for (const group of groups) visit(group);
    if (this.#ranges.size > 0) this.#ranges.stab(key, visit);
  }

  /** Moves the watcher into a group. */
  join(watcher: Watcher): void {
    leaveGroup(watcher);
    const { request, range } = watcher;
    const filters = (request.prevKv ? 1 : 0) + (request.noPut ? 2 : 0) + (request.noDelete ? 4 : 0);
    const delivery = watcher.sink.part ? "parts" : "whole";
    const id = `${filters}${delivery}${range.start.length}:${range.start}${range.end ?? "\u{ffff}"}`;
    let group = this.#groups.get(id);
    if (!group) {
      group = { id, owner: this, range, request, watchers: new Set(), pending: [] };
      this.#groups.set(id, group);
      if (range.single) this.#byKey.set(range.start, [...(this.#byKey.get(range.start) ?? []), group]);
      else this.#ranges.add(group);
    }
    group.watchers.add(watcher);
    watcher.group = group;
  }

  /** For `leaveGroup`: the group has no watcher left. */
  remove(group: Group): void {
    this.#groups.delete(group.id);
    this.#ranges.delete(group);
    const left = this.#byKey.get(group.range.start)?.filter((other) => other !== group);
    if (!left || !group.range.single) return;
    if (left.length > 0) this.#byKey.set(group.range.start, left);
    else this.#byKey.delete(group.range.start);
  }
}

/** Removes a watcher from its group, if it has one. */
export function leaveGroup(watcher: Watcher): void {
  const { group } = watcher;
  watcher.group = undefined;
  if (group?.watchers.delete(watcher) && group.watchers.size === 0) group.owner.remove(group);
}
