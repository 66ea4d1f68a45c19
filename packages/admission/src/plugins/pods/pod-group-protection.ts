/** PodGroupProtection: a new PodGroup gets the finalizer that keeps it while pods refer to it. */
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { isObjectOf } from "../../target.ts";

const FINALIZER = "scheduling.k8s.io/podgroup-protection";

/** Adds the finalizer, which kube-controller-manager removes. */
export class PodGroupProtection implements AdmissionPlugin {
  readonly name = "PodGroupProtection";

  concerns(target: AdmissionTarget): boolean {
    return target.operation === "CREATE" && isObjectOf(target, "scheduling.k8s.io", "podgroups");
  }

  mutate({ object }: AdmissionRequest): void {
    const { metadata } = object!;
    if (!metadata.finalizers?.includes(FINALIZER))
      metadata.finalizers = [...(metadata.finalizers ?? []), FINALIZER];
  }
}
