import test from "ava";
import fc from "fast-check";
import { checkDuplicates } from "../src/check-duplicates.ts";
import { MemoryOrderedStore, type RequestOp, Store } from "../src/index.ts";

const b = (text: string) => Buffer.from(text);
const put = (key: string, more = {}): RequestOp => ({
  op: "put",
  request: { key: b(key), value: b(""), ...more },
});
const del = (key: string, end = ""): RequestOp => ({
  op: "delete-range",
  request: { key: b(key), rangeEnd: b(end) },
});
const txn = (success: RequestOp[], failure: RequestOp[] = []) =>
  ({ op: "txn", request: { compare: [], success, failure } }) as const;

function isAccepted(...ops: RequestOp[]): boolean {
  try {
    checkDuplicates(ops);
    return true;
  } catch {
    return false;
  }
}

test("what etcd 3.7 accepts and rejects", (t) => {
  t.true(isAccepted(del("\0", "\0"), put("a")));
  t.true(isAccepted(put("b"), del("a", "\0")));
  t.true(isAccepted(txn([put("a")]), txn([del("a")])));
  t.true(isAccepted(txn([put("a")], [put("a")])));
  t.false(isAccepted(txn([del("a")]), txn([put("a")])));
  t.false(isAccepted(del("a", "\0"), del("b", "c"), put("b")));
  t.false(isAccepted(put("a"), txn([], [put("a")])));
});

test("a put that keeps the value may not meet any delete of its key", (t) => {
  t.false(isAccepted(del("\0", "\0"), put("a", { ignoreValue: true })));
});

/** The rule, pair by pair: all writes of a list, or undefined where two of them conflict. */
function writesOf(ops: readonly RequestOp[]): RequestOp[] | undefined {
  const covers = ({ op, request }: RequestOp, key: string) => {
    const { key: start, rangeEnd } = request as { key: Buffer; rangeEnd?: Buffer };
    return op === "put" || !rangeEnd?.length ? `${start}` === key : `${start}` <= key && key < `${rangeEnd}`;
  };
  const seen = ops.filter(({ op }) => op === "delete-range");
  for (const op of [...ops.filter(({ op }) => op === "txn"), ...ops.filter(({ op }) => op === "put")]) {
    const branches = op.op === "txn" ? [writesOf(op.request.success), writesOf(op.request.failure)] : [[op]];
    if (branches.includes(undefined)) return undefined;
    const added = branches.flat() as RequestOp[];
    if (added.some((one) => one.op === "put" && seen.some((other) => covers(other, `${one.request.key}`))))
      return undefined;
    seen.push(...added);
  }
  return seen;
}

test("any nesting gets the verdict of a comparison of all pairs", (t) => {
  const key = fc.constantFrom(..."abcdefgh");
  const { ops } = fc.letrec<{ ops: RequestOp[]; op: RequestOp }>((tie) => ({
    ops: fc.array(tie("op"), { maxLength: 3 }),
    op: fc.oneof(
      { maxDepth: 3 },
      key.map((one) => put(one)),
      fc.tuple(key, fc.constantFrom("", "\0", "c", "f")).map(([start, end]) => del(start, end)),
      fc.tuple(tie("ops"), tie("ops")).map(([success, failure]) => txn(success, failure)),
    ),
  }));
  const isSame = (list: RequestOp[]) => isAccepted(...list) === (writesOf(list) !== undefined);
  t.notThrows(() => fc.assert(fc.property(ops, isSame), { seed: 1, numRuns: 2_000 }));
});

test("a key that is written twice in a revision is watched, compacted and copied as in etcd", async (t) => {
  const disk = new MemoryOrderedStore();
  const store = await Store.open(disk, { clusterId: 1n, memberId: 1n });
  const apply = (command: object) =>
    store.apply(command as never, { index: store.appliedIndex + 1, term: 1 });
  const watch = (startRevision: number) => {
    const seen: string[] = [];
    store.watch(
      { key: b("a"), startRevision, prevKv: true },
      {
        batch: ({ changes }) =>
          seen.push(
            ...changes.map(
              ({ type, kv, prevKv }) => `${type}@${kv.modRevision} after ${prevKv?.modRevision}`,
            ),
          ),
        closed: (error) => t.fail(String(error)),
      },
    );
    store.watches.pump();
    return seen;
  };
  apply(put("a"));
  const live = watch(3);
  apply(txn([del("\0", "\0"), put("a")]));
  apply(txn([put("a"), del("a", "\0")]));
  const all = ["delete@3 after 2", "put@3 after undefined", "put@4 after 3", "delete@4 after 3"];
  t.deepEqual([live, watch(3)], [all, all]);
  apply({ op: "compact", revision: 3 });
  await disk.write(store.takeBatch().writes);
  const frozen = store.freeze();
  let records = 0;
  for await (const page of frozen.pages()) records += page.length;
  t.is(records, 3);
  frozen.release();
  t.deepEqual(watch(3), all.slice(1));
  while (store.pumpCompaction());
  await disk.write(store.takeBatch().writes);
  t.deepEqual(watch(3), all.slice(1));
  t.is(store.range({ key: b("a"), revision: 3 }).count, 1);
  t.is((await Store.open(disk, { clusterId: 1n, memberId: 1n })).range({ key: b("a") }).count, 0);
});
