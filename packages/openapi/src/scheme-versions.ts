/**
 * The API versions that kube-apiserver registers, served or not, in releases without the change
 * `OpenAPIOwnVersionsOnly`. Their documents name DeleteOptions and WatchEvent in each of them.
 */
import type { FeatureGates } from "@quorate/base/feature-gates";

const [STABLE, BETA, ALPHA] = [["v1"], ["v1", "v1beta1"], ["v1", "v1alpha1", "v1beta1"]];

/** In the order of the documents, without the core group. */
export function schemeVersions(gates: FeatureGates): { group: string; version: string }[] {
  return Object.entries({
    "admission.k8s.io": BETA,
    "admissionregistration.k8s.io": ALPHA,
    "apiextensions.k8s.io": BETA,
    "apiregistration.k8s.io": BETA,
    apps: [...BETA, "v1beta2"],
    "authentication.k8s.io": ALPHA,
    "authorization.k8s.io": BETA,
    autoscaling: [...STABLE, "v2", "v2beta1", "v2beta2"],
    batch: BETA,
    "certificates.k8s.io": ALPHA,
    "coordination.k8s.io": [...STABLE, "v1alpha2", "v1beta1"],
    "discovery.k8s.io": BETA,
    "events.k8s.io": BETA,
    extensions: ["v1beta1"],
    "flowcontrol.apiserver.k8s.io": [...BETA, "v1beta2", "v1beta3"],
    "imagepolicy.k8s.io": ["v1alpha1"],
    "internal.apiserver.k8s.io": ["v1alpha1"],
    "networking.k8s.io": BETA,
    "node.k8s.io": ALPHA,
    policy: BETA,
    "rbac.authorization.k8s.io": ALPHA,
    "resource.k8s.io": [...STABLE, "v1alpha3", "v1beta1", "v1beta2"],
    "scheduling.k8s.io": ALPHA,
    "storage.k8s.io": ALPHA,
    "storagemigration.k8s.io": [gates.hasChange("StorageMigrationV1beta1") ? "v1beta1" : "v1alpha1"],
  }).flatMap(([group, versions]) => versions.map((version) => ({ group, version })));
}
