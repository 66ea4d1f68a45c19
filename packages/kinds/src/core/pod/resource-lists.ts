/** Sums and maxima of resource lists (`{ cpu: "100m", memory: "1Gi" }`), and what a whole pod requests. */
import type { FeatureGates } from "@quorate/base/feature-gates";
import { type KubernetesObject, Quantity } from "@quorate/object";
import type { PodSpec } from "@quorate/schema/api/core/v1";
import { isSidecar } from "./containers.ts";

/** Quantities by resource name. */
export type Resources = Map<string, Quantity>;
/** Requests or limits. */
export type Half = "requests" | "limits";

/** Followed by the page size. */
export const HUGE_PAGES = "hugepages-";

/** Whether the resource is huge pages of some size. */
export function isHugePages(name: string): boolean {
  return name.startsWith(HUGE_PAGES);
}

/** Whether the resource may be set at pod level. */
export function isPodLevel(name: string): boolean {
  return name === "cpu" || name === "memory" || isHugePages(name);
}

/** Whether a claim can take the resource from a node. */
export function isNodeAllocatable(name: string, gates: FeatureGates): boolean {
  return isPodLevel(name) || (name === "ephemeral-storage" && gates.hasChange("AllocatableEphemeralStorage"));
}

/** The quantities of a decoded resource list. */
export function resourcesOf(list: Readonly<Record<string, string>>): Resources {
  return new Map(Object.entries(list).map(([name, value]) => [name, Quantity.parse(value)]));
}

/** A container, or the spec of a pod or a claim. */
type ResourceOwner = { readonly resources?: Partial<Record<Half, Readonly<Record<string, string>>>> };

/** The requests or limits of a container (or of a claim's spec). */
export function resourcesIn(owner: ResourceOwner | undefined, half: Half): Resources {
  return resourcesOf(owner?.resources?.[half] ?? {});
}

/** Adds `other` to `into`, resource by resource. */
export function addAll(into: Resources, other: Resources): void {
  for (const [name, quantity] of other) into.set(name, into.get(name)?.add(quantity) ?? quantity);
}

/** By how much each quantity of `resources` is greater than in `other`; the others are left out. */
export function excessOver(resources: Resources, other: Resources): Resources {
  const excess: Resources = new Map();
  for (const [name, quantity] of resources) {
    const more = quantity.add((other.get(name) ?? Quantity.zero).negate());
    if (more.sign > 0) excess.set(name, more);
  }
  return excess;
}

/** Raises `into` to `other`, resource by resource. */
export function raiseTo(into: Resources, other: Resources): void {
  for (const [name, quantity] of other) {
    const own = into.get(name);
    if (own === undefined || own.compare(quantity) < 0) into.set(name, quantity);
  }
}

/**
 * The total of a pod's containers: their sum, or the peak of an init container if that is more. Sidecars
 * (restartable init containers) count with the containers and with the init containers after them.
 */
export function containerResources(spec: PodSpec | undefined, half: Half): Resources {
  const total: Resources = new Map();
  for (const container of spec?.containers ?? []) addAll(total, resourcesIn(container, half));
  const sidecars: Resources = new Map();
  const most: Resources = new Map();
  for (const container of spec?.initContainers ?? []) {
    const own = resourcesIn(container, half);
    if (isSidecar(container)) {
      addAll(total, own);
      addAll(sidecars, own);
    }
    // Of the resources that it does not name, `most` has what the sidecars need already.
    for (const [name, quantity] of own) {
      const running = sidecars.get(name);
      if (running !== undefined) own.set(name, isSidecar(container) ? running : quantity.add(running));
    }
    raiseTo(most, own);
  }
  raiseTo(total, most);
  return total;
}

/** The resources of a pod: its pod-level resources, else those of its containers. */
export function podResources(pod: KubernetesObject, half: Half): Resources {
  const spec = pod.spec as PodSpec | undefined;
  const total = containerResources(spec, half);
  for (const [name, quantity] of resourcesIn(spec, half)) if (isPodLevel(name)) total.set(name, quantity);
  return total;
}
