/**
 * kube-apiserver's storage metrics. All but the latency of writes are read from the caches and the store at
 * the scrape.
 */
import { DURATION_BOUNDS } from "@quorate/apiserver";
import { startTimer } from "@quorate/base";
import type { Sample } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { Kv } from "@quorate/mvcc";
import type { ObjectStores, ResourceStatistics, WriteObserver } from "@quorate/registry";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";

/** Bound: how long a scrape waits for the store. Monitoring matters most while the store is down. */
const STORE_MS = 1_000;
/** The objects of this group are those of the core group's `events`. */
const EVENTS_GROUP = "events.k8s.io";

/** Undefined if the store fails or is late. */
function unlessLate<Value>(request: Promise<Value>): Promise<Value | undefined> {
  return new Promise((resolve) => {
    const timer = startTimer(STORE_MS, () => resolve(undefined));
    void request.then(resolve, () => resolve(undefined)).finally(() => timer.cancel());
  });
}

/** Registers `etcd_request_duration_seconds`; the result is the stores' option `observeWrites`. */
export function measureWrites(registry: MetricsRegistry): (resource: ResourceTable) => WriteObserver {
  const durations = registry.histogram(
    "etcd_request_duration_seconds",
    "Latency in seconds of writes to the store, by operation and resource; reads come from the watch cache",
    DURATION_BOUNDS,
  );
  return ({ group, resource }) => {
    const children: Partial<Record<string, { observe(seconds: number): void }>> = {};
    return (operation, seconds) => {
      children[operation] ??= durations.child({ operation, group, resource });
      children[operation].observe(seconds);
    };
  };
}

/** Registers the metrics of the watch caches of one process. */
export function measureCaches(registry: MetricsRegistry, stores: ObjectStores): void {
  const samplesOf = (field: Exclude<keyof ResourceStatistics, "group" | "resource">): Sample[] =>
    stores
      .statistics()
      .filter((one) => one[field] > 0 && one.group !== EVENTS_GROUP)
      .map((one) => ({ labels: { group: one.group, resource: one.resource }, value: one[field] }));
  registry.collect(
    {
      name: "apiserver_storage_events_received_total",
      help: "Changes that the watch cache has received from the store, by resource",
      type: "counter",
      // Every process receives every change.
      aggregator: "max",
    },
    () => samplesOf("eventsReceived"),
  );
  registry.collect(
    {
      name: "apiserver_terminated_watchers_total",
      help: "Watches that ended with 410 because their clients read too slowly, by resource",
      type: "counter",
    },
    () => samplesOf("watchersTerminated"),
  );
  registry.collect(
    {
      name: "apiserver_init_events_total",
      help: "Objects and past changes that watches have got at their start, by resource",
      type: "counter",
    },
    () => samplesOf("initEvents"),
  );
  registry.collect(
    {
      name: "apiserver_watch_cache_initializations_total",
      help: "How often the watch cache has loaded all objects, by resource",
      type: "counter",
      aggregator: "max",
    },
    () => samplesOf("initializations"),
  );
  registry.collect(
    {
      name: "apiserver_resource_size_estimate_bytes",
      help: "Size of all objects in the watch cache, by resource",
      type: "gauge",
      aggregator: "max",
    },
    () => samplesOf("bytes"),
  );
}

/** Registers what the stores hold, the main one first in `kvs`; for one process of a member. */
export function measureStore(
  registry: MetricsRegistry,
  {
    kvs,
    schema,
    stores,
  }: { readonly kvs: readonly Kv[]; readonly schema: SchemaRegistry; readonly stores: ObjectStores },
): void {
  const countAll = () =>
    Promise.all(
      storedResources(schema).map(async (table) => {
        const value = (await unlessLate(stores.count(table))) ?? -1;
        return { group: table.group, resource: table.resource, value };
      }),
    );
  let counting: ReturnType<typeof countAll> | undefined;
  // Both families of a scrape share one count.
  const counts = () => {
    counting ??= countAll().finally(() => {
      counting = undefined;
    });
    return counting;
  };
  registry.collect(
    { name: "apiserver_resource_objects", help: "Stored objects by resource; -1 if unknown", type: "gauge" },
    async () => (await counts()).map(({ value, ...labels }) => ({ labels, value })),
  );
  registry.collect(
    {
      name: "apiserver_storage_objects",
      help: "Deprecated form of apiserver_resource_objects",
      type: "gauge",
    },
    async () =>
      (await counts()).map(({ group, resource, value }) => ({
        labels: { resource: group === "" ? resource : `${resource}.${group}` },
        value,
      })),
  );
  registry.collect(
    { name: "apiserver_storage_size_bytes", help: "Size of the store, as it reports it", type: "gauge" },
    async () => {
      const statuses = await Promise.all(kvs.map((kv) => unlessLate(kv.status())));
      return statuses.flatMap((status, index) =>
        status ? [{ labels: { storage_cluster_id: `etcd-${index}` }, value: status.dbSizeBytes }] : [],
      );
    },
  );
}

/** One version of each. */
function storedResources(schema: SchemaRegistry): ResourceTable[] {
  const byName = new Map<string, ResourceTable>();
  for (const table of schema.resources()) {
    if (table.storageVersionHash === undefined || table.group === EVENTS_GROUP) continue;
    byName.set(`${table.group}/${table.resource}`, table);
  }
  return [...byName.values()];
}
