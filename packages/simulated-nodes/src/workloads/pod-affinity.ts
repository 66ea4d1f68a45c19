/** The filter for required pod affinity and anti-affinity, as kube-scheduler's InterPodAffinity. */
import {
  fieldOf,
  hasField,
  type JsonObject,
  type KubernetesObject,
  type LabelSelector,
  type LabelSelectorSpec,
  labelSelectorFrom,
  objectIn,
  objectsIn,
  ownField,
  stringIn,
  stringsIn,
} from "@quorate/object";

/** Placed pods with the same namespace, labels and anti-affinity. */
export interface AlikePods {
  /** One of them. */
  readonly pod: KubernetesObject;
  /** How many are on each node, by its name. */
  readonly nodes: ReadonlyMap<string, number>;
}

/** What the filter reads of the cluster. */
export interface AffinityState {
  readonly groups: Iterable<AlikePods>;
  /** Those of `groups` that have a required anti-affinity. */
  readonly avoiding: Iterable<AlikePods>;
  readonly findNode: (name: string) => KubernetesObject | undefined;
  readonly findNamespace: (name: string) => KubernetesObject | undefined;
}

/** The required terms of one kind. */
export function termsOf(
  { spec }: KubernetesObject,
  kind: "podAffinity" | "podAntiAffinity",
): readonly JsonObject[] {
  return objectsIn(
    objectIn(objectIn(spec, "affinity"), kind),
    "requiredDuringSchedulingIgnoredDuringExecution",
  );
}

const selectors = new WeakMap<LabelSelectorSpec, LabelSelector>();

function selects(term: JsonObject, field: string, object: KubernetesObject | undefined): boolean {
  const spec = fieldOf(term, field) as LabelSelectorSpec | undefined;
  if (spec === undefined) return false;
  const selector = selectors.get(spec) ?? labelSelectorFrom(spec);
  selectors.set(spec, selector);
  return selector.matches(object?.metadata.labels);
}

function domainOf(topologyKey: string, node: KubernetesObject | undefined): string | undefined {
  return ownField(node?.metadata.labels ?? {}, topologyKey);
}

/** A set of topology domains. */
class Domains {
  readonly #findNode: AffinityState["findNode"];
  readonly #byTopologyKey = new Map<string, Set<string | undefined>>();

  constructor(findNode: AffinityState["findNode"]) {
    this.#findNode = findNode;
  }

  /** Adds those in which the pods are, by the term's topology key. */
  add(term: JsonObject, { nodes }: AlikePods): void {
    const key = stringIn(term, "topologyKey");
    const domains = this.#byTopologyKey.get(key) ?? new Set();
    this.#byTopologyKey.set(key, domains);
    for (const name of nodes.keys()) domains.add(domainOf(key, this.#findNode(name)));
  }

  /** Whether the node is in any. */
  has(node: KubernetesObject): boolean {
    for (const [key, domains] of this.#byTopologyKey) {
      const domain = domainOf(key, node);
      if (domain !== undefined && domains.has(domain)) return true;
    }
    return false;
  }
}

/** Returns why `pod` can't go to a node, with kube-scheduler's message; undefined if it can. */
export function affinityFilter(
  pod: KubernetesObject,
  { groups, avoiding, findNode, findNamespace }: AffinityState,
): (node: KubernetesObject) => string | undefined {
  const matches = (term: JsonObject, owner: KubernetesObject, other: KubernetesObject): boolean => {
    const { namespace = "" } = other.metadata;
    const names = stringsIn(term, "namespaces");
    const isInNamespace = hasField(term, "namespaceSelector")
      ? names.includes(namespace) || selects(term, "namespaceSelector", findNamespace(namespace))
      : (names.length > 0 ? names : [owner.metadata.namespace]).includes(namespace);
    return isInNamespace && selects(term, "labelSelector", other);
  };
  const [wanted, unwanted] = [termsOf(pod, "podAffinity"), termsOf(pod, "podAntiAffinity")];
  const placed = wanted.length + unwanted.length > 0 ? [...groups] : [];
  const isPartner = (other: KubernetesObject) => wanted.every((term) => matches(term, pod, other));
  const partners = placed.filter((one) => isPartner(one.pod) && [...one.nodes.keys()].some(findNode));
  // Otherwise the first of a group of pods with affinity to each other could never be scheduled.
  const isFirst = partners.length === 0 && isPartner(pod);
  const needs = wanted.map((term): ((node: KubernetesObject) => boolean) => {
    if (isFirst) return (node) => domainOf(stringIn(term, "topologyKey"), node) !== undefined;
    const near = new Domains(findNode);
    for (const one of partners) near.add(term, one);
    return (node) => near.has(node);
  });
  const [avoided, barred] = [new Domains(findNode), new Domains(findNode)];
  for (const term of unwanted)
    for (const one of placed) if (matches(term, pod, one.pod)) avoided.add(term, one);
  for (const one of avoiding) {
    for (const term of termsOf(one.pod, "podAntiAffinity"))
      if (matches(term, one.pod, pod)) barred.add(term, one);
  }
  return (node) => {
    if (!needs.every((isMet) => isMet(node))) return "node(s) didn't match pod affinity rules";
    if (avoided.has(node)) return "node(s) didn't match pod anti-affinity rules";
    return barred.has(node) ? "node(s) didn't satisfy existing pods anti-affinity rules" : undefined;
  };
}
