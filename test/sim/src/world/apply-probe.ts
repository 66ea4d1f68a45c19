/**
 * Looks over the shoulder of every state machine in this thread: what it applies, and what comes of it. The
 * classes are the product's own; their methods are wrapped once, from outside.
 */
import { type ApplyContext, type ApplyResult, type Command, Store, textOf, WatchHub } from "@quorate/mvcc";
import type { SeenChange } from "../check/history.ts";

/** Told of what state machines do. */
export interface ApplyObserver {
  applied(member: bigint, context: ApplyContext, command: Command, result: ApplyResult, store: Store): void;
  committed(member: bigint, revision: number, changes: readonly SeenChange[]): void;
}

let observer: ApplyObserver | undefined;
let applying: bigint | undefined;

/** Directs what is seen to `next`; a thread runs one simulation at a time. */
export function observeApplies(next: ApplyObserver | undefined): void {
  observer = next;
}

/** What each store is in the middle of. */
const begun = new WeakMap<Store, { readonly command: Command; readonly context: ApplyContext }>();

function observed(store: Store, step: () => ApplyResult | undefined): ApplyResult | undefined {
  const member = store.header().memberId;
  const { command, context } = begun.get(store)!;
  applying = member;
  const before = store.appliedIndex;
  const result = step();
  applying = undefined;
  if (result && context.index > before) observer?.applied(member, context, command, result, store);
  return result;
}

const { begin, resume } = Store.prototype;
Store.prototype.begin = function (this: Store, command, context, isAwaited) {
  begun.set(this, { command, context });
  return observed(this, () => begin.call(this, command, context, isAwaited));
};
Store.prototype.resume = function (this: Store) {
  return observed(this, () => resume.call(this));
};

const { applied } = WatchHub.prototype;
WatchHub.prototype.applied = function (this: WatchHub, revision, changes) {
  if (applying !== undefined && observer) {
    const seen = changes.map(({ change: { type, kv } }): SeenChange => {
      const { createRevision, modRevision, version, lease } = kv;
      const [key, value] = [textOf(kv.key), textOf(kv.value)];
      return { type, key, value, createRevision, modRevision, version, lease };
    });
    observer.committed(applying, revision, seen);
  }
  applied.call(this, revision, changes);
};

/** A state in words: what members must hold alike after the same entry. */
export function describeState(store: Store): readonly string[] {
  const walk = store.hashKv();
  let step = walk.next();
  while (!step.done) step = walk.next();
  const { hash, hashRevision, compactRevision } = step.value;
  const leases = store.leases
    .all()
    .map(({ id, ttlSeconds, remainingSeconds, keys }) =>
      [id, ttlSeconds, remainingSeconds, ...[...keys].sort()].join(),
    )
    .sort();
  return [`${hash} ${hashRevision} ${compactRevision}`, ...leases, ...[...store.alarms].sort()];
}
