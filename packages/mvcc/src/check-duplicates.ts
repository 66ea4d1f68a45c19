/**
 * etcd's rule against writing a key twice in one transaction (v3rpc `checkIntervals`): a key must not be put
 * twice, nor put and deleted. The two branches of a transaction exclude each other and may share keys.
 *
 * Compat: as in etcd, a put may meet a delete that has no end (`rangeEnd` is a zero byte), which is how
 * clients replace everything, and a delete in a later nested transaction. Both writes get the same revision.
 *
 * Bound: O(n log² n) in the number of operations, however they are nested.
 */
import { textOf, textRange } from "./byte-text.ts";
import type { DeleteRangeRequest, PutRequest, RequestOp } from "./kv.ts";
import { kvError } from "./kv-error.ts";

/** Throws DUPLICATE_KEY. */
export function checkDuplicates(branch: readonly RequestOp[]): void {
  if (branch.length < 2 && branch[0]?.op !== "txn") return;
  const puts: PutRequest[] = [];
  visitAll(branch, (op) => {
    if (op.op === "put") puts.push(op.request);
  });
  if (puts.length > 0) check(branch, new PathWrites(puts));
}

function check(ops: readonly RequestOp[], writes: PathWrites): void {
  for (const op of ops) if (op.op === "delete-range") writes.count(op, 1);
  for (const op of ops) {
    if (op.op !== "txn") continue;
    const { success, failure } = op.request;
    // The smaller branch is the one that is taken out and put back.
    const [first, second] = sizeOf(success) < sizeOf(failure) ? [success, failure] : [failure, success];
    check(first, writes);
    visitAll(first, (done) => writes.count(done, -1));
    check(second, writes);
    visitAll(first, (done) => writes.count(done, 1));
  }
  for (const op of ops) {
    if (op.op !== "put") continue;
    if (writes.has(op.request.key)) throw kvError("DUPLICATE_KEY");
    writes.count(op, 1);
  }
}

function visitAll(ops: readonly RequestOp[], visit: (op: RequestOp) => void): void {
  for (const op of ops) {
    if (op.op === "txn") {
      visitAll(op.request.success, visit);
      visitAll(op.request.failure, visit);
    } else visit(op);
  }
}

function sizeOf(ops: readonly RequestOp[]): number {
  let size = 0;
  visitAll(ops, () => size++);
  return size;
}

/** For each key that is put anywhere, how many of the writes counted so far touch it: a Fenwick tree. */
class PathWrites {
  readonly #keys: readonly string[];
  readonly #tree: Int32Array;
  /** A put with ignoreValue or ignoreLease needs its key to exist, so every delete counts then. */
  readonly #countsOpenRanges: boolean;

  constructor(puts: readonly PutRequest[]) {
    this.#keys = puts.map(({ key }) => textOf(key)).sort();
    this.#tree = new Int32Array(puts.length + 1);
    this.#countsOpenRanges = puts.some((put) => put.ignoreValue || put.ignoreLease);
  }

  has(key: Uint8Array): boolean {
    let writes = 0;
    for (let at = this.#rank(textOf(key)) + 1; at > 0; at -= at & -at) writes += this.#tree[at]!;
    return writes > 0;
  }

  count({ op, request }: RequestOp, by: 1 | -1): void {
    if (op !== "put" && op !== "delete-range") return;
    const { start, end } = textRange(request.key, (request as DeleteRangeRequest).rangeEnd);
    if (end === undefined ? !this.#countsOpenRanges : end <= start) return;
    this.#addFrom(start, by);
    if (end !== undefined) this.#addFrom(end, -by);
  }

  #addFrom(key: string, by: number): void {
    for (let at = this.#rank(key) + 1; at < this.#tree.length; at += at & -at) this.#tree[at]! += by;
  }

  /** How many keys are below `key`. */
  #rank(key: string): number {
    let [low, high] = [0, this.#keys.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#keys[middle]! < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
