/** Warnings of Ingresses and NetworkPolicies. */
import { cidrWarnings } from "@quorate/object";
import type { Ingress, NetworkPolicy } from "@quorate/schema/api/networking/v1";
import { listWarnings, type Warnings } from "../generic/warnings.ts";
import { CLASS_ANNOTATION } from "./validation/ingress.ts";
import { rulesOf } from "./validation/network-policy.ts";

/** Warns of ambiguous CIDRs. */
export function networkPolicyWarnings({ spec }: NetworkPolicy): string[] {
  return rulesOf(spec).flatMap(({ peersField, peers }) =>
    peers.flatMap(({ ipBlock }, index) => {
      const field = `${peersField}[${index}].ipBlock`;
      return [
        ...cidrWarnings(`${field}.cidr`, ipBlock?.cidr ?? ""),
        ...listWarnings(ipBlock?.except ?? [], `${field}.except`, cidrWarnings),
      ];
    }),
  );
}

/** Warns when a new Ingress names its class by the deprecated annotation alone. */
export const ingressWarnings: Warnings<Ingress> = ({ metadata, spec }, current) =>
  !current && metadata.annotations?.[CLASS_ANNOTATION] !== undefined && spec.ingressClassName === undefined
    ? [`annotation "${CLASS_ANNOTATION}" is deprecated, please use 'spec.ingressClassName' instead`]
    : [];
