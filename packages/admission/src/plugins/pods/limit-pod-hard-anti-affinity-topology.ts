/**
 * LimitPodHardAntiAffinityTopology: pods may keep others away from their node, not from whole zones, which
 * would let one of them take a zone for itself.
 */
import { objectIn, objectsIn, stringIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";

const HOST = "kubernetes.io/hostname";

/** Checks the required terms of the anti-affinity. */
export class LimitPodHardAntiAffinityTopology implements AdmissionPlugin {
  readonly name = "LimitPodHardAntiAffinityTopology";

  concerns(target: AdmissionTarget): boolean {
    return (target.operation === "CREATE" || target.operation === "UPDATE") && isObjectOf(target, "", "pods");
  }

  validate(request: AdmissionRequest): void {
    const rules = objectIn(objectIn(request.object!.spec, "affinity"), "podAntiAffinity");
    for (const term of objectsIn(rules, "requiredDuringSchedulingIgnoredDuringExecution")) {
      const key = stringIn(term, "topologyKey");
      if (key === HOST) continue;
      const where = "affinity.PodAntiAffinity.RequiredDuringScheduling";
      throw deny(request, `${where} has TopologyKey ${key} but only key ${HOST} is allowed`);
    }
  }
}
