/** A store whose steps are tiny, so that every request is a large one, against one that does each at once. */
import { finishSteps, type Random, type Steps, seededRandom } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import {
  type Change,
  type Command,
  type Compare,
  checkTxn,
  MemoryOrderedStore,
  type OpenBatch,
  openBatch,
  type RangeRequest,
  type RequestOp,
  Store,
  type TxnRequest,
  type WatchBatch,
  type WatchRequest,
} from "../src/index.ts";

const IDS = { clusterId: 1n, memberId: 1n };
const ALL = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };
const plain = (value: unknown) =>
  JSON.stringify(value, (_name, one) => (typeof one === "bigint" ? `${one}` : one));

function drawing(random: Random, store: Store) {
  const pick = <Item>(...items: Item[]): Item => items[random.int(items.length)]!;
  const key = () => Buffer.from(`k${100 + random.int(120)}`);
  const span = () =>
    pick({ key: key() }, { key: key(), rangeEnd: key() }, { key: key(), rangeEnd: ALL.rangeEnd }, ALL);
  const revision = () => Math.max(1, store.compactRevision, store.revision - random.int(12));
  const maybe = () => pick(0, 0, 0, 0, revision());
  const lease = () => BigInt(1 + random.int(2));
  const range = (): RangeRequest => ({
    ...span(),
    revision: maybe(),
    limit: pick(0, 0, 1, 7),
    sortTarget: pick("key", "key", "mod", "create", "version", "value"),
    sortOrder: pick("none", "ascend", "descend"),
    keysOnly: random.int(4) === 0,
    countOnly: random.int(8) === 0,
    minModRevision: maybe(),
    maxCreateRevision: maybe(),
  });
  const put = (at: Buffer, id: bigint): RequestOp => ({
    op: "put",
    request: {
      key: at,
      value: Buffer.from(`${pick("", "prefix")}${random.int(9)}`),
      lease: id,
      prevKv: true,
    },
  });
  const remove = () => ({ op: "delete-range", request: { ...span(), prevKv: pick(true, false) } }) as const;
  const compare = (): Compare =>
    pick<Compare>(
      { ...span(), target: "mod", result: "less", modRevision: revision() },
      { ...span(), target: "value", result: "not-equal", value: Buffer.from("x") },
    );
  const ops = (depth: number): RequestOp[] =>
    Array.from({ length: random.int(5) }, () =>
      depth < 2 && random.int(6) === 0
        ? { op: "txn", request: txn(depth + 1) }
        : pick<RequestOp>(
            { op: "range", request: range() },
            { op: "range", request: range() },
            put(key(), 0n),
            remove(),
          ),
    );
  const txn = (depth: number): TxnRequest => ({
    compare: [compare()],
    success: ops(depth),
    failure: ops(depth),
  });
  const fill = (): Command => {
    const id = pick(0n, lease());
    const keys = new Set(Array.from({ length: pick(1, 10, 90) }, () => `${key()}`));
    return {
      op: "txn",
      request: { compare: [], success: [...keys].map((one) => put(Buffer.from(one), id)), failure: [] },
    };
  };
  const command = (): Command => {
    const drawn = pick<() => Command>(
      fill,
      fill,
      fill,
      remove,
      () => ({ op: "txn", request: txn(0) }),
      () => ({ op: "txn", request: txn(0) }),
      () => ({ op: "lease-grant", id: lease(), ttlSeconds: 9 }),
      () => pick<Command>({ op: "lease-revoke", id: lease() }, { op: "compact", revision: revision() }),
    )();
    try {
      if (drawn.op === "txn") checkTxn(drawn.request);
      return drawn;
    } catch {
      return command();
    }
  };
  return {
    range,
    command,
    watch: (): WatchRequest => ({ ...span(), prevKv: pick(true, false), noPut: random.int(5) === 0 }),
  };
}

