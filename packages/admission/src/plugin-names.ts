/**
 * The admission plugins by name: their order, and which are enabled by default. Imports no plugin, so that
 * flags can be validated without loading them.
 */
import { CodedError } from "@quorate/base";

/** In kube-apiserver's fixed order; true: on by default. */
export const ADMISSION_PLUGINS = {
  AlwaysAdmit: false,
  NamespaceAutoProvision: false,
  NamespaceLifecycle: true,
  NamespaceExists: false,
  LimitPodHardAntiAffinityTopology: false,
  LimitRanger: true,
  ServiceAccount: true,
  // Deviation: off in kube-apiserver, where every cluster's setup turns it on.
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
  // Of Kubernetes 1.38. Without effect, since no authorizer returns conditions.
  AuthorizationConditionsEnforcer: false,
  ValidatingAdmissionWebhook: true,
  ResourceQuota: true,
  AlwaysDeny: false,
  // Not in kube-apiserver, and without effect. Compat: existing flags may still name it.
  StoredOnly: false,
  // Not in kube-apiserver. `--nodes` enables it.
  NotSimulated: false,
} as const satisfies Record<string, boolean>;

/** A plugin's name. builtin-admission.ts does not compile unless each has a factory. */
export type PluginName = keyof typeof ADMISSION_PLUGINS;

/** The plugins that flags enable and disable. */
export interface PluginChoice {
  /** Names from --enable-admission-plugins: enabled in addition to the default ones. */
  readonly enabled?: readonly string[];
  /** Names from --disable-admission-plugins. */
  readonly disabled?: readonly string[];
}

/**
 * The names of the plugins that are on, in their order. Throws CodedError `UnknownPlugin` for a name that no
 * plugin has, and for one that is in both lists.
 */
export function chosenPlugins({ enabled = [], disabled = [] }: PluginChoice): readonly PluginName[] {
  const names = Object.keys(ADMISSION_PLUGINS) as PluginName[];
  for (const name of [...enabled, ...disabled]) {
    if (Object.hasOwn(ADMISSION_PLUGINS, name)) continue;
    throw new CodedError(
      "UnknownPlugin",
      `no admission plugin is called "${name}"; there are ${names.join(", ")}`,
    );
  }
  const conflicting = enabled.find((name) => disabled.includes(name));
  if (conflicting !== undefined) {
    throw new CodedError(
      "UnknownPlugin",
      `the admission plugin ${conflicting} can't be both enabled and disabled`,
    );
  }
  return names.filter(
    (name) => enabled.includes(name) || (ADMISSION_PLUGINS[name] && !disabled.includes(name)),
  );
}
