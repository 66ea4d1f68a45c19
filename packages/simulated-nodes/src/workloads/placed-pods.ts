/**
 * The active pods that have a node, indexed for the scheduler's filters. Bound: to schedule a pod costs the
 * same however many pods of a template are placed.
 */
import { addCount } from "@quorate/base";
import { type KubernetesObject, objectJson, stringIn } from "@quorate/object";
import { demandOf, type NodeUsage, type PodDemand } from "./node-fit.ts";
import { type AlikePods, termsOf } from "./pod-affinity.ts";
import { isActive } from "./pods-of-template.ts";

interface Placement {
  readonly node: string;
  readonly demand: PodDemand;
  /** Names its `AlikePods`. */
  readonly groupKey: string;
}

interface NodePods {
  readonly placements: Set<Placement>;
  /** Summed again after a change: sums of fractions would drift if they were kept by subtraction. */
  usage: NodeUsage | undefined;
}

const UNUSED: NodeUsage = { requests: new Map(), hostPorts: new Set(), pods: 0 };

/** Must be told of every change of a pod. */
export class PlacedPods {
  readonly #byUid = new Map<string, Placement>();
  readonly #byNode = new Map<string, NodePods>();
  readonly #groups = new Map<string, AlikePods & { readonly nodes: Map<string, number> }>();
  readonly #avoiding = new Set<AlikePods>();

  /** Records the pod's present state. */
  set(pod: KubernetesObject): void {
    const { uid = "", namespace, labels } = pod.metadata;
    this.delete(uid);
    const node = stringIn(pod.spec, "nodeName");
    if (node === "" || !isActive(pod)) return;
    const antiAffinity = termsOf(pod, "podAntiAffinity");
    const groupKey = objectJson([namespace, labels, antiAffinity]);
    const placement = { node, demand: demandOf(pod), groupKey };
    this.#byUid.set(uid, placement);
    const placements = this.#byNode.get(node)?.placements ?? new Set();
    this.#byNode.set(node, { placements: placements.add(placement), usage: undefined });
    const group = this.#groups.get(groupKey) ?? { pod, nodes: new Map<string, number>() };
    this.#groups.set(groupKey, group);
    addCount(group.nodes, node, 1);
    if (antiAffinity.length > 0) this.#avoiding.add(group);
  }

  delete(uid: string): void {
    const placement = this.#byUid.get(uid);
    if (placement === undefined) return;
    this.#byUid.delete(uid);
    const { node, groupKey } = placement;
    const onNode = this.#byNode.get(node)!;
    onNode.placements.delete(placement);
    onNode.usage = undefined;
    if (onNode.placements.size === 0) this.#byNode.delete(node);
    const group = this.#groups.get(groupKey)!;
    addCount(group.nodes, node, -1);
    if (group.nodes.size > 0) return;
    this.#groups.delete(groupKey);
    this.#avoiding.delete(group);
  }

  countOn(node: string): number {
    return this.#byNode.get(node)?.placements.size ?? 0;
  }

  usageOf(node: string): NodeUsage {
    const onNode = this.#byNode.get(node);
    if (onNode === undefined) return UNUSED;
    onNode.usage ??= sumOf(onNode.placements);
    return onNode.usage;
  }

  groups(): Iterable<AlikePods> {
    return this.#groups.values();
  }

  /** The groups that have a required anti-affinity. */
  avoiding(): Iterable<AlikePods> {
    return this.#avoiding;
  }
}

function sumOf(placements: ReadonlySet<Placement>): NodeUsage {
  const [requests, hostPorts] = [new Map<string, number>(), new Set<string>()];
  for (const { demand } of placements) {
    for (const [resource, amount] of demand.requests)
      requests.set(resource, (requests.get(resource) ?? 0) + amount);
    for (const port of demand.hostPorts) hostPorts.add(port);
  }
  return { requests, hostPorts, pods: placements.size };
}
