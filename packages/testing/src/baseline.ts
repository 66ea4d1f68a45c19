/**
 * The state that `reset` restores. It records only the keys that have changed since, so a reset costs as much
 * as the test has written. A reset is one transaction, whose writes watchers see.
 */
import { bytesOf, type Change, type LocalKv, type RequestOp, textOf } from "@quorate/mvcc";

const FIRST = Buffer.from([0]);

/** The state at construction; it watches the store until that is closed. */
export class Baseline {
  readonly #kv: LocalKv;
  /** The original value by key; undefined: there was none, or it has a TTL (events). */
  readonly #former = new Map<string, Uint8Array | undefined>();

  constructor(kv: LocalKv) {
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

  /** Restores the state, but for the keys `spared` this time; true if anything had to be written. */
  async restore(spared: readonly string[] = []): Promise<boolean> {
    const changed = [...this.#former].filter(([name]) => !spared.includes(name));
    const ops = changed.map(([name, value]): RequestOp => {
      const key = bytesOf(name);
      return value ? { op: "put", request: { key, value } } : { op: "delete-range", request: { key } };
    });
    if (ops.length === 0) return false;
    // `txn` limits operations and bytes, and controllers would act on the state between two smaller ones.
    await this.#kv.propose({ op: "txn", request: { compare: [], success: ops, failure: [] } });
    return true;
  }

  #note({ type, kv, prevKv }: Change): void {
    const name = textOf(kv.key);
    if (!this.#former.has(name)) this.#former.set(name, prevKv?.lease ? undefined : prevKv?.value);
    const was = this.#former.get(name);
    const isBack = was ? type === "put" && Buffer.compare(was, kv.value) === 0 : type === "delete";
    if (isBack) this.#former.delete(name);
  }
}
