/**
 * What kube-apiserver changed from one release to the next without a feature gate. Rules ask
 * `gates.hasChange(name)`. A server that emulates an earlier release keeps these changes, as kube-apiserver
 * does.
 */

/** The minor version of the first release that has each change. */
export const RELEASE_CHANGES = {
  /** An init container with restartPolicyRules needs a restartPolicy. */
  InitRestartRulesNeedPolicy: 35,
  /** `trafficDistribution: PreferClose` gets a warning. */
  PreferCloseWarning: 35,
  /** A CSIDriver with tokenRequests gets a warning without serviceAccountTokenInSecrets. */
  TokenInSecretsWarning: 35,
  /** A ResourceQuota whose requests exceed its limits gets a warning. */
  QuotaRequestsWarning: 35,
  /** Tables of ServiceAccounts have no column Secrets. */
  SecretsColumnRemoved: 35,
  /** Tables mark the default IngressClass, and show a Node's architecture beside its kernel. */
  DetailedCells: 36,
  /** Policies and webhook configurations whose names end in `.static.k8s.io` get a warning. */
  StaticSuffixWarning: 36,
  /** `spec.externalIPs` gets a warning. */
  ExternalIPsWarning: 36,
  /** An init container that is no sidecar may not have the resize policy RestartContainer. */
  InitResizeRestartRejected: 36,
  /** The admission plugin PodResizeValidator exists. */
  PodResizeValidator: 36,
  /** Missing values are Required rather than Invalid, and too many items TooMany rather than TooLong. */
  PreciseErrorTypes: 36,
  /** Changes of a StorageClass are Invalid rather than Forbidden. */
  StorageClassImmutableErrors: 36,
  /** A Binding's target must be a valid node name. */
  BindingTargetValidated: 37,
  /** An image volume needs a reference in pod templates too, not only in pods. */
  ImageReferenceInTemplates: 37,
  /** An update of an Indexed Job checks the length of its pods' hostnames. */
  JobHostnamesOnUpdate: 37,
  /** OpenAPI v3 gives the items of lists and maps no default. */
  OpenAPIItemsWithoutDefaults: 37,
  /** A change of a Node's providerID is Invalid rather than Forbidden. */
  ProviderIDImmutableError: 37,
  /** The error about shareProcessNamespace names that field, not one below securityContext. */
  ShareProcessNamespacePath: 37,
  /** Each immutable field of a StatefulSet has its own error, instead of one for the spec. */
  StatefulSetImmutableErrors: 37,
  /** A container's status may have a UID above 2^31 - 1. */
  UnsignedStatusUID: 37,
} as const;

/** The name of a change. */
export type ReleaseChange = keyof typeof RELEASE_CHANGES;
