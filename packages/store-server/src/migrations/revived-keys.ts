/**
 * Uses the WAL to find deleted keys that reappeared, as a state written by early 0.1.0 may hold them
 * (docs/adr/0024). A key is dropped only if all of these hold:
 *
 *   - its newest version is below the compact revision, so its tombstone may have been compacted away;
 *   - an applied entry deleted it, unconditionally or at exactly this version;
 *   - no later entry may have written it.
 *
 * Requests made with auth enabled prove nothing, since they may have been denied. With a CORRUPT alarm
 * nothing is dropped.
 */
import {
  type OrderedStore,
  type PlainCommand,
  type RequestOp,
  revisionKey,
  Store,
  type StoreWrite,
  type TxnRequest,
  textOf,
  textRange,
} from "@quorate/mvcc";
import { decodeCommand, decodeProposal, type LogCommand } from "@quorate/replica";

/** Bound: each key is checked against each range. */
const RANGES_MAX = 100;

/** An entry of the log. */
interface LogEntry {
  readonly index: number;
  readonly type: "normal" | "conf";
  readonly data: Uint8Array;
}

/** The writes and deletions of keys in the log. Entries must be added in order. */
class KeyLog {
  hasDamage = false;
  /** The last entry that may have written a key. */
  readonly #puts = new Map<string, number>();
  /** The last entry that deleted a key at a revision: `KEY@REVISION`. */
  readonly #versions = new Map<string, number>();
  /** The last entry that deleted a key unconditionally. */
  readonly #deletions = new Map<string, number>();
  /** The most recent range deletions. */
  readonly #ranges: { readonly index: number; readonly start: string; readonly end: string | undefined }[] =
    [];

  note(index: number, command: LogCommand): void {
    if (command.op === "member-update") return;
    const isChecked = command.op === "as-user";
    const plain: PlainCommand = isChecked ? command.command : command;
    if (plain.op === "alarm" && plain.alarm === "corrupt") this.hasDamage = true;
    else if (plain.op === "put") this.#puts.set(textOf(plain.request.key), index);
    else if (plain.op === "txn") this.#noteTxn(index, plain.request, isChecked);
    else if (plain.op === "delete-range" && !isChecked) {
      const { start, end, single } = textRange(plain.request.key, plain.request.rangeEnd);
      if (single) this.#deletions.set(start, index);
      else if (this.#ranges.push({ index, start, end }) > RANGES_MAX) this.#ranges.shift();
    }
  }

  /** Whether the version of a key must have been deleted since. */
  isDeleted(key: string, revision: number): boolean {
    const written = this.#puts.get(key) ?? 0;
    if ((this.#versions.get(`${key}@${revision}`) ?? 0) > written) return true;
    if ((this.#deletions.get(key) ?? 0) > written) return true;
    return this.#ranges.some(
      ({ index, start, end }) => index > written && key >= start && (end === undefined || key < end),
    );
  }

  #noteTxn(index: number, request: TxnRequest, isChecked: boolean): void {
    this.#notePuts(index, [...request.success, ...request.failure]);
    const [compare, ...others] = request.compare;
    const [op, ...more] = request.success;
    const isPlain =
      !isChecked &&
      others.length + more.length === 0 &&
      request.failure.every((one) => one.op === "range" && !one.request.revision);
    if (!isPlain || op?.op !== "delete-range" || op.request.rangeEnd?.length) return;
    if (compare?.target !== "mod" || compare.result !== "equal" || compare.rangeEnd?.length) return;
    const key = textOf(op.request.key);
    if (textOf(compare.key) === key) this.#versions.set(`${key}@${compare.modRevision}`, index);
  }

  #notePuts(index: number, ops: readonly RequestOp[]): void {
    for (const op of ops) {
      if (op.op === "put") this.#puts.set(textOf(op.request.key), index);
      else if (op.op === "txn") this.#notePuts(index, [...op.request.success, ...op.request.failure]);
    }
  }
}

/**
 * Durably drops such keys from the state of a stopped member, and resolves with their names. `opened` is its
 * store if the caller has one; it is stale if any key was dropped.
 */
export async function dropRevivedKeys(
  disk: OrderedStore,
  entries: readonly LogEntry[],
  opened?: Store,
): Promise<readonly string[]> {
  const store = opened ?? (await Store.open(disk, { clusterId: 0n, memberId: 0n }));
  const log = new KeyLog();
  for (const { index, type, data } of entries) {
    if (index > store.appliedIndex || type === "conf" || data.length === 0) continue;
    log.note(index, decodeCommand(decodeProposal(data).command));
  }
  if (log.hasDamage || [...store.alarms].some((alarm) => alarm.startsWith("corrupt/"))) return [];
  const names: string[] = [];
  const writes: StoreWrite[] = [];
  store.index.visit({ start: "", end: undefined, single: false }, (history) => {
    const { key, newestMain } = history;
    if (!history.isLive || newestMain >= store.compactRevision || !log.isDeleted(key, newestMain))
      return true;
    names.push(Buffer.from(key, "latin1").toString());
    history.readable(0, newestMain, (main, sub) => writes.push({ type: "del", key: revisionKey(main, sub) }));
    return true;
  });
  if (writes.length > 0) await disk.write(store.takeBatch(writes).writes, { sync: true });
  return names;
}
