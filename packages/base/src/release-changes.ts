/**
 * What kube-apiserver changed from one release to the next without a feature gate. Rules ask
 * `gates.hasChange(name)`. A server that emulates an earlier release keeps these changes, as kube-apiserver
 * does.
 */

/**
 * The minor version of the first release that has each change. A list names all releases that have one, if
 * it was taken back, or came with patch releases.
 */
export const RELEASE_CHANGES = {
  /** An init container with restartPolicyRules needs a restartPolicy. */
  InitRestartRulesNeedPolicy: 35,
  /** The toleration operators Lt and Gt are known, if only behind their gate. */
  ComparisonOperatorsKnown: 35,
  /** `trafficDistribution: PreferClose` gets a warning. */
  PreferCloseWarning: 35,
  /** A CSIDriver with tokenRequests gets a warning without serviceAccountTokenInSecrets. */
  TokenInSecretsWarning: 35,
  /** A ResourceQuota whose requests exceed its limits gets a warning. */
  QuotaRequestsWarning: 35,
  /** Tables of ServiceAccounts have no column Secrets. */
  SecretsColumnRemoved: 35,
  /** The error of a CRD's CEL rule shows the value, not its type. */
  RuleErrorShowsValue: 35,
  /** DeleteOptions that can't be decoded get a 400, not a 500. */
  BadDeleteOptionsRejected: 35,
  /** StorageVersionMigration is in v1beta1, whose spec names no version, instead of v1alpha1. */
  StorageMigrationV1beta1: 35,
  /** Disabled gates drop a claim's tolerations and distinctAttribute, and keep its allocationTimestamp. */
  ClaimDropsRevised: 35,
  /** Errors of resource.k8s.io have the paths and types of declarative validation, and stop earlier. */
  DeclarativeDeviceErrors: 35,
  /** A slice has either counter sets or devices, whose counters may be defined in other slices. */
  CountersInOwnSlices: 35,
  /** Device taints: the effect None, 16 a device, and no class or CEL selectors in a DeviceTaintRule. */
  DeviceTaintsRevised: 35,
  /** A ResourceSlice whose driver has upper-case letters gets a warning. */
  DriverCaseWarning: 35,
  /** A DeviceClass's generateName is not validated as a name. */
  DeviceClassLongName: 35,
  /** The status column of a pod shows a failed container rather than a completed one. */
  FailedContainerShown: 35,
  /** The path of a RuntimeClass's tolerations has `tolerations` once, not twice. */
  RuntimeTolerationsPath: 35,
  /** An empty driver name is only Required, not also Invalid. */
  EmptyDriverNameOnce: 35,
  /** A write of a ResourceClaim's status gives its manager no fields of the metadata. */
  ClaimStatusIgnoresMetadata: 35,
  /** A resize of a pod with pod-level resources is validated, not only rejected. */
  PodLevelResizeValidated: 35,
  /** With DeclarativeValidationTakeover, the effect of a device toleration may not be empty. */
  TolerationEffectRequired: [35],
  /** The status of a StorageVersionMigration needs a resourceVersion. */
  MigrationVersionRequired: [35],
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
  /** Numbers in custom resources must fit their type and format; CRDs are warned of such formats. */
  NumberRangesEnforced: 36,
  /** Warnings say that a non-standard IP address or CIDR is invalid, not that it will be. */
  NonStandardIPsInvalid: 36,
  /** An update of a NetworkPolicy is not validated as a create too. */
  NetworkPolicyUpdateOnly: 36,
  /** An autoscaler's object metric with an average value has no value of 0 after conversion from v1. */
  ZeroTargetValueDropped: 36,
  /** A change of a Job's startTime is Invalid rather than Required. */
  StartTimeImmutableError: 36,
  /** Changing the effect of a DeviceTaintRule resets its timeAdded. */
  TaintTimeReset: 36,
  /** OpenAPI names DeleteOptions and WatchEvent only in the API versions of the document. */
  OpenAPIOwnVersionsOnly: 36,
  /** An invalid name of an attribute, capacity or counter has the path of the map, not of the entry. */
  DeviceKeyErrorsAtMap: 36,
  /** The error about a pod's resourceClaimName in its status names that field, not `name`. */
  ClaimStatusNamePath: 36,
  /** A write of a custom resource's status gives its manager no fields of the metadata. */
  CustomStatusIgnoresMetadata: 36,
  /** A write of a ServiceCIDR's status gives its manager no fields of the spec or the metadata. */
  ServiceCIDRStatusResets: 36,
  /** A Workload has podGroupTemplates, as in v1alpha2, instead of podGroups. */
  PodGroupTemplates: 36,
  /** A CSIDriver has the field preventPodSchedulingIfMissing. */
  PreventSchedulingField: 36,
  /** A PodCertificateRequest can have a stub CSR instead of a public key. */
  StubRequests: 36,
  /** The formats of a VolumeAttachment's attacher and volume name are validated on update too. */
  AttachmentFormatsOnUpdate: 36,
  /** An eviction that a broken budget forbids names the budget as its cause. */
  BudgetCauseInForbidden: 37,
  /** The v1beta1 marker in a budget's selector is dropped by the strategy, so it counts as a change. */
  BudgetMarkerDroppedLate: 37,
  /** An update whose fields can't be tracked keeps managedFields instead of wiping them. */
  ManagedFieldsKeptOnFailure: 37,
  /** A Binding's target must be a valid node name. */
  BindingTargetValidated: 37,
  /** An image volume needs a reference in pod templates too, not only in pods. */
  ImageReferenceInTemplates: 37,
  /** OpenAPI v3 gives the items of lists and maps no default. */
  OpenAPIItemsWithoutDefaults: 37,
  /** A change of a Node's providerID is Invalid rather than Forbidden. */
  ProviderIDImmutableError: 37,
  /** The error about shareProcessNamespace names that field, not one below securityContext. */
  ShareProcessNamespacePath: 37,
  /** Each immutable field of a StatefulSet has its own error, instead of one for the spec. */
  StatefulSetImmutableErrors: 37,
  /** An update of a Job is not validated as a create too: it may change the generated labels. */
  JobUpdateOnly: 37,
  /** A container's status may have a UID above 2^31 - 1. */
  UnsignedStatusUID: 37,
  /** A CRD with a set of objects or lists gets a warning. */
  CompoundSetWarning: 37,
  /** Tables of CRDs have more columns than the name and the creation time. */
  CRDColumns: 37,
  /** A TokenRequest that is bound to a webhook configuration has its audiences and attestations validated. */
  WebhookBoundTokens: 37,
  /** The Node authorizer knows the status of CSINodes. */
  CSINodeStatus: 37,
  /** The reason of an authorizer without an opinion starts with its name. */
  AuthorizerNamesInReasons: 37,
  /** An access review with both kinds of attributes, or neither, has its error at `spec`. */
  AccessReviewUnionError: 37,
  /** Errors of owner references have an index, and an empty field of one is Required rather than Invalid. */
  IndexedOwnerErrors: 37,
  /** An empty type or status of a condition is Required; a duplicate has the path of the condition. */
  ConditionFieldsRequired: 37,
  /** ResourceSlices can be selected by `spec.pool.name`. */
  PoolNameSelector: 37,
  /** The tolerations of an allocation result are validated. */
  ResultTolerationsValidated: 37,
  /** A device's unchanged capacities are not validated again. */
  UnchangedCapacityAccepted: 37,
  /** A default outside of a request policy's range has its own path, not that of the bound. */
  RangeDefaultPath: 37,
  /** A container's allocated resources may name the claim that stands for its extended resources. */
  ExtendedClaimInAllocatedResources: 37,
  /** A write of a pod's status that lacks the statuses of resource claims keeps them. */
  ClaimStatusesKept: 37,
  /** A pod's status has both podIP and podIPs, or neither. */
  PodIPsPaired: 37,
  /** Tables mark only the effective default StorageClass, not each one with the annotation. */
  EffectiveDefaultClass: 37,
  /** Init container annotations are dropped by the strategy, after field management, not by conversion. */
  InitAnnotationsDroppedLate: 37,
  /** The range of a request policy must fit an int64. */
  RequestRangeInt64: 37,
  /** Deleting a Service leaves its Endpoints to kube-controller-manager. */
  EndpointsOutliveService: 37,
  /** Annotations that name a template of a Workload come in a pair and are immutable. */
  WorkloadDelegation: 38,
  /** Disruption modes must fit the scheduling policies, and a Workload has one preemption policy. */
  DisruptionModesValidated: 38,
  /** Pod groups get their preemption policy from admission alone, not as a default. */
  PreemptionPolicyNotDefaulted: 38,
  /** ClusterTrustBundles and PodCertificateRequests have a generation. */
  CertificateGenerations: 38,
  /** The Status of a deletion, a binding or an eviction has the object's resourceVersion. */
  ResourceVersionInSuccess: 38,
  /** The labels and annotations of a Binding are validated. */
  BindingMetadataValidated: [35, 36, 38],
  /** A resize needs no resources in the containers' statuses, and may add or remove a volume's sizeLimit. */
  ResizeRelaxed: 38,
  /** A resize reports changes of other fields only once it has no other error. */
  ResizeFixedFieldsLast: 38,
  /** Pod-level resources decide the QoS class only if they have CPU or memory. */
  QosIgnoresHugePages: 38,
  /** The errors of several more fields are Required or Invalid, and two paths are spelled correctly. */
  MorePreciseErrors: 38,
  /** Devices: names have one slash at most, also in requests; node selectors one term; versions 18 digits. */
  DeviceNamesTightened: 38,
  /** The unchanged devices of a ResourceSlice are not validated again. */
  UnchangedDevicesAccepted: 38,
  /** Claims can take ephemeral storage from a node. */
  AllocatableEphemeralStorage: 38,
  /** A DeviceTaintRule with an empty selector gets a warning. */
  EmptyDeviceSelectorWarning: 38,
  /** An invalid shardSelector gets a 400, not a 500. */
  BadShardSelectorRejected: 38,
  /** Rules that have stable validation tags have no hand-written twin. */
  HandWrittenTwinsRemoved: 38,
  /** A custom resource's string or list that is too short is TooShort or TooFew rather than Invalid. */
  TooShortErrors: 38,
  /** LimitRanger has exact ratios, counts pod-level huge pages, and skips a claim's unchanged requests. */
  LimitRangerRevised: 38,
  /** Pod-level resources exempt containers from a quota's requirements only for the resources they name. */
  QuotaChecksPodLevelNames: 38,
  /** enforce-mountable-secrets applies to every Secret that a pod refers to. */
  AllSecretsMountable: 38,
  /** Nodes declare DRAExtraNodeAllocatableResources instead of DRANodeAllocatableResources. */
  ExtraResourcesDeclared: 38,
  /** A new CompositePodGroup gets a finalizer, and templates may be five levels deep instead of four. */
  CompositePodGroupBeta: 38,
  /** An update of a ReplicationController warns of its new template, not the one it replaces. */
  NewTemplateWarnings: 38,
  /** A get with a malformed resourceVersion gets a 422, not a 400. */
  BadGetVersionInvalid: 38,
  /** The storage health of a CSINode may be StorageHealthy or StorageHealthUnknown. */
  MoreStorageHealthStatuses: 38,
} as const;

/** The name of a change. */
export type ReleaseChange = keyof typeof RELEASE_CHANGES;
