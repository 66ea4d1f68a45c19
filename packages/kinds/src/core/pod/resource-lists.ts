/** Sums and maxima of resource lists (`{ cpu: "100m", memory: "1Gi" }`), and what a whole pod requests. */
import {
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  Quantity,
  stringIn,
  stringMapIn,
} from "@quorate/object";

/** Quantities by resource name. */
export type Resources = Map<string, Quantity>;
/** Requests or limits. */
export type Half = "requests" | "limits";

/** Whether the resource may be set at pod level. */
export function isPodLevel(name: string): boolean {
  return name === "cpu" || name === "memory" || name.startsWith("hugepages-");
}

/** The quantities of a decoded resource list. */
export function resourcesOf(list: Readonly<Record<string, string>>): Resources {
  return new Map(Object.entries(list).map(([name, value]) => [name, Quantity.parse(value)]));
}

/** The requests or limits of a container (or of a claim's spec). */
export function resourcesIn(owner: JsonObject | undefined, half: Half): Resources {
  return resourcesOf(stringMapIn(objectIn(owner, "resources"), half));
}

/** Adds `other` to `into`, resource by resource. */
export function addAll(into: Resources, other: Resources): void {
  for (const [name, quantity] of other) into.set(name, into.get(name)?.add(quantity) ?? quantity);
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
export function containerResources(spec: JsonObject | undefined, half: Half): Resources {
  const total: Resources = new Map();
  for (const container of objectsIn(spec, "containers")) addAll(total, resourcesIn(container, half));
  const sidecars: Resources = new Map();
  const most: Resources = new Map();
  for (const container of objectsIn(spec, "initContainers")) {
    const own = resourcesIn(container, half);
    const isSidecar = stringIn(container, "restartPolicy") === "Always";
    if (isSidecar) {
      addAll(total, own);
      addAll(sidecars, own);
    }
    // Of the resources that it does not name, `most` has what the sidecars need already.
    for (const [name, quantity] of own) {
      const running = sidecars.get(name);
      if (running !== undefined) own.set(name, isSidecar ? running : quantity.add(running));
    }
    raiseTo(most, own);
  }
  raiseTo(total, most);
  return total;
}

/** The resources of a pod: its pod-level resources, else those of its containers. */
export function podResources(pod: KubernetesObject, half: Half): Resources {
  const total = containerResources(pod.spec, half);
  for (const [name, quantity] of resourcesIn(pod.spec, half)) if (isPodLevel(name)) total.set(name, quantity);
  return total;
}
