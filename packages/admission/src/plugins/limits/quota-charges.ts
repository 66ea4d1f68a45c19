/**
 * Writes the usage of requests into ResourceQuota status. One write per namespace is in flight, and the next
 * batches all requests that arrived meanwhile: separate writes would conflict over and over.
 */
import type { Clock } from "@quorate/base";
import { addAll, type Resources, resourcesOf } from "@quorate/kinds";
import { formatTime, type KubernetesObject, StatusError, stringMapIn } from "@quorate/object";
import type { ObjectStores, ResourceStore } from "@quorate/registry";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { SERVER_WRITER } from "../server-writer.ts";

interface Charge {
  readonly request: AdmissionRequest;
  /** By the name of the quota. */
  readonly wanted: ReadonlyMap<string, Resources>;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

const WRITER = { ...SERVER_WRITER, subresource: "status" } as const;

/** One per server. */
export class QuotaCharges {
  readonly #stores: ObjectStores;
  readonly #clock: Clock;
  /** By namespace, while a write is under way. Bound: the requests in flight. */
  readonly #waiting = new Map<string, Charge[]>();

  constructor(stores: ObjectStores, clock: Clock) {
    this.#stores = stores;
    this.#clock = clock;
  }

  /**
   * Resolves once the usage is stored; rejects with a 403 where a quota has no room. Dry runs are not
   * charged.
   */
  charge(request: AdmissionRequest, wanted: Charge["wanted"]): Promise<void> {
    return new Promise((resolve, reject) => {
      const charge = { request, wanted, resolve, reject };
      const waiting = this.#waiting.get(request.namespace);
      if (waiting === undefined) void this.#drain(request.namespace, [charge]);
      else waiting.push(charge);
    });
  }

  get #quotas(): ResourceStore {
    return this.#stores.store("", "resourcequotas");
  }

  async #drain(namespace: string, waiting: Charge[]): Promise<void> {
    this.#waiting.set(namespace, waiting);
    while (waiting.length > 0) {
      const batch = waiting.splice(0);
      try {
        for (const charge of await this.#settle(namespace, batch)) charge.resolve();
      } catch (error) {
        for (const charge of batch) charge.reject(error);
      }
    }
    this.#waiting.delete(namespace);
  }

  /** Returns the charges that fit, and rejects the others. */
  async #settle(namespace: string, batch: readonly Charge[]): Promise<readonly Charge[]> {
    let left = batch;
    const names = [...new Set(batch.flatMap(({ wanted }) => [...wanted.keys()]))];
    // Safety: no quota is charged until all have room, or rejected attempts would exhaust the others.
    if (batch.some(({ wanted }) => wanted.size > 1)) {
      const quotas = (await this.#quotas.list({ namespace })).items.map((item) => item.decode());
      // Another server may still take the last room, and the quotas charged before then keep the charge.
      const rooms = new Map(quotas.map((quota) => [quota.metadata.name, roomFor(batch, quota)]));
      names.sort((a, b) => (rooms.get(a) ?? 0) - (rooms.get(b) ?? 0));
      left = rejectOverQuota(left, addUse(quotas, left));
    }
    const context = { ...WRITER, namespace, now: formatTime(this.#clock.wallMs()) };
    for (const name of names) {
      if (!left.some(({ wanted }) => wanted.has(name))) continue;
      let rejections = new Map<Charge, unknown>();
      const take = (quota: KubernetesObject | undefined): KubernetesObject => {
        rejections = addUse([quota!], left);
        return quota!;
      };
      try {
        await this.#quotas.update(namespace, name, take, context);
        left = rejectOverQuota(left, rejections);
      } catch (error) {
        // A quota that was deleted meanwhile limits nothing.
        if (!(error instanceof StatusError && error.status.code === 404)) throw error;
      }
    }
    return left;
  }
}

/** How many times all of `charges` fit into what is left of a quota. */
function roomFor(charges: readonly Charge[], { metadata, status }: KubernetesObject): number {
  const total: Resources = new Map();
  for (const { wanted } of charges) addAll(total, wanted.get(metadata.name!) ?? new Map());
  const used = resourcesOf(stringMapIn(status, "used"));
  const hard = resourcesOf(stringMapIn(status, "hard"));
  const amount = (list: Resources, key: string) => Number(list.get(key)?.milliValue() ?? 0);
  const rooms = [...total.keys()].map((key) => (amount(hard, key) - amount(used, key)) / amount(total, key));
  return Math.min(Number.MAX_VALUE, ...rooms);
}

/** Adds to `quotas`, in place, each charge that fits into all of them; returns why the others don't. */
function addUse(quotas: readonly KubernetesObject[], charges: readonly Charge[]): Map<Charge, unknown> {
  const rejections = new Map<Charge, unknown>();
  for (const charge of charges) {
    const { request, wanted } = charge;
    try {
      const after = quotas.flatMap((quota) => {
        const more = wanted.get(quota.metadata.name!);
        return more === undefined ? [] : [{ quota, used: usedAfter(request, quota, more) }];
      });
      if (!request.dryRun) for (const { quota, used } of after) quota.status = { ...quota.status, used };
    } catch (error) {
      rejections.set(charge, error);
    }
  }
  return rejections;
}

function rejectOverQuota(charges: readonly Charge[], rejections: ReadonlyMap<Charge, unknown>): Charge[] {
  for (const [charge, rejection] of rejections) charge.reject(rejection);
  return charges.filter((charge) => !rejections.has(charge));
}

/** Throws a 403 with the requested, used and limited amounts. */
function usedAfter(
  request: AdmissionRequest,
  quota: KubernetesObject,
  usage: Resources,
): Record<string, string> {
  const name = quota.metadata.name ?? "";
  const used = resourcesOf(stringMapIn(quota.status, "used"));
  const hard = resourcesOf(stringMapIn(quota.status, "hard"));
  // A limit may have been removed since the request was checked against the cached quota.
  const wanted = new Map([...usage].filter(([key]) => hard.has(key)));
  const unknown = [...wanted.keys()].filter((key) => !used.has(key)).sort();
  if (unknown.length > 0) {
    throw deny(request, `status unknown for quota: ${name}, resources: ${unknown.join(",")}`);
  }
  const after = new Map(used);
  for (const [key, more] of wanted) after.set(key, used.get(key)!.add(more));
  const exceeded = [...wanted.keys()].filter((key) => after.get(key)!.compare(hard.get(key)!) > 0).sort();
  // A status reports what is already in use, so it is charged even beyond the limit.
  if (exceeded.length > 0 && request.subresource !== "status") {
    const show = (list: Resources) => exceeded.map((key) => `${key}=${list.get(key)}`).join(",");
    const texts = `requested: ${show(wanted)}, used: ${show(used)}, limited: ${show(hard)}`;
    throw deny(request, `exceeded quota: ${name}, ${texts}`);
  }
  return Object.fromEntries([...after].map(([key, quantity]) => [key, String(quantity)]));
}