/** The batches of a watch, each joined with its parts. */
function watched(store: Store, request: WatchRequest, takesParts: boolean) {
  const seen = { batches: [] as string[], parts: 0, isClosed: false };
  let earlier: Change[] = [];
  const part = ({ changes }: WatchBatch): void => {
    seen.parts++;
    earlier.push(...changes);
  };
  store.watch(request, {
    part: takesParts ? part : undefined,
    batch: ({ revision, changes }) => {
      seen.batches.push(plain([revision, [...earlier, ...changes]]));
      earlier = [];
    },
    closed: () => {
      seen.isClosed = true;
    },
  });
  return seen;
}

async function compareStores(t: ExecutionContext, seed: number, met: Record<string, number>): Promise<void> {
  const random = seededRandom(seed);
  const [wholeDisk, disk] = [new MemoryOrderedStore(), new MemoryOrderedStore()];
  const whole = await Store.open(wholeDisk, IDS);
  const store = await Store.open(disk, {
    ...IDS,
    stepCost: 20 + random.int(200),
    cacheBytes: (seed % 2) * 2 ** 18,
  });
  const draw = drawing(random, whole);
  const watchBoth = (request: WatchRequest, takesParts: boolean) =>
    [watched(whole, request, false), watched(store, request, takesParts), request] as const;
  const watches = [true, true, true, false].map((takesParts) => watchBoth(draw.watch(), takesParts));
  const hashes = [plain(finishSteps(whole.hashKv()))];
  let reads: { steps: Steps<unknown>; wanted: string; first: IteratorResult<void, unknown> }[] = [];
  const read = (steps: Steps<unknown>, wanted: unknown) =>
    reads.push({ steps, wanted: plain(wanted), first: steps.next() });
  let open: OpenBatch | undefined;

  /** A turn of all that a member does beside applying. */
  const others = async (): Promise<void> => {
    reads = reads.filter(({ steps, wanted, first }) => {
      const step = first.done ? first : steps.next();
      if (step.done) t.is(plain(step.value), wanted, `seed ${seed}`);
      return !step.done;
    });
    store.watches.pump();
    store.pumpCompaction(10);
    if (store.isApplying) return;
    if (!store.isAheadOfDisk) return disk.write(store.takeBatch().writes);
    open ??= openBatch(disk);
    const piece = store.takeDeferred();
    if (piece) return open.add(piece);
    await open.write(store.takeBatch().writes);
    open = undefined;
    store.deferredWritten(store.revision);
    met.openBatches!++;
  };

  for (let index = 1; index <= 70; index++) {
    const command = draw.command();
    let result = store.begin(command, { index, term: 1 }, true);
    for (; !result; result = store.resume()) {
      met.pauses!++;
      const request = draw.range();
      if (random.int(4) === 0) read(store.reads.range(request), whole.range(request));
      await others();
    }
    const wanted = whole.apply(command, { index, term: 1 });
    while (whole.watches.pump() || whole.pumpCompaction());
    await wholeDisk.write(whole.takeBatch().writes);
    if (result.ok && result.deferred && wanted.ok) {
      met.deferred!++;
      read(result.deferred.read(), wanted.response);
    } else t.is(plain(result), plain(wanted), `seed ${seed}`);
    t.is(
      watches[3]![1].batches.length,
      watches[3]![0].batches.length,
      "a sink without parts is never behind",
    );
    const leasesOf = ({ leases }: Store) => plain(leases.all().map(({ id, keys }) => [id, [...keys].sort()]));
    t.is(leasesOf(store), leasesOf(whole));
    hashes.push(plain(finishSteps(whole.hashKv())));
    if (index % 7 === 0) read(store.hashKv(), finishSteps(whole.hashKv()));
    if (index % 20 === 0) {
      const startRevision = Math.max(1, whole.compactRevision, whole.revision - 8);
      watches.push(watchBoth({ ...draw.watch(), startRevision }, index !== 40));
      while (whole.watches.pump());
    }
    for (let turns = random.int(6); turns > 0; turns--) await others();
    if (index % 10 > 0) continue;
    const crashed = await Store.open(disk, IDS);
    t.is(plain(finishSteps(crashed.hashKv())), hashes[crashed.appliedIndex]!, `seed ${seed}`);
  }
  while (reads.length > 0 || store.watches.hasBacklog || store.isAheadOfDisk || store.isCompacting)
    await others();
  await others();
  for (const [wanted, seen, { startRevision }] of watches) {
    met.parts! += seen.parts;
    // One that began in the past may be overtaken by a compaction, which also takes a `prevKv` away.
    if (startRevision && store.compactRevision >= startRevision) continue;
    t.deepEqual([seen.batches, seen.isClosed], [wanted.batches, false], `seed ${seed}`);
  }
  const contents = async (of: MemoryOrderedStore) => {
    const records = [];
    for await (const page of of.pages({})) records.push(...page);
    return plain(records);
  };
  t.true((await contents(disk)) === (await contents(wholeDisk)), `seed ${seed}`);
  t.is(store.valueBytes, whole.valueBytes);
}

