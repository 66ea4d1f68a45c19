/** The store's part of the growth benchmark: requests over all keys of a member, through etcd's API. */
import type { GrowthSuite } from "../growth-case.ts";
import { KEYS, LEASE, ProbedStore } from "./probed-store.ts";

const SORT = { version: 1, create: 2, mod: 3, value: 4 } as const;
const DESCEND = 2;
const MOD_IS_GREATER = { ...KEYS, target: 2, result: 1, mod_revision: 0 };
const VALUE_DIFFERS = { ...KEYS, target: 3, result: 3, value: Buffer.from("x") };
const TXN_OPS = 128;

type Request = (store: ProbedStore) => Promise<void>;

const range =
  (options: object): Request =>
  ({ client }) =>
    client.send("Range", { ...KEYS, ...options });

const txn =
  (request: object): Request =>
  ({ client }) =>
    client.send("Txn", request);

/** Counts what the member does for a delete after its response too. */
const untilOnDisk =
  (request: Request): Request =>
  async (store) => {
    const revision = await store.revision();
    await request(store);
    await store.compact(revision);
  };

const NEWEST = { sort_target: SORT.mod, sort_order: DESCEND, limit: 1 };

/** Those that keep the keys come first: the others need a new fill each. */
const REQUESTS: Readonly<Record<string, Request>> = {
  "range all": range({}),
  "range all, streamed": ({ client }) => client.send("RangeStream", KEYS),
  "range all, as JSON": ({ client }) =>
    client.post("kv/range", {
      key: KEYS.key.toString("base64"),
      range_end: KEYS.range_end.toString("base64"),
    }),
  "range keys only": range({ keys_only: true }),
  "range count only": range({ count_only: true }),
  "range at an old revision": (store) => range({ revision: store.halfFilledAt })(store),
  "range filtered, limit 1": range({ min_create_revision: 2 ** 40, limit: 1 }),
  "range newest, limit 1": range(NEWEST),
  "range last keys, limit 500": range({ sort_order: DESCEND, limit: 500 }),
  "range sorted by create revision": range({ sort_target: SORT.create }),
  "range sorted by value": range({ sort_target: SORT.value }),
  "txn with a put and a range": txn({
    success: [{ request_put: { key: Buffer.from("a") } }, { request_range: KEYS }],
  }),
  "txn with 128 sorted ranges": txn({
    success: Array(TXN_OPS).fill({ request_range: { ...KEYS, ...NEWEST } }),
  }),
  "txn comparing revisions": txn({ compare: [MOD_IS_GREATER] }),
  "txn comparing values": txn({ compare: [VALUE_DIFFERS] }),
  "lease with its keys": ({ client }) => client.send("LeaseTimeToLive", { ID: LEASE, keys: true }),
  hash: ({ client }) => client.send("HashKV", {}),
  "lease revoked": untilOnDisk(({ client }) => client.send("LeaseRevoke", { ID: LEASE })),
  delete: untilOnDisk(({ client }) => client.send("DeleteRange", KEYS)),
  "delete with prev_kv, watched and watched again": untilOnDisk(async (store) => {
    const { client } = store;
    const start_revision = (await store.revision()) + 1;
    const { events } = await client.watch({ ...KEYS, prev_kv: true });
    await Promise.all([client.send("DeleteRange", { ...KEYS, prev_kv: true }), events]);
    await (await client.watch({ ...KEYS, start_revision })).events;
  }),
};

/** One member for each size, with keys of 14 bytes and values of 100 on one lease. */
export function storeSuite(): GrowthSuite {
  const stores = new Map<number, Promise<ProbedStore>>();
  const measure = async (request: Request, keys: number) => {
    if (!stores.has(keys)) stores.set(keys, ProbedStore.start(keys));
    const store = await stores.get(keys)!;
    await store.fill();
    return store.measure(() => request(store));
  };
  return {
    items: 300_000,
    smokeItems: 2_000,
    cases: (isSmoke) =>
      Object.entries(REQUESTS)
        .filter(([name]) => !isSmoke || /JSON|a put|revoked|watched/.test(name))
        .map(([name, request]) => ({ name, measure: (keys) => measure(request, keys) })),
    close: async () => {
      for (const store of await Promise.allSettled(stores.values()))
        if (store.status === "fulfilled") await store.value.stop();
    },
  };
}
