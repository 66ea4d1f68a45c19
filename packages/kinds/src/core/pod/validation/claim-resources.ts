/** Whether pod-level resources cover the CPU, memory and huge pages that the pod's claims take from its node. */
import { Quantity } from "@quorate/object";
import type { NodeAllocatableResourceClaimStatus, Pod } from "@quorate/schema/api/core/v1";
import {
  addAll,
  containerResources,
  isHugePages,
  isPodLevel,
  type Resources,
  resourcesIn,
} from "../resource-lists.ts";

/** What a claim takes if `containers` containers use it. */
function resourcesOfClaim(claim: NodeAllocatableResourceClaimStatus, containers: number): Resources {
  const total: Resources = new Map();
  const add = (name: string, amount: Quantity) => addAll(total, new Map([[name, amount]]));
  for (const { name, quantity } of claim.mapping ?? []) add(name, Quantity.parse(quantity ?? "0"));
  for (const { name, perPod = "0", perContainer = "0" } of claim.overhead ?? []) {
    add(name, Quantity.parse(perPod).add(Quantity.parse(perContainer).times(containers)));
  }
  return total;
}

/** kube-apiserver's message about the first resource that is not covered, if there is one. */
export function uncoveredClaimResources({ spec, status }: Pod): string | undefined {
  const claims = status.nodeAllocatableResourceClaimStatuses;
  if (claims === undefined) return undefined;
  const limits = resourcesIn(spec, "limits");
  const ofPod: Resources = new Map();
  const byContainer = new Map<string, Resources>(spec.containers?.map(({ name }) => [name, new Map()]));
  for (const claim of claims) {
    addAll(ofPod, resourcesOfClaim(claim, claim.containers?.length ?? 0));
    // Bound: only CPU and memory are checked for each container.
    const own = new Map(
      [...resourcesOfClaim(claim, 1)].filter(([name]) => name === "cpu" || name === "memory"),
    );
    for (const name of new Set(claim.containers)) addAll(byContainer.get(name) ?? new Map(), own);
  }
  for (const [half, isChecked] of [
    ["requests", isPodLevel],
    ["limits", isHugePages],
  ] as const) {
    const needed = containerResources(spec, half);
    addAll(needed, ofPod);
    for (const [name, own] of resourcesIn(spec, half)) {
      if (!isChecked(name) || (needed.get(name) ?? own).compare(own) <= 0) continue;
      const what = `the aggregated container and node-allocatable DRA ${half}`;
      return `pod level ${half.slice(0, -1)} for ${name} is insufficient to cover ${what}`;
    }
  }
  for (const container of spec.containers ?? []) {
    for (const [name, own] of resourcesIn(container, "limits")) {
      const needed = own.add(byContainer.get(container.name)?.get(name) ?? Quantity.zero);
      if (isHugePages(name) || needed.compare(limits.get(name) ?? needed) <= 0) continue;
      const what = `the limit and DRA overhead for container ${container.name}`;
      return `pod level limit for ${name} is insufficient to cover ${what}`;
    }
  }
  return undefined;
}
