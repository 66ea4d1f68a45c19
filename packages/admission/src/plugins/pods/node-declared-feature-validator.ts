/**
 * NodeDeclaredFeatureValidator: a running pod is not changed in a way that the kubelet of its node does not
 * support. Kubelets declare in their node's status which features they have.
 */

import { lookupTable } from "@quorate/base";
import {
  fieldOf,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";

type Spec = JsonObject | undefined;

/** Whether a change needs the feature. */
const NEEDS: Readonly<Record<string, (next: Spec, before: Spec) => boolean>> = lookupTable({
  InPlacePodLevelResourcesVerticalScaling: (next, before) =>
    !jsonEqual(fieldOf(next, "resources") ?? null, fieldOf(before, "resources") ?? null),
  InPlacePodVerticalScalingInitContainers: (next, before) => {
    const containers = objectsIn(next, "initContainers");
    return objectsIn(before, "initContainers").some(
      (old, index) =>
        stringIn(old, "restartPolicy") !== "Always" &&
        !jsonEqual(objectIn(old, "resources"), objectIn(containers[index], "resources")),
    );
  },
  InPlacePodVerticalScalingMemoryBackedVolumes: (next, before) => {
    const volumes = objectsIn(next, "volumes");
    return objectsIn(before, "volumes").some((old, index) => {
      const [was, is] = [memorySize(old), memorySize(volumes[index])];
      return was !== undefined && is !== undefined && was !== is;
    });
  },
});

function memorySize(volume: JsonObject | undefined): string | undefined {
  const directory = objectIn(volume, "emptyDir");
  return stringIn(directory, "medium") === "Memory"
    ? stringIn(directory, "sizeLimit") || undefined
    : undefined;
}

/** Checks updates and resizes of pods that have a node. */
export class NodeDeclaredFeatureValidator implements AdmissionPlugin {
  readonly name = "NodeDeclaredFeatureValidator";
  readonly #objects: ObjectLookup;

  constructor(objects: ObjectLookup) {
    this.#objects = objects;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    const isPod = resource.group === "" && resource.resource === "pods";
    return isPod && operation === "UPDATE" && (subresource === "" || subresource === "resize");
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    const [next, before] = [request.object!.spec, request.oldObject?.spec];
    const node = stringIn(next, "nodeName");
    if (node === "" || before === undefined) return;
    const needed = Object.keys(NEEDS).filter((feature) => NEEDS[feature]!(next, before));
    if (needed.length > 0) return this.#require(request, node, needed);
  }

  async #require(request: AdmissionRequest, name: string, needed: readonly string[]): Promise<void> {
    const node: KubernetesObject | undefined = (await this.#objects.find("", "nodes", "", name))?.decode();
    if (node === undefined) throw deny(request, `node "${name}" not found`);
    const declared = stringsIn(node.status, "declaredFeatures");
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length === 0) return;
    const features = missing.join(", ");
    const why = `pod update requires features ${features} which are not available on node "${name}"`;
    throw deny(request, why);
  }
}
