/** Defaulting of pod-level resources (KEP-2837). */

import { hasField, type JsonObject, objectIn, objectsIn } from "@quorate/object";
import { containerResources, isPodLevel, type Resources, resourcesIn } from "./resource-lists.ts";

const isHuge = (name: string) => name.startsWith("hugepages-");

function fill(into: Resources, from: Resources, takes: (name: string) => boolean): void {
  for (const [name, quantity] of from) {
    if (isPodLevel(name) && !into.has(name) && takes(name)) into.set(name, quantity);
  }
}

/** Changes the spec; nothing where it names no resources of its own. */
export function completePodResources(spec: JsonObject): void {
  if (spec.resources === undefined) return;
  const [requests, limits] = [resourcesIn(spec, "requests"), resourcesIn(spec, "limits")];
  if (requests.size + limits.size === 0) return;
  const summedLimits = containerResources(spec, "limits");
  fill(limits, summedLimits, (name) => isHuge(name) && !requests.has(name));
  fill(requests, containerResources(spec, "requests"), (name) => !isHuge(name));
  fill(requests, limits, () => true);
  const containers = [...objectsIn(spec, "containers"), ...objectsIn(spec, "initContainers")];
  for (const [name, request] of requests) {
    const sum = summedLimits.get(name);
    if (sum === undefined || limits.has(name) || !isPodLevel(name)) continue;
    // One container without a limit leaves the pod without one.
    if (
      !containers.every((container) => hasField(objectIn(objectIn(container, "resources"), "limits"), name))
    )
      continue;
    limits.set(name, request.compare(sum) > 0 ? request : sum);
  }
  const resources = objectIn(spec, "resources");
  for (const [half, list] of Object.entries({ limits, requests })) {
    const names = [...list.keys()].sort();
    if (list.size > 0) resources[half] = Object.fromEntries(names.map((name) => [name, `${list.get(name)}`]));
  }
}
