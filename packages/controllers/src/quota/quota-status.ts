/**
 * resourcequota-controller: writes the limits and the usage of each ResourceQuota into its status, which
 * admission enforces and charges. It watches only the resources that some quota counts.
 */
import { addExtendedResources } from "@quorate/admission";
import { WorkQueue } from "@quorate/client/work-queue";
import { addAll, excessOver, type Resources, resourcesOf } from "@quorate/kinds";
import {
  hasField,
  jsonEqual,
  type KubernetesObject,
  objectJson,
  Quantity,
  stringMapIn,
} from "@quorate/object";
import {
  afterTimeSlice,
  ObjectInformer,
  ObjectLookup,
  type StoredObject,
  timeSliced,
} from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";
import { chargedUsage, IN_FLIGHT_MS, type Surplus } from "./charged-usage.ts";
import { countedResources, qualifiedName } from "./counted-resources.ts";
import { resourcesAt, type UsageMeter, usageMeter } from "./usage-meter.ts";

/** As --resource-quota-sync-period. It releases the usage of stuck pods. */
const RESYNC_MS = 300_000;
/** While a quota names a resource that is not served. */
const RECHECK_MS = 10_000;
/** Admission has already charged new objects, so they are counted in batches. */
const NEW_OBJECTS_MS = 1_000;
/**
 * Bound: a count takes time for each object, so a steady stream of deletions starts one only every
 * millisecond for so many objects, up to NEW_OBJECTS_MS.
 */
const OBJECTS_PER_MS = 10;
const CONCURRENCY = 5;

interface TrackedQuota {
  /** The uid and the spec. */
  readonly identity: string;
  /** As the informer saw it last. */
  used: Resources;
  /** By objects, and not yet subtracted from the usage. */
  released: Resources;
  surplus?: Surplus | undefined;
  /** By counted resource. */
  counted: Map<string, UsageMeter>;
  /** When the last count began, and how many objects the last finished one has read. */
  countedAtMs: number;
  objects: number;
}

