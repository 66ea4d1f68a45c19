/** The plugins by name: in which order they run, and which of them are on without a flag. */
import { CodedError, lookupTable } from "@quorate/base";

/** In the reference's fixed order; true: on by default. */
export const ADMISSION_PLUGINS: Readonly<Record<string, boolean>> = lookupTable({
  AlwaysAdmit: false,
  NamespaceAutoProvision: false,
  NamespaceLifecycle: true,
  NamespaceExists: false,
  LimitPodHardAntiAffinityTopology: false,
  LimitRanger: true,
  ServiceAccount: true,
  // Deviation: off in the reference, where every cluster's setup turns it on.
  NodeRestriction: true,
  TaintNodesByCondition: true,
  AlwaysPullImages: false,
  ImagePolicyWebhook: false,
  PodSecurity: true,
  PodNodeSelector: false,
  Priority: true,
  DefaultTolerationSeconds: true,
  PodTolerationRestriction: false,
  EventRateLimit: false,
  ExtendedResourceToleration: false,
  DefaultStorageClass: true,
  StorageObjectInUseProtection: true,
  PodGroupProtection: true,
  OwnerReferencesPermissionEnforcement: false,
  PersistentVolumeClaimResize: true,
  RuntimeClass: true,
  CertificateApproval: true,
  CertificateSigning: true,
  ClusterTrustBundleAttest: true,
  CertificateSubjectRestriction: true,
  DefaultIngressClass: true,
  DenyServiceExternalIPs: false,
  PodTopologyLabels: true,
  NodeDeclaredFeatureValidator: true,
  PodResizeValidator: true,
  MutatingAdmissionPolicy: true,
  MutatingAdmissionWebhook: true,
  ValidatingAdmissionPolicy: true,
  ValidatingAdmissionWebhook: true,
  ResourceQuota: true,
  AlwaysDeny: false,
  // Ours alone. It warned of kinds without effect; there are none any more, but flags may name it.
  StoredOnly: false,
});

/** What flags say of plugins. */
export interface PluginChoice {
  /** Names from --enable-admission-plugins: these are on beside the default ones. */
  readonly enabled?: readonly string[];
  /** Names from --disable-admission-plugins. */
  readonly disabled?: readonly string[];
}

/**
 * The names of the plugins that are on, in their order. Throws CodedError `UnknownPlugin` for a name that no
 * plugin has, and for one that is in both lists.
 */
export function chosenPlugins({ enabled = [], disabled = [] }: PluginChoice): readonly string[] {
  const names = Object.keys(ADMISSION_PLUGINS);
  for (const name of [...enabled, ...disabled]) {
    if (names.includes(name)) continue;
    throw new CodedError(
      "UnknownPlugin",
      `no admission plugin is called "${name}"; there are ${names.join(", ")}`,
    );
  }
  const torn = enabled.find((name) => disabled.includes(name));
  if (torn !== undefined) {
    throw new CodedError("UnknownPlugin", `the admission plugin ${torn} can't be both enabled and disabled`);
  }
  return names.filter(
    (name) => enabled.includes(name) || (ADMISSION_PLUGINS[name] && !disabled.includes(name)),
  );
}
