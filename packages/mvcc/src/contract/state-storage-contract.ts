/** The contract suite of StateStorage, run on the in-memory storage here and on the disk package's. */
import { b, type ContractTest, text } from "@quorate/base/contract-test";
import type { OrderedStore } from "../ordered-store.ts";
import type { StagedState, StateStorage } from "../state-storage.ts";

/** How the suite gets a storage. */
export interface StateStorageContractOptions {
  readonly test: ContractTest;
  /** An empty one of its own; the suite closes it. */
  readonly factory: () => Promise<StateStorage>;
  /** Reopens a closed storage; absent if it is not persistent. */
  readonly reopen?: (closed: StateStorage) => Promise<StateStorage>;
}

const KEY = b("k");
const POINT = { index: 7, term: 2 };

function valueIn(store: OrderedStore): string | undefined {
  const found = store.getSync(KEY);
  return found && text(found);
}

async function staged(storage: StateStorage, value: string): Promise<StagedState> {
  const state = await storage.stage();
  await state.store.write([{ type: "put", key: KEY, value: b(value) }]);
  return state;
}

/** Declares the suite's tests. */
export function stateStorageContract({ test, factory, reopen }: StateStorageContractOptions): void {
  test("a staged state is empty, and counts for nothing until it is committed", async (t) => {
    const storage = await factory();
    await storage.store.write([{ type: "put", key: KEY, value: b("old") }]);
    const next = await storage.stage();
    t.is(valueIn(next.store), undefined);
    await next.store.write([{ type: "put", key: KEY, value: b("new") }]);
    t.is(valueIn(storage.store), "old");
    await next.discard();
    t.deepEqual([valueIn(storage.store), storage.installedAt], ["old", undefined]);
    await storage.close();
  });

  test("a committed state takes the place of the other, and its store stays open", async (t) => {
    const storage = await factory();
    const next = await staged(storage, "new");
    await next.commit(POINT);
    t.is(storage.store, next.store);
    t.deepEqual([storage.installedAt?.index, storage.installedAt?.term], [7, 2]);
    await next.store.write([{ type: "put", key: KEY, value: b("newer") }]);
    t.is(valueIn(storage.store), "newer");
    const third = await staged(storage, "third");
    await third.commit({ index: 9, term: 3 });
    t.deepEqual([valueIn(storage.store), storage.installedAt?.index], ["third", 9]);
    await storage.close();
  });

  if (!reopen) return;
  test("after a restart the committed state is there, and nothing of one that was not", async (t) => {
    const storage = await factory();
    await (await staged(storage, "new")).commit(POINT);
    const half = await staged(storage, "half");
    await half.store.close();
    await storage.close();
    const again = await reopen(storage);
    t.deepEqual([valueIn(again.store), again.installedAt?.index, again.installedAt?.term], ["new", 7, 2]);
    await again.close();
  });
}
