/** PodGroupProtection: a new PodGroup gets the finalizer that keeps it while pods refer to it. */

import type { FeatureGates } from "@quorate/base/feature-gates";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { isObjectOf } from "../../target.ts";

/** Adds the finalizer, which kube-controller-manager removes. */
export class PodGroupProtection implements AdmissionPlugin {
  readonly name = "PodGroupProtection";
  readonly #resources = ["podgroups"];

  constructor(gates: FeatureGates) {
    if (gates.hasChange("CompositePodGroupBeta")) this.#resources.push("compositepodgroups");
  }

  concerns(target: AdmissionTarget): boolean {
    if (target.operation !== "CREATE") return false;
    return this.#resources.some((resource) => isObjectOf(target, "scheduling.k8s.io", resource));
  }

  mutate({ object, resource }: AdmissionRequest): void {
    const finalizer = `scheduling.k8s.io/${resource.resource.slice(0, -1)}-protection`;
    const { metadata } = object!;
    if (!metadata.finalizers?.includes(finalizer))
      metadata.finalizers = [...(metadata.finalizers ?? []), finalizer];
  }
}
