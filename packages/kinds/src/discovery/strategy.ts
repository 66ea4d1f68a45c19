/** Create and update strategies of EndpointSlices. */

import { jsonEqual } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

/** Changes of the labels and of everything outside the metadata increment the generation. */
export const endpointSliceStrategy: KindRules = {
  generationOf: ["addressType", "endpoints", "ports"],
  prepareUpdate(next, current) {
    if (!jsonEqual(next.metadata.labels ?? {}, current.metadata.labels ?? {})) {
      next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    }
  },
};
