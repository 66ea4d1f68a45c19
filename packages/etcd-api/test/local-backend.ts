/** The surface on one member that keeps its state in memory. */
import { Readable } from "node:stream";
import { SystemClock } from "@quorate/base";
import { checkTxn, LocalKv, LocalMembership, MemoryOrderedStore, type OrderedStore } from "@quorate/mvcc";
import type { EtcdBackend } from "../src/index.ts";

/** A member alone; others join it by name only. */
export async function localBackend(): Promise<EtcdBackend & { readonly kv: LocalKv; disk: OrderedStore }> {
  const disk = new MemoryOrderedStore();
  const kv = await LocalKv.open({ clock: new SystemClock(), store: disk });
  return {
    kv,
    disk,
    checkTxn,
    membership: new LocalMembership((await kv.status()).members[0]!),
    store: () => kv.store,
    propose: (command) => kv.propose(command),
    hasLeader: () => true,
    isLeader: () => true,
    isLearner: () => false,
    snapshot: async () => {
      const records: Buffer[] = [];
      for await (const page of disk.pages({}))
        for (const [key, value] of page) records.push(Buffer.concat([key, value]));
      return { bytes: Buffer.concat(records).length, chunks: Readable.from(records) };
    },
    dbSize: async () => ({ bytes: await disk.sizeBytes(), quotaBytes: 2 * 2 ** 30 }),
  };
}
