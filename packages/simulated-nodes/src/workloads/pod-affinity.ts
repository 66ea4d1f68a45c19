/** The filter for required pod affinity and anti-affinity, as kube-scheduler's InterPodAffinity. */
import {
  fieldOf,
  hasField,
  type JsonObject,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  objectIn,
  objectsIn,
  ownField,
  stringIn,
  stringsIn,
} from "@quorate/object";

/** An active pod and its node. */
export interface PlacedPod {
  readonly pod: KubernetesObject;
  readonly node: KubernetesObject;
}

type FindNamespace = (name: string) => KubernetesObject | undefined;

function termsOf({ spec }: KubernetesObject, kind: "podAffinity" | "podAntiAffinity"): readonly JsonObject[] {
  return objectsIn(
    objectIn(objectIn(spec, "affinity"), kind),
    "requiredDuringSchedulingIgnoredDuringExecution",
  );
}

function selects(term: JsonObject, field: string, object: KubernetesObject | undefined): boolean {
  return labelSelectorFrom(fieldOf(term, field) as LabelSelectorSpec | undefined).matches(
    object?.metadata.labels,
  );
}

/** The node's value of the term's topology key. */
function domainOf(term: JsonObject, node: KubernetesObject): string | undefined {
  return ownField(node.metadata.labels ?? {}, stringIn(term, "topologyKey"));
}

/** Returns why `pod` can't go to a node, with kube-scheduler's message; undefined if it can. */
export function affinityFilter(
  pod: KubernetesObject,
  placed: readonly PlacedPod[],
  findNamespace: FindNamespace,
): (node: KubernetesObject) => string | undefined {
  const matches = (term: JsonObject, owner: KubernetesObject, other: KubernetesObject): boolean => {
    const { namespace = "" } = other.metadata;
    const names = stringsIn(term, "namespaces");
    const isInNamespace = hasField(term, "namespaceSelector")
      ? names.includes(namespace) || selects(term, "namespaceSelector", findNamespace(namespace))
      : (names.length > 0 ? names : [owner.metadata.namespace]).includes(namespace);
    return isInNamespace && selects(term, "labelSelector", other);
  };
  const wanted = termsOf(pod, "podAffinity");
  const isPartner = (other: KubernetesObject) => wanted.every((term) => matches(term, pod, other));
  const partners = wanted.length > 0 ? placed.filter((one) => isPartner(one.pod)) : [];
  // Otherwise the first of a group of pods with affinity to each other could never be scheduled.
  const isFirst = partners.length === 0 && isPartner(pod);
  const avoided = termsOf(pod, "podAntiAffinity").flatMap((term) =>
    placed.filter((one) => matches(term, pod, one.pod)).map(({ node }) => ({ term, node })),
  );
  const avoiding = placed.flatMap(({ pod: other, node }) =>
    termsOf(other, "podAntiAffinity")
      .filter((term) => matches(term, other, pod))
      .map((term) => ({ term, node })),
  );
  return (candidate) => {
    const isNear = ({ term, node }: { term: JsonObject; node: KubernetesObject }) =>
      domainOf(term, candidate) !== undefined && domainOf(term, candidate) === domainOf(term, node);
    const holds = (term: JsonObject) =>
      isFirst ? domainOf(term, candidate) !== undefined : partners.some(({ node }) => isNear({ term, node }));
    if (!wanted.every(holds)) return "node(s) didn't match pod affinity rules";
    if (avoided.some(isNear)) return "node(s) didn't match pod anti-affinity rules";
    return avoiding.some(isNear) ? "node(s) didn't satisfy existing pods anti-affinity rules" : undefined;
  };
}
