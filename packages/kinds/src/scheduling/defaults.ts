/** Defaults of PriorityClasses and pod groups. */
import { type Defaulter, type Defaulters, fillNil } from "@quorate/schema";

const podGroup: Defaulter<{ spec: { preemptionPolicy?: string } }> = ({ spec }, { gates }) => {
  if (gates.hasChange("PreemptionPolicyNotDefaulted")) return;
  if (gates.isEnabled("PodGroupPreemptionPolicy")) fillNil(spec, "preemptionPolicy", "PreemptLowerPriority");
};

/** Defaulters by OpenAPI model name. */
export const schedulingDefaults: Defaulters = {
  "io.k8s.api.scheduling.v1.PriorityClass": (object) =>
    fillNil(object, "preemptionPolicy", "PreemptLowerPriority"),
  "io.k8s.api.scheduling.v1beta1.PodGroup": podGroup,
  "io.k8s.api.scheduling.v1alpha3.PodGroup": podGroup,
  "io.k8s.api.scheduling.v1alpha3.CompositePodGroup": podGroup,
};
