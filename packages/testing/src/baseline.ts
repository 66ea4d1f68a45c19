/**
 * The state that `reset` restores. It records only the keys that have changed since, so a reset costs as much
 * as the test has written. A reset is a series of writes, which watchers see.
 */
import { bytesOf, type Change, type Kv, type RequestOp, textOf } from "@quorate/mvcc";

/** Bound: operations of a transaction. */
const OPS_MAX = 1_000;
const FIRST = Buffer.from([0]);

/** The state at construction; it watches the store until that is closed. */
export class Baseline {
  readonly #kv: Kv;
  /** The original value by key; undefined: there was none, or it has a TTL (events). */
  readonly #former = new Map<string, Uint8Array | undefined>();

  constructor(kv: Kv) {
    this.#kv = kv;
    kv.watch(
      { key: FIRST, rangeEnd: FIRST, prevKv: true },
      {
        batch: ({ changes }) => {
          for (const change of changes) this.#note(change);
        },
        closed: () => {},
      },
    );
  }

  /** Restores the state; true if anything had to be written. */
  async restore(): Promise<boolean> {
    const ops = [...this.#former].map(([name, value]): RequestOp => {
      const key = bytesOf(name);
      return value ? { op: "put", request: { key, value } } : { op: "delete-range", request: { key } };
    });
    for (let from = 0; from < ops.length; from += OPS_MAX) {
      await this.#kv.txn({ compare: [], success: ops.slice(from, from + OPS_MAX), failure: [] });
    }
    return ops.length > 0;
  }

  #note({ type, kv, prevKv }: Change): void {
    const name = textOf(kv.key);
    if (!this.#former.has(name)) this.#former.set(name, prevKv?.lease ? undefined : prevKv?.value);
    const was = this.#former.get(name);
    const isBack = was ? type === "put" && Buffer.compare(was, kv.value) === 0 : type === "delete";
    if (isBack) this.#former.delete(name);
  }
}
