import { seededRandom } from "@quorate/base";
import { type Command, MemoryOrderedStore, type RequestOp, Store } from "@quorate/mvcc";
import { encodeCommand, encodeProposals } from "@quorate/replica";
import test from "ava";
import { dropRevivedKeys } from "../src/migrations/revived-keys.ts";

const b = (text: string) => Buffer.from(text);
const put = (key: string): Command => ({ op: "put", request: { key: b(key), value: b("v") } });
const deletion = (key: string, rangeEnd?: string): RequestOp & { readonly op: "delete-range" } => ({
  op: "delete-range",
  request: { key: b(key), ...(rangeEnd === undefined ? undefined : { rangeEnd: b(rangeEnd) }) },
});
/** As an API server deletes. */
const guarded = (key: string, modRevision: number): Command => ({
  op: "txn",
  request: {
    compare: [{ key: b(key), target: "mod", result: "equal", modRevision }],
    success: [deletion(key)],
    failure: [{ op: "range", request: { key: b(key) } }],
  },
});

/** A state after `commands`, in which the first records of `back` have come back; and the log. */
async function stateOf(commands: readonly Command[], back: readonly number[]) {
  const disk = new MemoryOrderedStore();
  const store = await Store.open(disk, { clusterId: 1n, memberId: 1n });
  const kept: (readonly [Uint8Array, Uint8Array])[] = [];
  const entries = commands.map((command, at) => {
    const data = encodeProposals([{ origin: 1n, counter: at, command: encodeCommand(command) }]);
    return { index: at + 1, term: 1, type: "normal" as const, data: Buffer.from(data) };
  });
  for (const [at, command] of commands.entries()) {
    store.apply(command, { index: at + 1, term: 1 });
    await disk.write(store.takeBatch().writes);
    if (!back.includes(at)) continue;
    for await (const page of disk.pages({ start: b("r"), end: b("s") })) kept.push(page.at(-1)!);
  }
  while (store.pumpCompaction()) await disk.write(store.takeBatch().writes);
  await disk.write(store.takeBatch().writes);
  await disk.write(kept.map(([key, value]) => ({ type: "put", key, value })));
  // The versions that had the fault wrote no digest.
  await disk.write([
    { type: "put", key: b("mapplied"), value: disk.getSync(b("mapplied"))!.subarray(0, 16) },
  ]);
  const keys = async () => {
    const opened = await Store.open(disk, { clusterId: 1n, memberId: 1n });
    return opened.range({ key: b("\0"), rangeEnd: b("\0") }).kvs.map(({ key }) => String(key));
  };
  return { disk, entries, keys };
}

test("a key that lives again though the log has deleted it is dropped", async (t) => {
  const commands = [
    put("a"),
    put("b"),
    put("c1"),
    put("d"),
    guarded("a", 2),
    deletion("b"),
    deletion("c", "d"),
  ];
  const compacted: Command[] = [...commands, put("last"), { op: "compact", revision: 9 }];
  const { disk, entries, keys } = await stateOf(compacted, [0, 1, 2]);
  t.deepEqual(await keys(), ["a", "b", "c1", "d", "last"]);
  t.deepEqual(await dropRevivedKeys(disk, entries), ["a", "b", "c1"]);
  t.deepEqual(await keys(), ["d", "last"]);
  t.deepEqual(await dropRevivedKeys(disk, entries), []);
});

test("what may be alive is kept: written again, of another version, or deleted under auth", async (t) => {
  const inName: Command = { op: "as-user", caller: { user: "u", authRevision: 1 }, command: deletion("c") };
  const commands: Command[] = [
    put("a"),
    put("b"),
    put("c"),
    deletion("a"),
    put("a"),
    guarded("b", 7),
    inName,
  ];
  const compacted: Command[] = [...commands, put("last"), { op: "compact", revision: 8 }];
  const { disk, entries, keys } = await stateOf(compacted, [2]);
  t.deepEqual(await dropRevivedKeys(disk, entries), []);
  t.deepEqual(await keys(), ["a", "b", "c", "last"]);
});

test("random histories without the fault lose nothing", async (t) => {
  const random = seededRandom(7);
  for (let round = 0; round < 30; round++) {
    const commands: Command[] = [];
    for (let i = 0; i < 80; i++) {
      const key = `k${random.int(6)}`;
      const kind = random.int(5);
      if (kind < 2) commands.push(put(key));
      else if (kind === 2) commands.push(guarded(key, 2 + random.int(i + 1)));
      else if (kind === 3) commands.push(deletion(key, random.int(3) === 0 ? "k4" : undefined));
      else commands.push({ op: "compact", revision: 1 + random.int(i + 1) });
    }
    const { disk, entries, keys } = await stateOf(commands, []);
    const before = await keys();
    t.deepEqual(await dropRevivedKeys(disk, entries), []);
    t.deepEqual(await keys(), before);
  }
});
