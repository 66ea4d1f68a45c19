/** Warnings of EndpointSlices. */
import { ipWarnings } from "@quorate/object";
import type { EndpointSlice } from "@quorate/schema/api/discovery/v1";
import { listWarnings, type Warnings } from "../generic/warnings.ts";

const MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
const CONTROLLERS = ["endpointslice-controller.k8s.io", "endpointslicemirroring-controller.k8s.io"];

/** Warns of a new FQDN slice, and of ambiguous IPs: what the controllers write is canonical already. */
export const endpointSliceWarnings: Warnings<EndpointSlice> = (
  { metadata, addressType, endpoints },
  current,
) => {
  const found = addressType === "FQDN" && !current ? ["spec.addressType: FQDN endpoints are deprecated"] : [];
  if (CONTROLLERS.includes(metadata.labels?.[MANAGED_BY] ?? "")) return found;
  endpoints?.forEach(({ addresses }, index) => {
    found.push(...listWarnings(addresses ?? [], `endpoints[${index}].addresses`, ipWarnings));
  });
  return found;
};
