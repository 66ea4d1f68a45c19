/** Warnings of Ingresses and NetworkPolicies. */
import {
  cidrWarnings,
  hasField,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { listWarnings, type Warnings } from "../generic/warnings.ts";

/** Ingress rules first, then egress rules. */
export function networkPolicyWarnings({ spec }: KubernetesObject): string[] {
  return [...blockWarnings(spec, "ingress", "from"), ...blockWarnings(spec, "egress", "to")];
}

function blockWarnings(spec: JsonObject | undefined, rules: string, peers: string): string[] {
  return objectsIn(spec, rules).flatMap((rule, index) =>
    objectsIn(rule, peers).flatMap((peer, position) => {
      const block = objectIn(peer, "ipBlock");
      const field = `spec.${rules}[${index}].${peers}[${position}].ipBlock`;
      return [
        ...cidrWarnings(`${field}.cidr`, stringIn(block, "cidr")),
        ...listWarnings(stringsIn(block, "except"), `${field}.except`, cidrWarnings),
      ];
    }),
  );
}

const INGRESS_CLASS = "kubernetes.io/ingress.class";

/** Warns of the deprecated ingress class annotation. */
export const ingressWarnings: Warnings = ({ metadata, spec }) =>
  metadata.annotations &&
  Object.hasOwn(metadata.annotations, INGRESS_CLASS) &&
  !hasField(spec, "ingressClassName")
    ? [`annotation "${INGRESS_CLASS}" is deprecated, please use 'spec.ingressClassName' instead`]
    : [];
