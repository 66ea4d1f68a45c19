/**
 * LimitRanger: sets a namespace's default requests and limits on containers that lack them, and enforces its
 * LimitRanges on pods and PersistentVolumeClaims.
 */

import type { FeatureGates } from "@quorate/base/feature-gates";
import { containerResources, type Half, type Resources, resourcesIn } from "@quorate/kinds";
import {
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  ownField,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { PodSpec } from "@quorate/schema/api/core/v1";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import type { LiveLookups } from "../../live-lookups.ts";
import { deny } from "../../rejection.ts";
import { brokenLimits, brokenRequests } from "./limit-constraints.ts";

const ANNOTATION = "kubernetes.io/limit-ranger";
const CLAIMS = "persistentvolumeclaims";
const HALVES: readonly (readonly [Half, string, string])[] = [
  ["requests", "defaultRequest", "request"],
  ["limits", "default", "limit"],
];

/** Defaults and validates the resources of pods, and validates those of claims. */
export class LimitRanger implements AdmissionPlugin {
  readonly name = "LimitRanger";
  readonly #objects: ObjectLookup;
  readonly #lookups: LiveLookups;
  readonly #isRevised: boolean;

  constructor(objects: ObjectLookup, lookups: LiveLookups, gates: FeatureGates) {
    this.#isRevised = gates.hasChange("LimitRangerRevised");
    this.#objects = objects;
    this.#lookups = lookups;
  }

  /** Containers of a pod can't be changed later, but resized. */
  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    if (resource.group !== "") return false;
    if (resource.resource === "pods") {
      return (
        (subresource === "" && operation === "CREATE") || (subresource === "resize" && operation === "UPDATE")
      );
    }
    const isWrite = operation === "CREATE" || operation === "UPDATE";
    return resource.resource === CLAIMS && subresource === "" && isWrite;
  }

  async mutate(request: AdmissionRequest): Promise<void> {
    if (request.resource.resource !== "pods") return;
    for (const range of await this.#rangesOf(request)) setDefaults(request.object!, range);
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const isClaim = request.resource.resource === CLAIMS;
    for (const range of await this.#rangesOf(request)) {
      const broken = objectsIn(range.spec, "limits").flatMap((item) => {
        if (!isClaim) return brokenByPod(request.object!, item, this.#isRevised);
        return brokenByClaim(request.object!, this.#isRevised ? request.oldObject : undefined, item);
      });
      if (broken.length === 0) continue;
      const texts = [...new Set(broken)];
      throw deny(request, texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`);
    }
  }

  async #rangesOf({ namespace, oldObject }: AdmissionRequest): Promise<KubernetesObject[]> {
    // Objects that are being deleted are not checked.
    if (oldObject?.metadata.deletionTimestamp !== undefined) return [];
    const ranges = await this.#objects.list("", "limitranges", namespace);
    const refreshed = ranges.length > 0 ? undefined : this.#lookups.refresh(namespace);
    return refreshed?.then(() => this.#objects.list("", "limitranges", namespace)) ?? ranges;
  }
}

function setDefaults(pod: KubernetesObject, range: KubernetesObject): void {
  const notes: string[] = [];
  const items = objectsIn(range.spec, "limits").filter((item) => stringIn(item, "type") === "Container");
  for (const [list, what] of [
    ["containers", "container"],
    ["initContainers", "init container"],
  ] as const) {
    for (const container of objectsIn(pod.spec, list)) notes.push(...fillIn(container, items, what));
  }
  if (notes.length === 0) return;
  pod.metadata.annotations = {
    ...pod.metadata.annotations,
    [ANNOTATION]: `LimitRanger plugin set: ${notes.join("; ")}`,
  };
}

/** Returns a description of what was set. */
function fillIn(container: JsonObject, items: readonly JsonObject[], what: string): string[] {
  const notes: string[] = [];
  const resources: JsonObject = { ...objectIn(container, "resources") };
  for (const [half, key, word] of HALVES) {
    const own: Record<string, string> = { ...stringMapIn(resources, half) };
    const set: string[] = [];
    const defaults = Object.assign({}, ...items.map((item) => stringMapIn(item, key))) as Record<
      string,
      string
    >;
    for (const [name, value] of Object.entries(defaults)) {
      if (ownField(own, name) !== undefined) continue;
      own[name] = value;
      set.push(name);
    }
    if (set.length === 0) continue;
    resources[half] = own;
    notes.push(`${set.sort().join(", ")} ${word} for ${what} ${stringIn(container, "name")}`);
  }
  if (notes.length > 0) container.resources = resources;
  return notes;
}

function brokenByPod(pod: KubernetesObject, item: JsonObject, isRevised: boolean): string[] {
  const type = stringIn(item, "type");
  if (type === "Pod") {
    const requested = {
      requests: podTotal(pod, "requests", isRevised),
      limits: podTotal(pod, "limits", isRevised),
    };
    return brokenLimits(item, type, requested, isRevised);
  }
  if (type !== "Container") return [];
  const containers = [...objectsIn(pod.spec, "containers"), ...objectsIn(pod.spec, "initContainers")];
  return containers.flatMap((container) => {
    const requested = {
      requests: resourcesIn(container, "requests"),
      limits: resourcesIn(container, "limits"),
    };
    return brokenLimits(item, type, requested, isRevised);
  });
}

function brokenByClaim(
  claim: KubernetesObject,
  old: KubernetesObject | undefined,
  item: JsonObject,
): string[] {
  const type = stringIn(item, "type");
  return type === "PersistentVolumeClaim"
    ? brokenRequests(item, type, resourcesIn(claim.spec, "requests"), resourcesIn(old?.spec, "requests"))
    : [];
}

/** Compat: pod-level CPU and memory replace the containers' total, huge pages only if `withHugePages`. */
function podTotal(pod: KubernetesObject, half: Half, withHugePages: boolean): Resources {
  const spec = pod.spec as PodSpec | undefined;
  const total = containerResources(spec, half);
  for (const [name, quantity] of resourcesIn(spec, half)) {
    if (name === "cpu" || name === "memory" || withHugePages) total.set(name, quantity);
  }
  return total;
}
