/**
 * Old API versions in which a kube-apiserver may have left objects in etcd: an upgrade does not rewrite
 * them. Listed are those that `convert` does not handle. Before adding one, compare its generated.proto in
 * k8s.io/api with that of v1, and read its conversion.go and defaults.go in k8s.io/kubernetes.
 */
import { lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type { TypeName } from "@quorate/schema";
import {
  upgradeDisruptionBudget,
  upgradeEndpointSlice,
  upgradeIngress,
  upgradePriorityLevel,
  upgradePriorityLevelV1beta3,
  upgradeWebhooks,
} from "./upgrades.ts";

/** How an old version of a kind differs from v1. Fields that v1 does not have are dropped. */
export interface OldVersion {
  /** The structs with other protobuf fields, in the format of `parseType`, by their name in v1. */
  readonly structs?: Readonly<Record<TypeName, string>>;
  /** Changes a decoded object, which is not normalised, to v1 in place. */
  readonly upgrade?: (object: JsonObject) => void;
}

const SAME: OldVersion = {};

const INGRESS: OldVersion = {
  structs: {
    "io.k8s.api.networking.v1.IngressBackend": `IngressBackend
serviceName string o 1
servicePort intOrString&io.k8s.apimachinery.pkg.util.intstr.IntOrString o 2
resource &io.k8s.api.core.v1.TypedLocalObjectReference op 3`,
  },
  upgrade: upgradeIngress,
};

const ENDPOINT_SLICE: OldVersion = {
  structs: {
    "io.k8s.api.discovery.v1.Endpoint": `Endpoint
addresses []string r 1
conditions &io.k8s.api.discovery.v1.EndpointConditions o 2
hostname string op 3
targetRef &io.k8s.api.core.v1.ObjectReference op 4
topology {}string o 5
nodeName string op 6
hints &io.k8s.api.discovery.v1.EndpointHints op 7`,
  },
  upgrade: upgradeEndpointSlice,
};

const FLOW_CONTROL = { FlowSchema: SAME, PriorityLevelConfiguration: { upgrade: upgradePriorityLevel } };

/** By apiVersion, then kind. */
export const OLD_VERSIONS: Readonly<Record<string, Readonly<Record<string, OldVersion>>>> = lookupTable({
  "admissionregistration.k8s.io/v1beta1": {
    MutatingWebhookConfiguration: { upgrade: upgradeWebhooks },
    ValidatingWebhookConfiguration: { upgrade: upgradeWebhooks },
  },
  "apiregistration.k8s.io/v1beta1": { APIService: SAME },
  "batch/v1beta1": { CronJob: SAME },
  // v1 has no `pkixPublicKey` and `proofOfPossession`.
  "certificates.k8s.io/v1beta1": { PodCertificateRequest: SAME },
  "certificates.k8s.io/v1alpha1": { ClusterTrustBundle: SAME },
  "discovery.k8s.io/v1beta1": { EndpointSlice: ENDPOINT_SLICE },
  "extensions/v1beta1": { Ingress: INGRESS },
  "flowcontrol.apiserver.k8s.io/v1beta1": FLOW_CONTROL,
  "flowcontrol.apiserver.k8s.io/v1beta2": FLOW_CONTROL,
  "flowcontrol.apiserver.k8s.io/v1beta3": {
    FlowSchema: SAME,
    PriorityLevelConfiguration: { upgrade: upgradePriorityLevelV1beta3 },
  },
  "networking.k8s.io/v1beta1": { Ingress: INGRESS, IngressClass: SAME, IPAddress: SAME, ServiceCIDR: SAME },
  "node.k8s.io/v1beta1": { RuntimeClass: SAME },
  "policy/v1beta1": { PodDisruptionBudget: { upgrade: upgradeDisruptionBudget } },
  "rbac.authorization.k8s.io/v1beta1": {
    ClusterRole: SAME,
    ClusterRoleBinding: SAME,
    Role: SAME,
    RoleBinding: SAME,
  },
  "storage.k8s.io/v1alpha1": {
    CSIStorageCapacity: SAME,
    VolumeAttachment: SAME,
    VolumeAttributesClass: SAME,
  },
  "storage.k8s.io/v1beta1": {
    CSIDriver: SAME,
    CSINode: SAME,
    CSIStorageCapacity: SAME,
    StorageClass: SAME,
    VolumeAttachment: SAME,
    VolumeAttributesClass: SAME,
  },
});
