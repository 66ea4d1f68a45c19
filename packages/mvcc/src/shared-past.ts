/**
 * The history that a forked store shares with its origin: everything up to one revision. Records are never
 * copied. A key's history enters the fork's index when a request first names the key, so that a fork costs
 * what it touches. Invariant: neither store is compacted, which makes that past immutable.
 *
 *   origin: a@2 b@3 | a@4      fork at 3, put b   ->   the fork's index: b@3 b@4
 */
import { type TextRange, textRange } from "./byte-text.ts";
import type { Command } from "./command.ts";
import type { RequestOp, Revision } from "./kv.ts";
import { decodeHeader } from "./record.ts";
import type { LogVisitor } from "./revision-log.ts";
import type { StorePast } from "./revision-records.ts";
import type { Store } from "./store.ts";

/** The past of one fork. */
export class SharedPast implements StorePast {
  readonly revision: Revision;
  readonly #origin: Store;
  readonly #earlier: SharedPast | undefined;
  /** Ranges that the fork has completely: the pages of a list don't walk them again. */
  readonly #taken: TextRange[] = [];

  /** `earlier` is the origin's own past, if it is a fork itself. */
  constructor(origin: Store, earlier: SharedPast | undefined) {
    this.revision = origin.revision;
    this.#origin = origin;
    this.#earlier = earlier;
  }

  recordAt(main: number, sub: number): Uint8Array {
    return this.#origin.records.stored(main, sub);
  }

  walk(from: Revision, visit: LogVisitor, fromSub: number): boolean {
    let goesOn = true;
    this.#origin.walk(
      from,
      (main, ...write) => {
        if (main > this.revision) return false;
        goesOn = visit(main, ...write);
        return goesOn;
      },
      fromSub,
    );
    return goesOn;
  }

  /** Gives the fork all keys that a command may read or write. */
  prepare(fork: Store, command: Command | RequestOp): void {
    if (command.op === "as-user") this.prepare(fork, command.command);
    else if (command.op === "put") this.#take(fork, textRange(command.request.key, undefined));
    else if (command.op === "range" || command.op === "delete-range") {
      this.#take(fork, textRange(command.request.key, command.request.rangeEnd));
    } else if (command.op === "txn") {
      const { compare, success, failure } = command.request;
      for (const { key, rangeEnd } of compare) this.#take(fork, textRange(key, rangeEnd));
      for (const op of [...success, ...failure]) this.prepare(fork, op);
    } else if (command.op === "lease-revoke") {
      for (const key of fork.leases.find(command.id)?.keys ?? []) {
        this.#take(fork, { start: key, end: `${key}\0`, single: true });
      }
    }
  }

  #take({ index }: Store, range: TextRange): void {
    if (!range.single) {
      if (this.#taken.some((taken) => covers(taken, range))) return;
      this.#taken.push(range);
    }
    if (this.#earlier) this.#earlier.#take(this.#origin, range);
    this.#origin.index.visit(range, (history) => {
      const { key } = history;
      if (index.find(key)) return true;
      history.readable(0, this.revision, (main, sub) => {
        const header = decodeHeader(this.recordAt(main, sub));
        if (header.tombstone) index.delete(index.ensure(key), main, sub);
        else index.put(index.ensure(key), main, sub, header);
      });
      return true;
    });
  }
}

function covers(outer: TextRange, { start, end }: TextRange): boolean {
  return outer.start <= start && (outer.end === undefined || (end !== undefined && end <= outer.end));
}