/** See the file's comment. */
export class QuotaStatus implements Controller {
  readonly name = "resourcequota-controller";
  readonly #context: ControllerContext;
  /** By namespace and name. */
  readonly #quotas = new Map<string, Map<string, TrackedQuota>>();
  /** By counted resource. */
  readonly #informers = new Map<string, ObjectInformer>();
  #quotaInformer: ObjectInformer | undefined;
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
  }

  start(): void {
    const { clock, log, stores } = this.#context;
    this.#queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (key) => this.#sync(key),
      failed: (quota, why) => log("warn", `${this.name} failed, retrying`, { quota, why }),
    });
    this.#quotaInformer = new ObjectInformer(
      { store: stores.store("", "resourcequotas"), clock, log },
      {
        seen: (quota) => this.#track(quota),
        gone: ({ namespace, name }) => this.#forget(namespace, name),
        restarted: () => this.#quotas.clear(),
      },
    );
    this.#quotaInformer.start();
  }

  async stop(): Promise<void> {
    this.#quotaInformer?.stop();
    await this.#queue?.stop();
    this.#quotas.clear();
    this.#stopUnusedInformers();
  }

  #track(stored: StoredObject): void {
    const { namespace, name } = stored;
    const { metadata, spec = {}, status } = stored.decode();
    const identity = `${metadata.uid} ${objectJson(spec)}`;
    const quotas = this.#quotas.get(namespace) ?? new Map<string, TrackedQuota>();
    const used = resourcesOf(stringMapIn(status, "used"));
    const tracked = quotas.get(name);
    // Admission's charges change only the status. No object follows a charge whose write fails.
    if (tracked?.identity === identity && hasField(status, "hard")) {
      const isCharged = excessOver(used, tracked.used).size > 0;
      if (isCharged) this.#queue?.addAfter(`${namespace}/${name}/batch`, NEW_OBJECTS_MS);
      tracked.used = used;
      return;
    }
    quotas.set(name, { identity, used, released: new Map(), counted: new Map(), countedAtMs: 0, objects: 0 });
    this.#quotas.set(namespace, quotas);
    this.#queue?.add(`${namespace}/${name}`);
  }

  #forget(namespace: string, name: string): void {
    const quotas = this.#quotas.get(namespace);
    quotas?.delete(name);
    if (quotas?.size === 0) this.#quotas.delete(namespace);
    this.#stopUnusedInformers();
  }

  #stopUnusedInformers(): void {
    for (const [resource, informer] of this.#informers) {
      if (this.#isCounted(resource)) continue;
      informer.stop();
      this.#informers.delete(resource);
    }
  }

  /** Mostly ends at the first of thousands of quotas, since tenants' quotas are alike. */
  #isCounted(resource: string): boolean {
    for (const quotas of this.#quotas.values()) {
      for (const { counted } of quotas.values()) if (counted.has(resource)) return true;
    }
    return false;
  }

  #watch(resource: ResourceTable): ObjectInformer {
    const { clock, log, stores } = this.#context;
    let informer = this.#informers.get(qualifiedName(resource));
    if (informer !== undefined) return informer;
    const findStore = () => stores.store(resource.group, resource.resource);
    informer = new ObjectInformer(
      { store: findStore(), findStore, clock, log, skipsUnreadable: true, asStored: true },
      {
        seen: (object, previous) => this.#changed(resource, object, previous),
        gone: (object) => this.#changed(resource, undefined, object),
        goneUnreadable: () => this.#recount(resource),
        restarted: (isRelist) => {
          if (isRelist) this.#recount(resource);
        },
      },
    );
    this.#informers.set(qualifiedName(resource), informer);
    informer.start();
    return informer;
  }

  /** Deletions may have been missed. */
  #recount(resource: ResourceTable): void {
    for (const [namespace, quotas] of this.#quotas) {
      for (const [name, quota] of quotas) {
        if (quota.counted.has(qualifiedName(resource))) this.#queue?.add(`${namespace}/${name}`);
      }
    }
  }

  /** `object` is undefined after a deletion, and `previous` for an object that is new to the informer. */
  #changed(resource: ResourceTable, object: StoredObject | undefined, previous?: StoredObject): void {
    const { namespace } = (object ?? previous)!;
    for (const [name, quota] of this.#quotas.get(namespace) ?? []) {
      const measure = quota.counted.get(qualifiedName(resource));
      if (measure === undefined) continue;
      const key = `${namespace}/${name}`;
      if (previous === undefined) this.#queue?.addAfter(`${key}/batch`, NEW_OBJECTS_MS);
      else if (object === undefined || measure(object).text !== measure(previous).text) {
        const left = object === undefined ? new Map() : measure(object).resources;
        addAll(quota.released, excessOver(measure(previous).resources, left));
        this.#countSoon(key, quota);
      }
    }
  }

  #countSoon(key: string, { countedAtMs, objects }: TrackedQuota): void {
    const pauseMs = Math.min(NEW_OBJECTS_MS, Math.floor(objects / OBJECTS_PER_MS));
    const leftMs = countedAtMs + pauseMs - this.#context.clock.now();
    if (leftMs > 0) this.#queue?.addAfter(`${key}/released`, leftMs);
    else this.#queue?.add(key);
  }

  async #sync(key: string): Promise<number | undefined> {
    const [namespace = "", name = "", batch] = key.split("/");
    if (batch !== undefined) {
      // A key of its own, because the quota's key has the timer of the resync.
      this.#queue?.add(`${namespace}/${name}`);
      return undefined;
    }
    const { stores, clock, schema } = this.#context;
    const tracked = this.#quotas.get(namespace)?.get(name);
    if (tracked === undefined) return undefined;
    const store = stores.store("", "resourcequotas");
    const quota = (await findObject(store, namespace, name))?.decode();
    if (quota === undefined) return undefined;
    const hard = stringMapIn(quota.spec, "hard");
    const sources = Object.keys(hard).map((one) => [one, countedResources(one, schema)] as const);
    const known = sources.filter(([, resources]) => resources.length > 0).map(([one]) => one);
    const released = new Map(tracked.released);
    const begunAtMs = clock.now();
    tracked.countedAtMs = begunAtMs;
    const counted = new Set(sources.flatMap(([, resources]) => resources));
    const { total: all, failures } = await this.#count(quota, tracked, counted);
    const total: Resources = new Map();
    for (const [one, resources] of sources) {
      const isCounted = resources.length > 0 && !resources.some((resource) => failures.has(resource));
      if (isCounted) total.set(one, all.get(one) ?? Quantity.zero);
      else released.delete(one);
    }
    let { surplus } = tracked;
    await changeObject(store, clock, {
      ...{ namespace, name, uid: quota.metadata.uid, subresource: "status", manager: this.name },
      change: (current) => {
        const stored = resourcesOf(stringMapIn(current.status, "used"));
        const next = chargedUsage(stored, { total, released, begunAtMs }, tracked.surplus, clock.now());
        surplus = next.surplus;
        return setStatus(current, hard, usedOf(known, next.used, stored));
      },
    });
    tracked.surplus = surplus;
    tracked.released = excessOver(tracked.released, released);
    if (failures.size > 0) throw failures.values().next().value;
    const dueMs = surplus
      ? Math.max(surplus.sinceMs + IN_FLIGHT_MS - clock.now(), NEW_OBJECTS_MS)
      : RESYNC_MS;
    return known.length < sources.length ? Math.min(dueMs, RECHECK_MS) : dueMs;
  }

  /** A resource that can't be listed does not stop the others. */
  async #count(
    quota: KubernetesObject,
    tracked: TrackedQuota,
    resources: ReadonlySet<ResourceTable>,
  ): Promise<{ readonly total: Resources; readonly failures: ReadonlyMap<ResourceTable, unknown> }> {
    const { namespace = "" } = quota.metadata;
    const meterOf = (one: ResourceTable) => tracked.counted.get(qualifiedName(one)) ?? usageMeter(quota, one);
    tracked.counted = new Map([...resources].map((one) => [qualifiedName(one), meterOf(one)]));
    const total: Resources = new Map();
    const failures = new Map<ResourceTable, unknown>();
    let objects = 0;
    for (const resource of resources) {
      try {
        const items = await this.#list(resource, namespace);
        objects += items.length;
        addAll(total, await this.#usageOf(items, resource, meterOf(resource)));
      } catch (error) {
        failures.set(resource, error);
      }
    }
    tracked.objects = objects;
    return { total, failures };
  }

  async #list(resource: ResourceTable, namespace: string): Promise<readonly StoredObject[]> {
    // The watch begins before the list, so that no deletion falls between them.
    await this.#watch(resource).untilCaughtUp();
    const store = this.#context.stores.store(resource.group, resource.resource);
    return (await store.list({ namespace, asStored: true })).items;
  }

  async #usageOf(
    items: readonly StoredObject[],
    resource: ResourceTable,
    measure: UsageMeter,
  ): Promise<Resources> {
    const { stores, clock } = this.#context;
    const isClaims = qualifiedName(resource) === "resourceclaims.resource.k8s.io";
    const wallMs = clock.wallMs();
    // Replicas share their usage, which is then multiplied instead of added for each.
    const counts = new Map<Resources, number>();
    for (const item of items) {
      const pause = afterTimeSlice();
      if (pause) await pause;
      let usage = resourcesAt(measure(item), wallMs);
      if (isClaims && usage.size > 0) {
        usage = new Map(usage);
        const claim = { object: item.decode(), namespace: item.namespace };
        await addExtendedResources(usage, claim, new ObjectLookup(stores));
      }
      counts.set(usage, (counts.get(usage) ?? 0) + 1);
    }
    const total: Resources = new Map();
    for await (const [usage, count] of timeSliced(counts)) {
      addAll(total, new Map([...usage].map(([name, quantity]) => [name, quantity.times(count)])));
    }
    return total;
  }
}

/** The names that could not be counted keep their stored usage, or stay without one. */
function usedOf(names: readonly string[], used: Resources, stored: Resources): Record<string, string> {
  const entries = names.flatMap((name) => {
    const quantity = used.get(name) ?? stored.get(name);
    return quantity === undefined ? [] : [[name, String(quantity)]];
  });
  return Object.fromEntries(entries);
}

/** Returns whether the status has changed. */
function setStatus(
  quota: KubernetesObject,
  hard: Record<string, string>,
  used: Record<string, string>,
): boolean {
  const { status } = quota;
  if (jsonEqual(stringMapIn(status, "hard"), hard) && jsonEqual(stringMapIn(status, "used"), used))
    return false;
  quota.status = { hard, used };
  return true;
}
