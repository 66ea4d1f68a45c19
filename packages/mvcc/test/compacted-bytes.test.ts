import test from "ava";
import { type Command, MemoryOrderedStore, Store } from "../src/index.ts";

const IDS = { clusterId: 1n, memberId: 2n };

class CountingStore extends MemoryOrderedStore {
  reads = 0;

  override getSync(key: Uint8Array): Uint8Array | undefined {
    this.reads++;
    return super.getSync(key);
  }
}

for (const isReopened of [false, true]) {
  const how = isReopened ? "loaded" : "written";
  test(`a compaction counts off the records that were ${how}, and reads only huge ones`, async (t) => {
    const disk = new CountingStore();
    let store = await Store.open(disk, IDS);
    const apply = (command: Command): void => {
      t.true(store.apply(command, { index: store.appliedIndex + 1, term: 1 }).ok);
      while (store.pumpCompaction());
      disk.stage(store.takeBatch().writes);
    };
    const put = (key: string, bytes: number): void =>
      apply({ op: "put", request: { key: Buffer.from(key), value: Buffer.alloc(bytes) } });
    put("z", 7);
    const kept = store.valueBytes;
    // A record is 30 bytes longer than its value here: the longest that the index knows, and one more.
    for (const bytes of [0, 1000, 2 ** 21 - 31, 2 ** 21 - 30]) put("a", bytes);
    put("b", 1);
    apply({ op: "delete-range", request: { key: Buffer.from("a"), rangeEnd: Buffer.from("c") } });
    put("z", 7);
    if (isReopened) store = await Store.open(disk, IDS);
    disk.reads = 0;
    apply({ op: "compact", revision: store.revision });
    t.deepEqual([disk.reads, store.valueBytes], [1, kept]);
    t.is((await Store.open(disk, IDS)).valueBytes, kept);
  });
}
