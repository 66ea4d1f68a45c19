/** Create and update strategies of APIServices. */

import type { KindRules } from "@quorate/schema";
import type { APIService } from "@quorate/schema/api/apiregistration/v1";

/** A local APIService starts as available. */
export const apiServiceStrategy: KindRules<APIService> = {
  statusResetsMetadata: true,
  prepareCreate(service, context) {
    if (service.spec.service) return;
    service.status = {
      conditions: [
        {
          type: "Available",
          status: "True",
          lastTransitionTime: context.now,
          reason: "Local",
          message: "Local APIServices are always available",
        },
      ],
    };
  },
};
