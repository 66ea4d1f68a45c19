/**
 * ResourceQuota: a create or a growing update must fit every matching quota of its namespace. Usage is
 * written to the quota's status before the object is stored, so that two concurrent writes can't both take
 * the remainder. If the write then fails, the quota controller releases the usage.
 *
 * A quota is enforced once its controller has filled in its status.
 */

import type { Clock } from "@quorate/base";
import { DEFAULT_FEATURE_GATES, type FeatureGates } from "@quorate/base/feature-gates";
import { excessOver, type Resources } from "@quorate/kinds";
import { hasField, jsonEqual, type KubernetesObject, objectIn, objectsIn, Quantity } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { LiveLookups } from "../../live-lookups.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";
import { addExtendedResources } from "./extended-resource-usage.ts";
import { QuotaCharges } from "./quota-charges.ts";
import { isInScope } from "./quota-scopes.ts";
import { requireKnownUsage } from "./quota-status.ts";
import { usageOf } from "./quota-usage.ts";
import { type LimitedResource, requireCovered } from "./resource-quota-limits.ts";

const UNCOUNTED: ReadonlySet<string> = new Set([
  ...["/bindings", "/events", "events.k8s.io/events", "authorization.k8s.io/localsubjectaccessreviews"],
]);
/** The kinds whose usage changes with an update, and the subresources through which it does. */
const GROWING: ReadonlyMap<string, readonly string[]> = new Map([
  ["pods", ["", "resize"]],
  ["services", [""]],
  ["persistentvolumeclaims", ["", "status"]],
]);
/** Compat: containers must specify these resources if a quota limits them. */
const REQUIRED = /^(requests\.|limits\.)?(cpu|memory)$/;
/** Safety: how long a retry relies on an earlier attempt's charge, which the controller releases later. */
const CHARGE_VALID_MS = 1_000;

/** What one request has charged, by quota. */
interface Charged {
  readonly atMs: number;
  readonly usage: Map<string, Resources>;
}

/** Enforces quotas. */
export class ResourceQuota implements AdmissionPlugin {
  readonly name = "ResourceQuota";
  readonly #charges: QuotaCharges;
  readonly #objects: ObjectLookup;
  readonly #lookups: LiveLookups;
  readonly #limits: readonly LimitedResource[];
  /** By origin: a write that conflicts, or loses a generated name or an allocation, is admitted again. */
  readonly #charged = new WeakMap<object, Charged>();
  readonly #clock: Clock;
  readonly #gates: FeatureGates;

