/** Defaults of PriorityClasses. */
import { type Defaulters, fillNil } from "@quorate/schema";

/** Defaulters by OpenAPI model name. */
export const schedulingDefaults: Defaulters = {
  "io.k8s.api.scheduling.v1.PriorityClass": (object) =>
    fillNil(object, "preemptionPolicy", "PreemptLowerPriority"),
};