test("steps change no response, event, hash or record, and a crash leaves one index", async (t) => {
  const met = { pauses: 0, deferred: 0, parts: 0, openBatches: 0 };
  for (let seed = 1; seed <= Number(process.env.SEEDS ?? 8); seed++) await compareStores(t, seed, met);
  for (const [what, times] of Object.entries(met)) t.true(times > 10, what);
});

/** Keys k0 to k2999, in three revisions; `reads` counts the records that are read from the disk. */
async function filled() {
  const disk = new MemoryOrderedStore();
  const store = await Store.open(disk, IDS);
  for (let index = 1; index <= 3; index++) {
    const success = Array.from({ length: 1000 }, (_, at): RequestOp => {
      return { op: "put", request: { key: Buffer.from(`k${at * 3 + index - 1}`), value: Buffer.from("v") } };
    });
    store.apply({ op: "txn", request: { compare: [], success, failure: [] } }, { index, term: 1 });
  }
  await disk.write(store.takeBatch().writes);
  const counts = { reads: 0 };
  const getSync = disk.getSync.bind(disk);
  disk.getSync = (key) => {
    counts.reads++;
    return getSync(key);
  };
  return { store, counts };
}

test("a sorted, filtered or keys-only range reads only the records that it returns", async (t) => {
  const { store, counts } = await filled();
  for (const sortTarget of ["key", "mod", "create", "version"] as const) {
    t.like(store.range({ ...ALL, sortTarget, sortOrder: "descend", limit: 1 }), { count: 3000, more: true });
  }
  t.is(store.range({ ...ALL, minCreateRevision: 4, limit: 1 }).kvs[0]!.createRevision, 4);
  t.is(store.range({ ...ALL, keysOnly: true }).kvs.length, 3000);
  t.is(counts.reads, 5);
});

test("a member reads nothing for the response to another's transaction", async (t) => {
  const { store, counts } = await filled();
  const success: RequestOp[] = [
    { op: "range", request: ALL },
    { op: "delete-range", request: { ...ALL, prevKv: true } },
  ];
  let result = store.begin(
    { op: "txn", request: { compare: [], success, failure: [] } },
    { index: 4, term: 1 },
    false,
  );
  while (!result) result = store.resume();
  t.like(result, { ok: true, deferred: undefined });
  t.deepEqual([counts.reads, store.range(ALL).count], [0, 0]);
});

test("a large revision with few deletes holds up no compaction and no copy", async (t) => {
  const { store } = await filled();
  store.apply({ op: "compact", revision: store.revision }, { index: 4, term: 1 });
  const success = Array.from({ length: 1500 }, (_, at): RequestOp => {
    return { op: "put", request: { key: Buffer.from(`new${at}`), value: Buffer.from("v") } };
  });
  success.push({ op: "delete-range", request: { key: Buffer.from("k0") } });
  store.apply({ op: "txn", request: { compare: [], success, failure: [] } }, { index: 5, term: 1 });
  t.false(store.pumpCompaction(10_000));
  t.notThrows(() => store.freeze().release());
});

test("a read in steps ends when its store is replaced", async (t) => {
  const { store } = await filled();
  const steps = store.reads.range(ALL);
  t.false(steps.next().done);
  store.reads.close();
  t.throws(() => steps.next(), { code: "UNAVAILABLE" });
});
