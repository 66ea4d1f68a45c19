/** The testing API and what it is built on: all that the package exports. */
export type { CertificateFiles } from "./certificates/certificate-request.ts";
export { LocalCluster, type LocalClusterOptions } from "./cluster/local-cluster.ts";
export * from "./control-plane.ts";
export * from "./replica/start-replica.ts";
export type { FaultKind, FaultOrder } from "./testing/fault-order.ts";
export type { GivenFault, TracedFault } from "./testing/fault-trace.ts";
export type { Faults } from "./testing/faults.ts";
export type { Chart, Manifest } from "./testing/manifests.ts";
export type { FaultOptions, Webhooks } from "./testing/plane.ts";
export {
  ApiError,
  type ListQuery,
  type ObjectReference,
  type PlainObject,
  PlaneClient,
} from "./testing/plane-client.ts";
export type { TestUser } from "./testing/test-users.ts";
export type { TestWebhook, WebhookRequest } from "./testing/test-webhook.ts";
export type { ObjectEvent } from "./testing/watch-events.ts";
