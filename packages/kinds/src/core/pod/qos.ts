/** The quality-of-service (QoS) class of a pod, computed once when it is created. */
import { Quantity } from "@quorate/object";
import type { StrategyContext } from "@quorate/schema";
import type { PodSpec, ResourceRequirements } from "@quorate/schema/api/core/v1";
import { isHugePages, isPodLevel } from "./resource-lists.ts";

type QosClass = "Guaranteed" | "Burstable" | "BestEffort";

/** Pod-level resources decide where they are set, else all containers together. */
export function qosClassOf(spec: PodSpec, gates: StrategyContext["gates"]): QosClass {
  const { resources } = spec;
  if (resources && gates.isEnabled("PodLevelResources")) {
    const counts = (name: string) =>
      isPodLevel(name) && !(isHugePages(name) && gates.hasChange("QosIgnoresHugePages"));
    const isSet = Object.keys({ ...resources.requests, ...resources.limits }).some(counts);
    if (isSet || !gates.isEnabled("PodLevelResourcesFixKubeletQOSClass")) return classOf(resources);
  }
  let qos: QosClass | undefined;
  for (const containers of [spec.initContainers, spec.containers]) {
    for (const container of containers ?? []) {
      const next = classOf(container.resources);
      if (next === "Burstable" || (qos !== undefined && qos !== next)) return "Burstable";
      qos = next;
    }
  }
  return qos ?? "BestEffort";
}

function classOf({ requests, limits }: ResourceRequirements): QosClass {
  const cpu = classOfResource(requests?.cpu, limits?.cpu);
  return cpu !== "Burstable" && cpu === classOfResource(requests?.memory, limits?.memory) ? cpu : "Burstable";
}

/** Equal and not zero is Guaranteed, both zero BestEffort. Decoding has made the amounts canonical. */
function classOfResource(request = "0", limit = "0"): QosClass {
  if (request !== limit && Quantity.parse(request).compare(Quantity.parse(limit)) !== 0) return "Burstable";
  return request === "0" ? "BestEffort" : "Guaranteed";
}
