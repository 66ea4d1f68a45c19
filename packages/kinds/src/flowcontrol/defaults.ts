/** Defaults of FlowSchemas and PriorityLevelConfigurations (APF). */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, fillNil, fillZero } from "@quorate/schema";

function exemptPriorityLevel(level: JsonObject): void {
  fillNil(level, "nominalConcurrencyShares", 0);
  fillNil(level, "lendablePercent", 0);
}

function limitedPriorityLevel(level: JsonObject): void {
  fillNil(level, "nominalConcurrencyShares", 30);
  fillNil(level, "lendablePercent", 0);
}

function queuing(configuration: JsonObject): void {
  fillZero(configuration, "handSize", 8);
  fillZero(configuration, "queues", 64);
  fillZero(configuration, "queueLengthLimit", 50);
}

/** Defaulters by OpenAPI model name. */
export const flowcontrolDefaults: Defaulters = {
  "io.k8s.api.flowcontrol.v1.FlowSchemaSpec": (object) => fillZero(object, "matchingPrecedence", 1000),
  "io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration": exemptPriorityLevel,
  "io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration": limitedPriorityLevel,
  "io.k8s.api.flowcontrol.v1.QueuingConfiguration": queuing,
};
