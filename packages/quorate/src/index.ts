/** The testing API and what it is built on: all that the package exports. */
export type { CertificateFiles } from "@quorate/cluster-pki/certificate-request";
export { LocalCluster, type LocalClusterOptions } from "@quorate/local-cluster/local-cluster";
export {
  type ReplicaMembership,
  type ReplicaSettings,
  type ReplicaWorkerData,
  type ReplicaWorkerMessage,
  type RunningReplica,
  type StartReplicaOptions,
  startReplica,
} from "@quorate/store-server/start-replica";
export {
  type ClientIdentity,
  type ControlPlane,
  type ControlPlaneOptions,
  type PlaneUser,
  startControlPlane,
} from "@quorate/testing/control-plane";
export type { FaultKind, FaultOrder } from "@quorate/testing/fault-order";
export type { GivenFault, TracedFault } from "@quorate/testing/fault-trace";
export type { Faults } from "@quorate/testing/faults";
export type { Chart, Manifest } from "@quorate/testing/manifests";
export type { ObjectInput, Stored, StoredMetadata, StoredObject } from "@quorate/testing/object-types";
export type { FaultOptions, Webhooks } from "@quorate/testing/plane";
export {
  ApiError,
  type ListQuery,
  type ObjectReference,
  type PlainObject,
  PlaneClient,
} from "@quorate/testing/plane-client";
export type { TestUser } from "@quorate/testing/test-users";
export type { TestWebhook, WebhookRequest } from "@quorate/testing/test-webhook";
export type { ObjectEvent } from "@quorate/testing/watch-events";
