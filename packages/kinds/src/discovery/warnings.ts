/** Warnings of EndpointSlices. */
import { ipWarnings, type KubernetesObject, objectsIn, stringIn, stringsIn } from "@quorate/object";
import { listWarnings } from "../generic/warnings.ts";

const SLICE_MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
const SLICE_CONTROLLERS = ["endpointslice-controller.k8s.io", "endpointslicemirroring-controller.k8s.io"];

/** What the controllers write is canonical already. */
export function endpointSliceWarnings(object: KubernetesObject): string[] {
  const isFqdn = stringIn(object, "addressType") === "FQDN";
  const found = isFqdn ? ["spec.addressType: FQDN endpoints are deprecated"] : [];
  if (SLICE_CONTROLLERS.includes(object.metadata.labels?.[SLICE_MANAGED_BY] ?? "")) return found;
  objectsIn(object, "endpoints").forEach((endpoint, index) => {
    found.push(
      ...listWarnings(stringsIn(endpoint, "addresses"), `endpoints[${index}].addresses`, ipWarnings),
    );
  });
  return found;
}
