/**
 * NodeDeclaredFeatureValidator: a running pod or a ResourceSlice may not need a feature that its node
 * lacks. Kubelets declare in their node's status which features they have.
 */

import { lookupTable } from "@quorate/base";
import type { FeatureGates } from "@quorate/base/feature-gates";
import { semanticEqual } from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { Node, PodSpec, Volume } from "@quorate/schema/api/core/v1";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";
import { requireNodeSupport } from "../devices/node-allocatable.ts";

/** Whether a change needs the feature. */
const NEEDS: Readonly<Record<string, (next: PodSpec, before: PodSpec) => boolean>> = lookupTable({
  InPlacePodLevelResourcesVerticalScaling: (next, before) => !semanticEqual(next.resources, before.resources),
  InPlacePodVerticalScalingInitContainers: (next, { initContainers = [] }) =>
    initContainers.some(
      (old, index) =>
        old.restartPolicy !== "Always" &&
        !semanticEqual(old.resources ?? {}, next.initContainers?.[index]?.resources ?? {}),
    ),
  InPlacePodVerticalScalingMemoryBackedVolumes: (next, { volumes = [] }) =>
    volumes.some((old, index) => {
      const [was, is] = [memorySize(old), memorySize(next.volumes?.[index])];
      return was !== undefined && is !== undefined && !semanticEqual(was, is, "sizeLimit");
    }),
});

function memorySize(volume: Volume | undefined): string | undefined {
  return volume?.emptyDir?.medium === "Memory" ? volume.emptyDir.sizeLimit : undefined;
}

/** Checks updates and resizes of pods that have a node, and writes of ResourceSlices. */
export class NodeDeclaredFeatureValidator implements AdmissionPlugin {
  readonly name = "NodeDeclaredFeatureValidator";
  readonly #objects: ObjectLookup;
  readonly #gates: FeatureGates;
  readonly #checksSlices: boolean;

  constructor(objects: ObjectLookup, gates: FeatureGates) {
    this.#objects = objects;
    this.#gates = gates;
    this.#checksSlices = gates.isEnabled("DRANodeAllocatableResources");
  }

  concerns(target: AdmissionTarget): boolean {
    const { operation, resource, subresource } = target;
    if (isObjectOf(target, "resource.k8s.io", "resourceslices")) {
      return this.#checksSlices && (operation === "CREATE" || operation === "UPDATE");
    }
    const isPod = resource.group === "" && resource.resource === "pods";
    return isPod && operation === "UPDATE" && (subresource === "" || subresource === "resize");
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    if (request.resource.resource !== "pods") return requireNodeSupport(request, this.#objects, this.#gates);
    const [next, before] = [request.object!.spec, request.oldObject?.spec] as (PodSpec | undefined)[];
    if (!next?.nodeName || before === undefined) return;
    const needed = Object.keys(NEEDS).filter((feature) => NEEDS[feature]!(next, before));
    if (needed.length > 0) return this.#require(request, next.nodeName, needed);
  }

  async #require(request: AdmissionRequest, name: string, needed: readonly string[]): Promise<void> {
    const node = (await this.#objects.find("", "nodes", "", name))?.decodeSparsely() as Node | undefined;
    if (node === undefined) throw deny(request, `node "${name}" not found`);
    const declared = node.status?.declaredFeatures ?? [];
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length === 0) return;
    const features = missing.join(", ");
    const why = `pod update requires features ${features} which are not available on node "${name}"`;
    throw deny(request, why);
  }
}
