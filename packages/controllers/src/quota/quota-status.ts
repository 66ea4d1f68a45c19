/**
 * resourcequota-controller: writes the limits and the usage of each ResourceQuota into its status, which
 * admission enforces and charges. It watches only the resources that some quota counts.
 *
 * Safety: admission charges an object before it is stored, so a count may miss it. As in
 * kube-controller-manager, usage is therefore lowered only when something was released, or at a resync.
 */
import { addExtendedResources } from "@quorate/admission";
import { WorkQueue } from "@quorate/client/work-queue";
import { addAll, type Resources, resourcesOf } from "@quorate/kinds";
import { hasField, jsonEqual, type KubernetesObject, objectJson, stringMapIn } from "@quorate/object";
import { ObjectInformer, ObjectLookup, type StoredObject, timeSliced } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";
import { countedResources, qualifiedName } from "./counted-resources.ts";
import { resourcesAt, type UsageMeter, usageMeter } from "./usage-meter.ts";

/** As --resource-quota-sync-period. It releases the charges of failed writes, and of stuck pods. */
const RESYNC_MS = 300_000;
/** While a quota names a resource that is not served. */
const RECHECK_MS = 10_000;
/** Admission has already charged new objects, so they are counted in batches. */
const NEW_OBJECTS_MS = 1_000;
const CONCURRENCY = 5;

interface TrackedQuota {
  /** The uid and the spec. */
  readonly identity: string;
  /** When usage may next be lowered, by `clock.now()`. */
  lowersAtMs: number;
  /** By counted resource. */
  counted: Map<string, UsageMeter>;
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
    // Admission's charges change only the status.
    if (quotas.get(name)?.identity === identity && hasField(status, "hard")) return;
    this.#quotas.set(namespace, quotas.set(name, { identity, lowersAtMs: 0, counted: new Map() }));
    this.#queue?.add(`${namespace}/${name}`);
  }

  #forget(namespace: string, name: string): void {
    const quotas = this.#quotas.get(namespace);
    quotas?.delete(name);
    if (quotas?.size === 0) this.#quotas.delete(namespace);
    this.#stopUnusedInformers();
  }

  #stopUnusedInformers(): void {
    const quotas = [...this.#quotas.values()].flatMap((byName) => [...byName.values()]);
    for (const [resource, informer] of this.#informers) {
      if (quotas.some(({ counted }) => counted.has(resource))) continue;
      informer.stop();
      this.#informers.delete(resource);
    }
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
        if (!quota.counted.has(qualifiedName(resource))) continue;
        quota.lowersAtMs = 0;
        this.#queue?.add(`${namespace}/${name}`);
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
        quota.lowersAtMs = 0;
        this.#queue?.add(key);
      }
    }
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
    const lowers = tracked.lowersAtMs <= clock.now();
    if (lowers) tracked.lowersAtMs = clock.now() + RESYNC_MS;
    try {
      const counted = new Set(sources.flatMap(([, resources]) => resources));
      const { total, failures } = await this.#count(quota, tracked, counted);
      const uncounted = new Set(
        sources.filter(([, resources]) => resources.some((one) => failures.has(one))).map(([one]) => one),
      );
      await changeObject(store, clock, {
        ...{ namespace, name, uid: quota.metadata.uid, subresource: "status", manager: this.name },
        change: (current) => {
          // A charge since the quota was read may be for an object that the count has missed.
          const isCharged = !jsonEqual(current.status, quota.status);
          if (lowers && isCharged) tracked.lowersAtMs = 0;
          return setStatus(current, hard, usedOf(current, known, { total, uncounted }, lowers && !isCharged));
        },
      });
      if (failures.size > 0) throw failures.values().next().value;
    } catch (error) {
      if (lowers) tracked.lowersAtMs = 0;
      throw error;
    }
    const dueMs = Math.max(tracked.lowersAtMs - clock.now(), NEW_OBJECTS_MS);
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
    for (const resource of resources) {
      try {
        addAll(total, await this.#usageOf(resource, namespace, meterOf(resource)));
      } catch (error) {
        failures.set(resource, error);
      }
    }
    return { total, failures };
  }

  async #usageOf(resource: ResourceTable, namespace: string, measure: UsageMeter): Promise<Resources> {
    const { stores, clock } = this.#context;
    // The watch begins before the list, so that no deletion falls between them.
    await this.#watch(resource).untilCaughtUp();
    const store = stores.store(resource.group, resource.resource);
    const { items } = await store.list({ namespace, asStored: true });
    const isClaims = qualifiedName(resource) === "resourceclaims.resource.k8s.io";
    const total: Resources = new Map();
    for await (const item of timeSliced(items)) {
      let usage = resourcesAt(measure(item), clock.wallMs());
      if (isClaims && usage.size > 0) {
        usage = new Map(usage);
        await addExtendedResources(usage, { object: item.decode(), namespace }, new ObjectLookup(stores));
      }
      addAll(total, usage);
    }
    return total;
  }
}

/** The names in `uncounted` keep their usage, or stay without one. */
function usedOf(
  quota: KubernetesObject,
  names: readonly string[],
  { total, uncounted }: { readonly total: Resources; readonly uncounted: ReadonlySet<string> },
  lowers: boolean,
): Record<string, string> {
  const before = resourcesOf(stringMapIn(quota.status, "used"));
  const entries = names.flatMap((name) => {
    const [old, counted] = [before.get(name), total.get(name)];
    if (uncounted.has(name)) return old === undefined ? [] : [[name, String(old)]];
    const keepsOld = !lowers && old !== undefined && (counted === undefined || old.compare(counted) > 0);
    return [[name, String((keepsOld ? old : counted) ?? 0)]];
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
