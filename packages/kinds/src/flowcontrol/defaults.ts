/** Defaults of FlowSchemas and PriorityLevelConfigurations (APF). */
import { type Defaulters, fillNil, fillZero } from "@quorate/schema";

/** Defaulters by OpenAPI model name. */
export const flowcontrolDefaults: Defaulters = {
  "io.k8s.api.flowcontrol.v1.FlowSchemaSpec": (spec) => fillZero(spec, "matchingPrecedence", 1000),
  "io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration": (level) => {
    fillNil(level, "nominalConcurrencyShares", 0);
    fillNil(level, "lendablePercent", 0);
  },
  "io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration": (level) => {
    fillNil(level, "nominalConcurrencyShares", 30);
    fillNil(level, "lendablePercent", 0);
  },
  "io.k8s.api.flowcontrol.v1.QueuingConfiguration": (queuing) => {
    fillZero(queuing, "handSize", 8);
    fillZero(queuing, "queues", 64);
    fillZero(queuing, "queueLengthLimit", 50);
  },
};