  /** `limits`: resources that may be used only if a quota covers them. */
  constructor(
    stores: ObjectStores,
    clock: Clock,
    limits: readonly LimitedResource[] = [],
    gates = DEFAULT_FEATURE_GATES,
  ) {
    this.#gates = gates;
    this.#clock = clock;
    this.#limits = limits;
    this.#charges = new QuotaCharges(stores, clock);
    this.#objects = new ObjectLookup(stores);
    this.#lookups = new LiveLookups(stores, "resourcequotas", clock);
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    const { group, resource: name, namespaced } = resource;
    if (!namespaced || UNCOUNTED.has(`${group}/${name}`)) return false;
    if (operation === "CREATE") return subresource === "";
    return operation === "UPDATE" && group === "" && (GROWING.get(name)?.includes(subresource) ?? false);
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    const quotas = this.#objects.cached("", "resourcequotas")?.countIn(request.namespace);
    const refreshed = quotas ? undefined : this.#lookups.refresh(request.namespace);
    if (refreshed) return refreshed.then(() => this.#requireRoom(request));
    if (quotas !== 0 || this.#limits.length > 0) return this.#requireRoom(request);
  }

  async #requireRoom(request: AdmissionRequest): Promise<void> {
    const quotas = await this.#objects.list("", "resourcequotas", request.namespace);
    if (quotas.length === 0 && this.#limits.length === 0) return;
    const object = request.object!;
    const isPod = request.resource.resource === "pods" && request.resource.group === "";
    if (isPod && !changesUse(request)) return;
    const usage = usageOf(object, request.resource);
    if (isObjectOf(request, "resource.k8s.io", "resourceclaims")) {
      await addExtendedResources(usage, request, this.#objects);
    }
    if (this.#limits.length > 0 && addsUsage(request, usage)) {
      requireCovered(request, this.#limits, quotas, { usage, isPod });
    }
    const charges = new Map<string, Resources>();
    for (const quota of quotas) {
      if (!isInScope(quota, object, isPod)) continue;
      const wanted = this.#growth(request, quota, usage, isPod);
      if (isPod) requireSpecified(request, quota, object, this.#gates);
      requireKnownUsage(request, quota, usage);
      if (wanted.size > 0) charges.set(quota.metadata.name!, wanted);
    }
    if (charges.size > 0) await this.#chargeOnce(request, charges);
  }

  async #chargeOnce(request: AdmissionRequest, charges: ReadonlyMap<string, Resources>): Promise<void> {
    const origin = request.origin ?? request;
    const atMs = this.#clock.now();
    let charged = this.#charged.get(origin);
    if (charged === undefined || atMs - charged.atMs > CHARGE_VALID_MS) charged = { atMs, usage: new Map() };
    const rest = new Map<string, Resources>();
    for (const [name, wanted] of charges) {
      const more = excessOver(wanted, charged.usage.get(name) ?? new Map());
      if (more.size > 0) rest.set(name, more);
    }
    if (rest.size === 0) return;
    await this.#charges.charge(request, rest);
    for (const name of rest.keys()) charged.usage.set(name, charges.get(name)!);
    this.#charged.set(origin, charged);
  }

  /** What the write adds to the usage of a quota. */
  #growth(request: AdmissionRequest, quota: KubernetesObject, usage: Resources, isPod: boolean): Resources {
    const { oldObject, resource } = request;
    const hard = objectIn(quota.status, "hard");
    const isCounted = oldObject !== undefined && isInScope(quota, oldObject, isPod);
    const before = isCounted ? usageOf(oldObject, resource) : new Map<string, Quantity>();
    const growth: Resources = new Map();
    for (const [name, quantity] of usage) {
      if (hard[name] === undefined) continue;
      const old = before.get(name);
      const more = old === undefined ? quantity : quantity.add(old.negate());
      if (more.sign > 0) growth.set(name, more);
    }
    return growth;
  }
}

/** Other updates skip quotas: a pod that is older than one can still lose its finalizers. */
function changesUse({ subresource, object, oldObject }: AdmissionRequest): boolean {
  if (oldObject === undefined || subresource === "resize") return true;
  return (
    hasField(object!.spec, "activeDeadlineSeconds") !== hasField(oldObject.spec, "activeDeadlineSeconds")
  );
}

/** Other updates need no covering quota: a claim that has lost its quota can still be bound. */
function addsUsage({ object, oldObject, resource }: AdmissionRequest, usage: Resources): boolean {
  if (oldObject === undefined) return true;
  if (jsonEqual(object!.spec, oldObject.spec)) return false;
  const before = usageOf(oldObject, resource);
  return [...usage].some(([name, quantity]) => quantity.compare(before.get(name) ?? Quantity.zero) > 0);
}

/** Throws a 403 if a container does not specify a resource that the quota limits. */
function requireSpecified(
  request: AdmissionRequest,
  quota: KubernetesObject,
  pod: KubernetesObject,
  gates: FeatureGates,
): void {
  const ofPod = objectIn(pod.spec, "resources");
  if (Object.keys(ofPod).length > 0 && !gates.hasChange("QuotaChecksPodLevelNames")) return;
  const missing: string[] = [];
  for (const key of Object.keys(objectIn(quota.status, "hard")).sort()) {
    if (!REQUIRED.test(key)) continue;
    const half = key.startsWith("limits.") ? "limits" : "requests";
    const resource = key.slice(key.indexOf(".") + 1);
    if (objectIn(ofPod, half)[resource] !== undefined) continue;
    const containers = [...objectsIn(pod.spec, "containers"), ...objectsIn(pod.spec, "initContainers")]
      .filter((item) => objectIn(objectIn(item, "resources"), half)[resource] === undefined)
      .map((item) => String(item.name))
      .sort();
    if (containers.length > 0) missing.push(`${key} for: ${containers.join(",")}`);
  }
  if (missing.length === 0) return;
  throw deny(request, `failed quota: ${quota.metadata.name}: must specify ${missing.join("; ")}`);
}
