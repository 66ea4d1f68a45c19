/**
 * Old API versions in which a kube-apiserver may have left objects in etcd: an upgrade does not rewrite
 * them. Listed are those that `convert` does not handle. Before adding one, compare its generated.proto in
 * k8s.io/api with that of v1, and read its conversion.go and defaults.go in k8s.io/kubernetes.
 */
import { lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type { TypeName } from "@quorate/schema";
import {
  upgradeBinding,
  upgradeDaemonSet,
  upgradeDaemonSetV1beta2,
  upgradeDeployment,
  upgradeDisruptionBudget,
  upgradeEndpointSlice,
  upgradeExtensionsDeployment,
  upgradeIngress,
  upgradePriorityLevel,
  upgradePriorityLevelV1beta3,
  upgradeReplicaSet,
  upgradeRuntimeClass,
  upgradeStatefulSet,
  upgradeWebhooks,
} from "./upgrades.ts";

/** How an old version of a kind differs from v1. Fields that v1 does not have are dropped. */
export interface OldVersion {
  /** The structs with other protobuf fields, in the format of `parseType`, by their v1 name if any. */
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

const DEPLOYMENT_STRUCTS = {
  "io.k8s.api.apps.v1.DeploymentSpec": `DeploymentSpec
replicas int32 op 1
selector &io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector op 2
template &io.k8s.api.core.v1.PodTemplateSpec r 3
strategy &io.k8s.api.apps.v1.DeploymentStrategy o 4
minReadySeconds int32 o 5
revisionHistoryLimit int32 op 6
paused bool o 7
rollbackTo &RollbackConfig op 8
progressDeadlineSeconds int32 op 9`,
  RollbackConfig: `RollbackConfig
revision int64 o 1`,
};

const DAEMON_SET: OldVersion = {
  structs: {
    "io.k8s.api.apps.v1.DaemonSetSpec": `DaemonSetSpec
selector &io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector op 1
template &io.k8s.api.core.v1.PodTemplateSpec r 2
updateStrategy &io.k8s.api.apps.v1.DaemonSetUpdateStrategy o 3
minReadySeconds int32 o 4
templateGeneration int64 o 5
revisionHistoryLimit int32 op 6`,
  },
  upgrade: upgradeDaemonSet,
};

const ALPHA_ROLE: OldVersion = {
  structs: {
    "io.k8s.api.rbac.v1.PolicyRule": `PolicyRule
verbs []string r 1
apiGroups []string o 3
resources []string o 4
resourceNames []string o 5
nonResourceURLs []string o 6`,
  },
};

const ALPHA_BINDING: OldVersion = {
  structs: {
    "io.k8s.api.rbac.v1.Subject": `Subject
kind string r 1
apiVersion string o 2
name string r 3
namespace string o 4`,
  },
  upgrade: upgradeBinding,
};

const ALPHA_RUNTIME_CLASS: OldVersion = {
  structs: {
    "io.k8s.api.node.v1.RuntimeClass": `RuntimeClass
metadata &io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta o 1
spec &RuntimeClassSpec r 2`,
    RuntimeClassSpec: `RuntimeClassSpec
runtimeHandler string r 1
overhead &io.k8s.api.node.v1.Overhead op 2
scheduling &io.k8s.api.node.v1.Scheduling op 3`,
  },
  upgrade: upgradeRuntimeClass,
};

const FLOW_CONTROL = { FlowSchema: SAME, PriorityLevelConfiguration: { upgrade: upgradePriorityLevel } };

/** By apiVersion, then kind. */
export const OLD_VERSIONS: Readonly<Record<string, Readonly<Record<string, OldVersion>>>> = lookupTable({
  "admissionregistration.k8s.io/v1beta1": {
    MutatingWebhookConfiguration: { upgrade: upgradeWebhooks },
    ValidatingWebhookConfiguration: { upgrade: upgradeWebhooks },
  },
  "apiregistration.k8s.io/v1beta1": { APIService: SAME },
  "apps/v1beta1": {
    ControllerRevision: SAME,
    Deployment: { structs: DEPLOYMENT_STRUCTS, upgrade: upgradeDeployment },
    StatefulSet: { upgrade: upgradeStatefulSet },
  },
  "apps/v1beta2": {
    ControllerRevision: SAME,
    DaemonSet: { upgrade: upgradeDaemonSetV1beta2 },
    Deployment: SAME,
    ReplicaSet: SAME,
    StatefulSet: SAME,
  },
  "batch/v1beta1": { CronJob: SAME },
  // v1 has no `pkixPublicKey` and `proofOfPossession`.
  "certificates.k8s.io/v1beta1": { PodCertificateRequest: SAME },
  "certificates.k8s.io/v1alpha1": { ClusterTrustBundle: SAME },
  "discovery.k8s.io/v1beta1": { EndpointSlice: ENDPOINT_SLICE },
  "extensions/v1beta1": {
    DaemonSet: DAEMON_SET,
    Deployment: { structs: DEPLOYMENT_STRUCTS, upgrade: upgradeExtensionsDeployment },
    Ingress: INGRESS,
    NetworkPolicy: SAME,
    ReplicaSet: { upgrade: upgradeReplicaSet },
  },
  "flowcontrol.apiserver.k8s.io/v1beta1": FLOW_CONTROL,
  "flowcontrol.apiserver.k8s.io/v1beta2": FLOW_CONTROL,
  "flowcontrol.apiserver.k8s.io/v1beta3": {
    FlowSchema: SAME,
    PriorityLevelConfiguration: { upgrade: upgradePriorityLevelV1beta3 },
  },
  "networking.k8s.io/v1beta1": { Ingress: INGRESS, IngressClass: SAME, IPAddress: SAME, ServiceCIDR: SAME },
  "node.k8s.io/v1alpha1": { RuntimeClass: ALPHA_RUNTIME_CLASS },
  "node.k8s.io/v1beta1": { RuntimeClass: SAME },
  "policy/v1beta1": { PodDisruptionBudget: { upgrade: upgradeDisruptionBudget } },
  "rbac.authorization.k8s.io/v1alpha1": {
    ClusterRole: ALPHA_ROLE,
    ClusterRoleBinding: ALPHA_BINDING,
    Role: ALPHA_ROLE,
    RoleBinding: ALPHA_BINDING,
  },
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
