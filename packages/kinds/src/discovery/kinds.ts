/** The kinds of the discovery.k8s.io API group. */

import type { EndpointSlice } from "@quorate/schema/api/discovery/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { endpointSliceCells, SLICE_PRINTED_FIELDS } from "./columns.ts";
import { discoveryDefaults } from "./defaults.ts";
import { endpointSliceStrategy } from "./strategy.ts";
import { validateEndpointSlice, validateEndpointSliceUpdate } from "./validation.ts";
import { endpointSliceWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const discoveryGroup: ApiGroup = {
  name: "discovery.k8s.io",
  kinds: {
    EndpointSlice: defineKind<EndpointSlice>({
      checksNameOnUpdate: true,
      ...endpointSliceStrategy,
      validate: validateEndpointSlice,
      validateUpdate: validateEndpointSliceUpdate,
      warnings: endpointSliceWarnings,
      columns: "Name/name AddressType Ports Endpoints Age",
      cells: endpointSliceCells,
      printedFields: SLICE_PRINTED_FIELDS,
    }),
  },
  defaults: discoveryDefaults,
};
