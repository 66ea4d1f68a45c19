/** What objects add to a ResourceQuota. Each revision is measured once, however often it is counted. */
import { isInScope, scopesOf, usageOf } from "@quorate/admission";
import { BoundedCache } from "@quorate/base";
import type { Resources } from "@quorate/kinds";
import type { KubernetesObject } from "@quorate/object";
import { perRevision, type StoredObject } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import { qualifiedName } from "./counted-resources.ts";

/** The resources whose usage depends on more than the number of objects. */
const MEASURED = new Set(["pods", "services", "persistentvolumeclaims", "resourceclaims.resource.k8s.io"]);
/** Bound: distinct usages that are shared between objects. */
const SHARED_MAX = 4_096;

/** The usage of an object; empty outside the quota's scopes. Shared, and must not be changed. */
export interface Usage {
  readonly resources: Resources;
  /** Equal for equal usages. */
  readonly text: string;
  /** Of a terminating pod: from this wall time on it counts only in `count/pods`. */
  readonly releasedAtMs?: number;
}

/** Measures the objects of one resource. */
export type UsageMeter = (object: StoredObject) => Usage;

const OUT_OF_SCOPE: Usage = { resources: new Map(), text: "" };
const shared = new BoundedCache<string, Usage>(SHARED_MAX);
/** By resource. What an object uses is the same in all quotas. */
const meters = new Map<string, UsageMeter>();

/** Valid while the quota's spec stays the same. */
export function usageMeter(quota: KubernetesObject, resource: ResourceTable): UsageMeter {
  const name = qualifiedName(resource);
  const isScoped = scopesOf(quota).length > 0;
  if (!MEASURED.has(name)) {
    const ofEach = isScoped ? OUT_OF_SCOPE : measure({ metadata: {} } as KubernetesObject, resource);
    return () => ofEach;
  }
  const meter = meters.get(name) ?? perRevision((stored) => measure(stored.decodeSparsely(), resource));
  meters.set(name, meter);
  if (!isScoped) return meter;
  return perRevision((stored) =>
    isInScope(quota, stored.decodeSparsely(), name === "pods") ? meter(stored) : OUT_OF_SCOPE,
  );
}

function measure(object: KubernetesObject, resource: ResourceTable): Usage {
  const resources = usageOf(object, resource);
  // The format shows only in a sum: 2Ki + 512 prints as 2560, and twice that as 5Ki.
  const text = [...resources].map(([name, quantity]) => `${name} ${quantity} ${quantity.format}`).join();
  const usage = shared.get(text) ?? { resources, text };
  shared.set(text, usage);
  const { deletionTimestamp, deletionGracePeriodSeconds: grace } = object.metadata;
  if (qualifiedName(resource) !== "pods" || deletionTimestamp === undefined || grace === undefined)
    return usage;
  return { ...usage, releasedAtMs: Date.parse(deletionTimestamp) + 1000 * Number(grace) };
}

/** Compat: a pod that is stuck in Terminating, as on a lost node, leaves its quota to its replacement. */
export function resourcesAt({ resources, releasedAtMs }: Usage, wallMs: number): Resources {
  if (releasedAtMs === undefined || wallMs <= releasedAtMs) return resources;
  return new Map([...resources].filter(([name]) => name === "count/pods"));
}
