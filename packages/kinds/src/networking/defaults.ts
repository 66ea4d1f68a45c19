/** Defaults of NetworkPolicies and IngressClasses. */
import { type Defaulters, fillNil } from "@quorate/schema";
import type { NetworkPolicySpec } from "@quorate/schema/api/networking/v1";

function policyTypes(spec: NetworkPolicySpec): void {
  if (!spec.policyTypes?.length) spec.policyTypes = spec.egress?.length ? ["Ingress", "Egress"] : ["Ingress"];
}

/** Defaulters by OpenAPI model name. */
export const networkingDefaults: Defaulters = {
  "io.k8s.api.networking.v1.NetworkPolicySpec": policyTypes,
  "io.k8s.api.networking.v1.NetworkPolicyPort": (port) => fillNil(port, "protocol", "TCP"),
  "io.k8s.api.networking.v1.IngressClassParametersReference": (reference) =>
    fillNil(reference, "scope", "Cluster"),
};
