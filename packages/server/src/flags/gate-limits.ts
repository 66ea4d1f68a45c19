/**
 * The gates that kube-apiserver consults and Quorate does not fully honour. Every other gate of
 * `API_SERVER_GATES` is honoured: the tidy test fails if no code asks for it, and if docs/feature-gates.md
 * does not list the ones here.
 */
import type { API_SERVER_GATES } from "../generated/api-server-gates.ts";

/** Why setting a gate does not have the effect that it has in kube-apiserver. */
export type GateLimit =
  /** `internal`: it changes nothing that a client sees. `fixed`: it keeps its default. */
  | { readonly kind: "internal" | "fixed"; readonly why: string }
  /** The gate acts, but with the value `when` something is missing. */
  | { readonly kind: "partial"; readonly when: boolean; readonly why: string };

const internal = (what: string): GateLimit => ({
  kind: "internal",
  why: `it tunes kube-apiserver's ${what}`,
});
const fixed = (why: string): GateLimit => ({ kind: "fixed", why });
const partial = (when: boolean, why: string): GateLimit => ({ kind: "partial", when, why });

const NO_RULES = fixed("the fields of this alpha feature have no validation, and are dropped or rejected");
const NO_ML_DSA = partial(true, "ML-DSA keys are rejected");

/** Sorted by name. */
export const GATE_LIMITS: Readonly<Partial<Record<(typeof API_SERVER_GATES)[number], GateLimit>>> = {
  APIServerWebhookAuthenticationToken: fixed("tokens cannot be bound to webhook configurations"),
  APIServingWithRoutine: internal("goroutines"),
  AggregatedDiscoveryRemoveBetaType: fixed("aggregated discovery is served only as v2"),
  AllocatorPoolBufferCap: internal("buffer pool"),
  AllowParsingUserUIDFromCertAuth: fixed("the UID of a client certificate is always read"),
  CRDObservedGenerationTracking: {
    kind: "internal",
    why: "no controller of kube-apiserver sets these fields",
  },
  CSIControllerGetNodeInfo: NO_RULES,
  CertificateSigningRequestMLDSA: NO_ML_DSA,
  CgroupNamespacesSupport: NO_RULES,
  CgroupOptions: NO_RULES,
  ConcurrentWatchObjectDecode: internal("etcd client"),
  ConditionalAuthorization: fixed("no authorizer returns conditions"),
  ConsistentGetFromCache: internal("watch cache"),
  ConsistentListFromCacheSkipTimeoutFallback: internal("watch cache"),
  CoordinatedLeaderElection: partial(true, "no controller elects a leader among LeaseCandidates"),
  DRAExtendedResourceCapacity: NO_RULES,
  DRASharedConsumableCapacity: NO_RULES,
  DeclarativeValidation: internal("comparison of declarative and hand-written validation"),
  DeclarativeValidationTakeover: internal("comparison of declarative and hand-written validation"),
  DetectCacheInconsistency: internal("watch cache"),
  DisableAllocatorDualWrite: internal("bitmap of Service IPs"),
  DynamicContainers: fixed("pods/dynamic is not served"),
  DynamicNodeLocalEphemeralVolumes: fixed("pods/dynamic is not served"),
  EtcdRangeStream: internal("etcd client"),
  ExternalServiceAccountTokenSigner: fixed("an external signer can always be configured"),
  GitRepoVolumeDriver: fixed("the warning always says that gitRepo volumes are disabled"),
  KMSv1: fixed("only KMS v2 is supported"),
  KubeAPIServerWorkloadsTrust: fixed("pods always get the CA bundle from the ConfigMap kube-root-ca.crt"),
  ListFromCacheSnapshot: internal("watch cache"),
  ManagedFieldsOptOut: fixed("responses always have managedFields"),
  NetworkIsolatedPods: NO_RULES,
  OpenAPIV2LazyBuild: internal("start"),
  PerPodPIDLimit: NO_RULES,
  PodCertificateMLDSA: NO_ML_DSA,
  PodFailurePolicyName: NO_RULES,
  RemoteRequestHeaderUID: fixed("the UID is always passed in the X-Remote-Uid header"),
  RequestCostAggregation: fixed("responses report no load"),
  SecurityProfileOCI: NO_RULES,
  SeparateCacheWatchRPC: internal("etcd client"),
  ServiceAccountTokenMLDSA: NO_ML_DSA,
  SizeBasedListCostEstimate: fixed("the cost of a list is always estimated by its size"),
  StorageNamespaceIndex: internal("watch cache"),
  StorageVersionAPI: partial(true, "members do not publish StorageVersion objects"),
  StructuredAuthenticationConfigurationEgressSelector: fixed("egressSelectorType is always accepted"),
  StructuredAuthenticationConfigurationJWKSMetrics: fixed("the JWKS metrics are always served"),
  UnauthenticatedHTTP2DOSMitigation: fixed("the HTTP/2 server's own limits always apply"),
  UnknownVersionInteroperabilityProxy: partial(
    true,
    "requests are not proxied to members of another release",
  ),
  UserNamespacesPodSecurityStandards: fixed(
    "the Pod Security Standards of 1.34 make no exception for user namespaces",
  ),
  WatchCacheInitializationPostStartHook: internal("watch cache"),
  WatchCacheStallResume: internal("watch cache"),
  WatchFromStorageWithoutPrevKV: internal("etcd client"),
  WebhookRoundTripLoadBalancing: internal("webhook connection pool"),
  WorkloadAwarePreemption: fixed("pod groups of v1alpha2 have no priority and no disruption mode"),
  WorkloadControlledSwap: NO_RULES,
  WorkloadWithDeployment: partial(
    true,
    "a Deployment's spec.scheduling is not checked against its replicas and strategy",
  ),
};
