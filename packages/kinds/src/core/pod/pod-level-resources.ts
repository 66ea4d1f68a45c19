/** Defaulting of pod-level resources (KEP-2837). */
import type { PodSpec } from "@quorate/schema/api/core/v1";
import { someContainer } from "./containers.ts";
import {
  containerResources,
  isHugePages,
  isPodLevel,
  type Resources,
  resourcesIn,
} from "./resource-lists.ts";

function fill(into: Resources, from: Resources, takes: (name: string) => boolean): void {
  for (const [name, quantity] of from) {
    if (isPodLevel(name) && !into.has(name) && takes(name)) into.set(name, quantity);
  }
}

/**
 * Changes the spec; nothing where it names no resources of its own. `isLegacy` (without the gate
 * PodLevelResourcesFixDefaulting): requests follow only from limits, and limits never from requests.
 */
export function completePodResources(spec: PodSpec, isLegacy = false): void {
  if (spec.resources === undefined) return;
  const [requests, limits] = [resourcesIn(spec, "requests"), resourcesIn(spec, "limits")];
  if (requests.size + limits.size === 0) return;
  const summedLimits = containerResources(spec, "limits");
  fill(limits, summedLimits, (name) => isHugePages(name) && !requests.has(name));
  if (isLegacy && limits.size === 0) return;
  fill(requests, containerResources(spec, "requests"), (name) => !isHugePages(name));
  fill(requests, limits, () => true);
  for (const [name, request] of isLegacy ? [] : requests) {
    const sum = summedLimits.get(name);
    if (sum === undefined || limits.has(name) || !isPodLevel(name)) continue;
    // One container without a limit leaves the pod without one.
    if (someContainer(spec, ({ resources }) => resources.limits?.[name] === undefined)) continue;
    limits.set(name, request.compare(sum) > 0 ? request : sum);
  }
  // A copy: on resize, the old pod may share the object.
  spec.resources = { ...spec.resources };
  for (const [half, list] of [
    ["limits", limits],
    ["requests", requests],
  ] as const) {
    const names = [...list.keys()].sort();
    if (list.size > 0)
      spec.resources[half] = Object.fromEntries(names.map((name) => [name, `${list.get(name)}`]));
  }
}
