/** Create and update strategies of APIServices. */

import { hasField } from "@quorate/object";
import { type KindRules, pathSegmentName } from "@quorate/schema";

export const apiServiceStrategy: KindRules = {
  checkName: pathSegmentName,
  statusResetsMetadata: true,
  prepareCreate(service, context) {
    if (hasField(service.spec, "service")) return;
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
