/** Create and update strategies of EndpointSlices. */
import { checkDns1123Subdomain, semanticEqual } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import type { EndpointSlice } from "@quorate/schema/api/discovery/v1";

const HOSTNAME = "kubernetes.io/hostname";

/** Changes of the labels and of everything outside the metadata increment the generation. */
export const endpointSliceStrategy: KindRules<EndpointSlice> = {
  generationOf: [],
  prepareCreate(slice) {
    dropTopology(slice, undefined);
    storeEmptyAsNull(slice);
  },
  prepareUpdate(next, current) {
    const keepsEndpoints = semanticEqual(next.endpoints, current.endpoints);
    const isSame =
      keepsEndpoints &&
      next.addressType === current.addressType &&
      semanticEqual(next.ports, current.ports) &&
      semanticEqual(next.metadata.labels, current.metadata.labels, "labels");
    if (!isSame) next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    if (!keepsEndpoints) dropTopology(next, current);
    storeEmptyAsNull(next);
  },
};

/** deprecatedTopology can't be written in v1. A node that the stored slice named there moves to nodeName. */
function dropTopology({ endpoints }: EndpointSlice, current: EndpointSlice | undefined): void {
  let known: ReadonlySet<string | undefined> | undefined;
  for (const endpoint of endpoints ?? []) {
    if (!endpoint.deprecatedTopology) continue;
    known ??= new Set(current?.endpoints?.map(({ deprecatedTopology }) => deprecatedTopology?.[HOSTNAME]));
    const node = endpoint.deprecatedTopology[HOSTNAME];
    if (node && known.has(node) && checkDns1123Subdomain(node).length === 0) endpoint.nodeName ??= node;
    delete endpoint.deprecatedTopology;
  }
}

/** Compat: empty lists come back as null. */
function storeEmptyAsNull(slice: EndpointSlice): void {
  if (slice.endpoints?.length === 0) slice.endpoints = null;
  if (slice.ports?.length === 0) slice.ports = null;
}
