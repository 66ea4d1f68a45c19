/** PodResizeValidator: a running pod is resized only where its node can do it and has room for it. */

import { addAll, podResources, resourcesOf } from "@quorate/kinds";
import {
  type KubernetesObject,
  Quantity,
  type StatusError,
  semanticEqual,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";

/** Checks the resize subresource. */
export class PodResizeValidator implements AdmissionPlugin {
  readonly name = "PodResizeValidator";
  readonly #objects: ObjectLookup;

  constructor(objects: ObjectLookup) {
    this.#objects = objects;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    const isPod = resource.group === "" && resource.resource === "pods";
    return isPod && operation === "UPDATE" && subresource === "resize";
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const pod = request.object!;
    const name = stringIn(pod.spec, "nodeName");
    if (name === "" || semanticEqual(pod.spec, request.oldObject?.spec)) return;
    const node = (await this.#objects.find("", "nodes", "", name))?.decodeSparsely();
    if (node === undefined) throw deny(request, `node "${name}" not found`);
    const system = node.metadata.labels?.["kubernetes.io/os"] ?? "linux";
    if (system !== "linux") {
      const why = `pod resize is only supported on linux nodes, node "${name}" is "${system}"`;
      throw because("UnsupportedPlatform", deny(request, why));
    }
    const missing = missingOn(node, pod);
    if (missing.length === 0) return;
    const why = `node didn't have enough allocatable resources: ${missing.join("; ")}`;
    throw because("NodeCapacity", deny(request, why));
  }
}

function missingOn(node: KubernetesObject, pod: KubernetesObject): string[] {
  const allocatable = stringMapIn(node.status, "allocatable");
  const requests = podResources(pod, "requests");
  addAll(requests, resourcesOf(stringMapIn(pod.spec, "overhead")));
  return (["cpu", "memory"] as const).flatMap((name) => {
    const wanted = requests.get(name) ?? Quantity.zero;
    const there = Quantity.parse(allocatable[name] ?? "0");
    if (wanted.compare(there) <= 0) return [];
    const amount = (quantity: Quantity) => (name === "cpu" ? quantity.milliValue() : quantity.value());
    return [`${name}, requested: ${amount(wanted)}, allocatable: ${amount(there)}`];
  });
}

function because(reason: string, rejection: StatusError): StatusError {
  rejection.status.details!.causes = [{ reason, message: "" }];
  return rejection;
}
