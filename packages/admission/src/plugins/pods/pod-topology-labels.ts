/** PodTopologyLabels: pods are labelled with the zone and region of the node that they run on. */
import { stringIn } from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";

const LABELS = ["topology.kubernetes.io/zone", "topology.kubernetes.io/region"];

/** Labels a Binding, which passes the labels on to its pod, or a pod created with a nodeName. */
export class PodTopologyLabels implements AdmissionPlugin {
  readonly name = "PodTopologyLabels";
  readonly #objects: ObjectLookup;

  constructor(objects: ObjectLookup) {
    this.#objects = objects;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    if (operation !== "CREATE" || resource.group !== "" || resource.resource !== "pods") return false;
    return subresource === "" || subresource === "binding";
  }

  mutate({ object, subresource }: AdmissionRequest): void | Promise<void> {
    const { spec, target, metadata } = object!;
    const isNode = subresource === "" || stringIn(target, "kind") === "Node";
    const node = subresource === "" ? stringIn(spec, "nodeName") : stringIn(target, "name");
    if (isNode && node !== "") return this.#label(metadata, node);
  }

  async #label(metadata: { labels?: Record<string, string> }, node: string): Promise<void> {
    const found = await this.#objects.findCached("", "nodes", "", node);
    const labels = found?.metadataValue("labels") ?? {};
    const own = LABELS.filter((key) => labels[key] !== undefined).map((key) => [key, labels[key]!]);
    if (own.length > 0) metadata.labels = { ...metadata.labels, ...Object.fromEntries(own) };
  }
}
