/** What objects add to one ResourceQuota. Each revision is decoded once, however often it is counted. */
import { isInScope, usageOf } from "@quorate/admission";
import { BoundedCache } from "@quorate/base";
import type { Resources } from "@quorate/kinds";
import type { KubernetesObject } from "@quorate/object";
import { perRevision, type StoredObject } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import { qualifiedName } from "./counted-resources.ts";

/** The resources whose usage depends on more than the number of objects. */
const MEASURED = new Set(["pods", "services", "persistentvolumeclaims", "resourceclaims.resource.k8s.io"]);
/** Bound: distinct usages that are shared between objects. */
const SHARED_MAX = 256;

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

/** Valid while the quota's spec stays the same. */
export function usageMeter(quota: KubernetesObject, resource: ResourceTable): UsageMeter {
  const name = qualifiedName(resource);
  const shared = new BoundedCache<string, Usage>(SHARED_MAX);
  const measure = (object: KubernetesObject): Usage => {
    const resources = isInScope(quota, object, name === "pods") ? usageOf(object, resource) : new Map();
    const text = [...resources].join();
    const usage = shared.get(text) ?? { resources, text };
    shared.set(text, usage);
    const { deletionTimestamp, deletionGracePeriodSeconds: grace } = object.metadata;
    if (name !== "pods" || deletionTimestamp === undefined || grace === undefined) return usage;
    return { ...usage, releasedAtMs: Date.parse(deletionTimestamp) + 1000 * Number(grace) };
  };
  if (MEASURED.has(name)) return perRevision((stored) => measure(stored.decodeSparsely()));
  const ofEach = measure({ metadata: {} } as KubernetesObject);
  return () => ofEach;
}

/** Compat: a pod that is stuck in Terminating, as on a lost node, leaves its quota to its replacement. */
export function resourcesAt({ resources, releasedAtMs }: Usage, wallMs: number): Resources {
  if (releasedAtMs === undefined || wallMs <= releasedAtMs) return resources;
  return new Map([...resources].filter(([name]) => name === "count/pods"));
}
