/**
 * The fields that managedFields never lists: those that the server sets, and those that a write can't change
 * because they belong to another subresource (kube-apiserver's reset fields).
 */

import { lookupTable } from "@quorate/base";
import { DEFAULT_FEATURE_GATES, type FeatureGates } from "@quorate/base/feature-gates";
import type { IgnoredFields } from "@quorate/object";
import type { ResourceTable } from "../kind.ts";

const SYSTEM_METADATA = [
  "name",
  "namespace",
  "creationTimestamp",
  "selfLink",
  "uid",
  "clusterName",
  "generation",
  "managedFields",
  "resourceVersion",
];

type Fields = Map<string, Fields | true>;

/** Kinds whose status writes change nothing of the metadata. */
const METADATA_KEPT_BY_STATUS: ReadonlySet<string> = new Set([
  "admissionregistration.k8s.io/ValidatingAdmissionPolicy",
  "apiregistration.k8s.io/APIService",
  "certificates.k8s.io/PodCertificateRequest",
  "flowcontrol.apiserver.k8s.io/FlowSchema",
  "flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration",
  "internal.apiserver.k8s.io/StorageVersion",
  "networking.k8s.io/ServiceCIDR",
  "resource.k8s.io/DeviceTaintRule",
  "resource.k8s.io/ResourceClaim",
  "resource.k8s.io/ResourcePoolStatusRequest",
  "scheduling.k8s.io/CompositePodGroup",
  "scheduling.k8s.io/PodGroup",
  "storage.k8s.io/CSINode",
  "storage.k8s.io/VolumeAttachment",
  "storagemigration.k8s.io/StorageVersionMigration",
]);

/** By group, kind and subresource: exceptions to the general rule. */
const SPECIAL: Readonly<Record<string, readonly string[]>> = lookupTable({
  "/Namespace finalize": ["status"],
  "/Pod status": ["spec", "metadata.deletionTimestamp", "metadata.ownerReferences"],
  // Compat: these track all that the client sent, also what the strategy then resets.
  "/Pod ephemeralcontainers": [],
  "/Pod resize": [],
  "apps/Deployment status": ["spec", "metadata.labels"],
  "certificates.k8s.io/CertificateSigningRequest ": ["spec", "status"],
  "certificates.k8s.io/CertificateSigningRequest status": ["spec", "status.conditions"],
  "certificates.k8s.io/CertificateSigningRequest approval": ["spec", "status.certificate"],
});

/** What the server sets itself, in objects of every kind. */
export function systemFields(): IgnoredFields {
  return newFields();
}

function newFields(): Fields {
  const metadata: Fields = new Map(SYSTEM_METADATA.map((name) => [name, true]));
  return new Map<string, Fields | true>([
    ["apiVersion", true],
    ["kind", true],
    ["metadata", metadata],
  ]);
}

/** The fields that are not tracked for a write of the object (`""`) or of a subresource. */
export function ignoredFields(
  resource: ResourceTable,
  subresource: string,
  gates = DEFAULT_FEATURE_GATES,
): IgnoredFields {
  const fields = newFields();
  for (const path of resetPaths(resource, subresource, gates)) ignore(fields, path.split("."));
  return fields;
}

function resetPaths(resource: ResourceTable, subresource: string, gates: FeatureGates): readonly string[] {
  const kind = `${resource.group}/${resource.kind}`;
  const special = SPECIAL[`${kind} ${subresource}`];
  if (special !== undefined) return special;
  if (kind === "networking.k8s.io/ServiceCIDR") {
    const isReset =
      subresource === "status"
        ? gates.hasChange("ServiceCIDRStatusResets")
        : gates.isEnabled("ServiceCIDRStatusFieldWiping");
    if (!isReset) return [];
  }
  if (subresource !== "status") return resource.hasStatus ? ["status"] : [];
  if (kind === "resource.k8s.io/ResourceClaim" && !gates.hasChange("ClaimStatusIgnoresMetadata"))
    return ["spec"];
  const isKept = resource.customKind
    ? gates.hasChange("CustomStatusIgnoresMetadata")
    : METADATA_KEPT_BY_STATUS.has(kind);
  return isKept ? ["spec", "metadata"] : ["spec"];
}

function ignore(fields: Fields, [name, ...below]: readonly string[]): void {
  const known = fields.get(name!);
  if (below.length === 0) fields.set(name!, true);
  else if (known !== true) {
    const inner: Fields = known ?? new Map();
    fields.set(name!, inner);
    ignore(inner, below);
  }
}
