/**
 * The built-in plugins as one chain, in kube-apiserver's fixed order. Flags enable and disable plugins by
 * name; only enabled ones are created.
 */

import type { Authorizer, RbacAuthorizer } from "@quorate/auth";
import {
  type Clock,
  CodedError,
  type Log,
  type Random,
  SystemClock,
  silent,
  systemRandom,
} from "@quorate/base";
import { DEFAULT_FEATURE_GATES, type FeatureGateName, type FeatureGates } from "@quorate/base/feature-gates";
import type { JsonObject } from "@quorate/object";
import type { ConvertObjects, ObjectStores } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import type { ServiceRoute } from "@quorate/webhook";
import type { Admission, AdmissionPlugin } from "./admission.ts";
import { AdmissionChain } from "./admission-chain.ts";
import type { AdmissionSettings } from "./admission-settings.ts";
import { LiveLookups } from "./live-lookups.ts";
import type { ManifestSources } from "./manifests/static-manifests.ts";
import { chosenPlugins, type PluginName } from "./plugin-names.ts";
import { AlwaysDeny, Idle } from "./plugins/always.ts";
import { CertificateApproval } from "./plugins/certificates/certificate-approval.ts";
import { CertificateRecordProtection } from "./plugins/certificates/certificate-record-protection.ts";
import { CertificateSigning } from "./plugins/certificates/certificate-signing.ts";
import { CertificateSubjectRestriction } from "./plugins/certificates/certificate-subject-restriction.ts";
import { ClusterTrustBundleAttest } from "./plugins/certificates/cluster-trust-bundle-attest.ts";
import { PodCertificateSigning } from "./plugins/certificates/pod-certificate-signing.ts";
import { ClaimAccess } from "./plugins/devices/claim-access.ts";
import { EventRateLimit, readEventLimits } from "./plugins/limits/event-rate-limit.ts";
import { LimitRanger } from "./plugins/limits/limit-ranger.ts";
import { ResourceQuota } from "./plugins/limits/resource-quota.ts";
import { readLimitedResources } from "./plugins/limits/resource-quota-limits.ts";
import { NamespaceLifecycle } from "./plugins/namespaces/namespace-lifecycle.ts";
import { NamespaceAutoProvision, NamespaceExists } from "./plugins/namespaces/namespace-presence.ts";
import { DefaultIngressClass } from "./plugins/network/default-ingress-class.ts";
import { DenyServiceExternalIPs } from "./plugins/network/deny-service-external-ips.ts";
import { NodeRestriction } from "./plugins/node/node-restriction.ts";
import { TaintNodesByCondition } from "./plugins/node/taint-nodes-by-condition.ts";
import { NotSimulated } from "./plugins/not-simulated.ts";
import { OwnerReferencesPermissionEnforcement } from "./plugins/owner-references-permission-enforcement.ts";
import { PodSecurity } from "./plugins/pod-security/pod-security.ts";
import {
  type PodSecurityConfiguration,
  readPodSecurity,
} from "./plugins/pod-security/pod-security-configuration.ts";
import { AlwaysPullImages } from "./plugins/pods/always-pull-images.ts";
import { DefaultTolerationSeconds } from "./plugins/pods/default-toleration-seconds.ts";
import { DenyPrivileged } from "./plugins/pods/deny-privileged.ts";
import { ExtendedResourceToleration } from "./plugins/pods/extended-resource-toleration.ts";
import { ImagePolicyWebhook, readImagePolicy } from "./plugins/pods/image-policy-webhook.ts";
import { LimitPodHardAntiAffinityTopology } from "./plugins/pods/limit-pod-hard-anti-affinity-topology.ts";
import { NodeDeclaredFeatureValidator } from "./plugins/pods/node-declared-feature-validator.ts";
import { PodGroupProtection } from "./plugins/pods/pod-group-protection.ts";
import { PodNodeSelector, readNodeSelectors } from "./plugins/pods/pod-node-selector.ts";
import { PodResizeValidator } from "./plugins/pods/pod-resize-validator.ts";
import {
  PodTolerationRestriction,
  readTolerationRestriction,
} from "./plugins/pods/pod-toleration-restriction.ts";
import { PodTopologyLabels } from "./plugins/pods/pod-topology-labels.ts";
import { Priority } from "./plugins/pods/priority.ts";
import { RuntimeClass } from "./plugins/pods/runtime-class.ts";
import { ServiceAccount } from "./plugins/pods/service-account.ts";
import { DefaultStorageClass } from "./plugins/storage/default-storage-class.ts";
import { PersistentVolumeClaimResize } from "./plugins/storage/persistent-volume-claim-resize.ts";
import { StorageObjectInUseProtection } from "./plugins/storage/storage-object-in-use-protection.ts";
import { ParameterAccess } from "./policy/parameter-access.ts";
import { policyPlugins } from "./policy/policy-plugins.ts";
import { RoleEscalation } from "./rbac/role-escalation.ts";
import { webhookPlugins } from "./webhooks/webhook-plugins.ts";

/** The dependencies and settings of the plugins. */
export interface BuiltinAdmissionOptions extends AdmissionSettings, ServiceRoute {
  readonly stores: ObjectStores;
  readonly authorizer: Authorizer;
  /** For RBAC escalation prevention; absent: whoever may write roles may grant anything. */
  readonly rbac?: RbacAuthorizer;
  /** Needed by the plugins that resolve kinds and versions; without it they are left out. */
  readonly schema?: SchemaRegistry;
  /** Calls CRD conversion webhooks; absent: versions of custom resources differ only in apiVersion. */
  readonly convert?: ConvertObjects;
  /** Policies and webhooks from files, by plugin. */
  readonly manifests?: ManifestSources;
  /** Identifies this server in the metrics of static manifests. */
  readonly serverId?: string;
  readonly clock?: Clock;
  readonly random?: Random;
  /** Silent where absent. */
  readonly log?: Log;
  /** Pod Security defaults and exemptions; absent: privileged, without exemptions. */
  readonly podSecurity?: PodSecurityConfiguration;
}

/**
 * Throws CodedError `UnknownPlugin` for an unknown name, `BadAdmissionConfiguration` for an invalid plugin
 * configuration.
 */
export function builtinAdmission(options: BuiltinAdmissionOptions): Admission {
  const { rbac, authorizer, schema, stores, enabled = [] } = options;
  const gates = schema?.gates ?? DEFAULT_FEATURE_GATES;
  const factories = pluginFactories(options, gates);
  const plugins = chosenPlugins(options).flatMap((name) => {
    const gate = PLUGIN_GATES[name];
    const plugin = gate === undefined || gates.isEnabled(gate) ? factories[name]() : new Idle(name);
    if (plugin !== undefined) return [plugin];
    if (!enabled.includes(name)) return [];
    throw new CodedError("UnknownPlugin", `the admission plugin ${name} needs a schema`);
  });
  // No flag turns these off: in kube-apiserver they are part of validation or of the registry.
  const access = schema && new ParameterAccess(authorizer, schema, new ObjectLookup(stores));
  const claims = new ClaimAccess(authorizer, new ObjectLookup(stores), gates);
  const signing = new PodCertificateSigning(authorizer);
  const records = new CertificateRecordProtection(authorizer);
  const escalation = rbac && new RoleEscalation(rbac, authorizer, stores);
  const privileges = options.allowsPrivileged === false ? new DenyPrivileged() : undefined;
  return new AdmissionChain(
    [privileges, access, claims, signing, ...plugins, escalation, records].filter((one) => one !== undefined),
  );
}

/** Plugins that do nothing while their feature gate is disabled. */
const PLUGIN_GATES: Readonly<Partial<Record<PluginName, FeatureGateName>>> = {
  ClusterTrustBundleAttest: "ClusterTrustBundle",
  MutatingAdmissionPolicy: "MutatingAdmissionPolicy",
  NodeDeclaredFeatureValidator: "NodeDeclaredFeatures",
  PodGroupProtection: "GenericWorkload",
  PodTopologyLabels: "PodTopologyLabelsAdmission",
};

/** One factory for each name in plugin-names.ts. Those that need a schema return undefined without one. */
function pluginFactories(
  options: BuiltinAdmissionOptions,
  gates: FeatureGates,
): Record<PluginName, () => AdmissionPlugin | undefined> {
  const { stores, authorizer, schema, configurations = {} } = options;
  const { clock = new SystemClock(), random = systemRandom(), log = silent } = options;
  const objects = new ObjectLookup(stores);
  /** A plugin's parsed configuration; undefined if it has none. */
  const configured = <T>(name: PluginName, read: (given: JsonObject) => T): T | undefined =>
    configurations[name] && read(configurations[name]);
  const policies = schema && policyPlugins({ ...options, schema, clock }, objects);
  const webhooks = schema && webhookPlugins({ ...options, schema, clock }, objects);
  return {
    AlwaysAdmit: () => new Idle("AlwaysAdmit"),
    NamespaceAutoProvision: () => schema && new NamespaceAutoProvision(stores, schema, clock),
    NamespaceLifecycle: () => new NamespaceLifecycle(stores, clock),
    NamespaceExists: () => new NamespaceExists(objects),
    LimitPodHardAntiAffinityTopology: () => new LimitPodHardAntiAffinityTopology(),
    LimitRanger: () => new LimitRanger(objects, new LiveLookups(stores, "limitranges", clock), gates),
    ServiceAccount: () => new ServiceAccount(objects, clock, random, gates),
    NodeRestriction: () => new NodeRestriction(objects, authorizer, gates),
    TaintNodesByCondition: () => new TaintNodesByCondition(),
    AlwaysPullImages: () => new AlwaysPullImages(),
    ImagePolicyWebhook: () => {
      const policy = readImagePolicy(configurations["ImagePolicyWebhook"] ?? {});
      return new ImagePolicyWebhook(policy, options.imagePolicyServer!, log);
    },
    PodSecurity: () =>
      new PodSecurity(
        objects,
        clock,
        options.podSecurity ?? configured("PodSecurity", readPodSecurity),
        gates.version.emulated,
      ),
    PodNodeSelector: () => new PodNodeSelector(objects, configured("PodNodeSelector", readNodeSelectors)),
    Priority: () => new Priority(objects, gates),
    DefaultTolerationSeconds: () => new DefaultTolerationSeconds(options.tolerationSeconds),
    PodTolerationRestriction: () =>
      new PodTolerationRestriction(
        objects,
        configured("PodTolerationRestriction", readTolerationRestriction),
      ),
    EventRateLimit: () => new EventRateLimit(readEventLimits(configurations["EventRateLimit"] ?? {})),
    ExtendedResourceToleration: () => new ExtendedResourceToleration(),
    DefaultStorageClass: () => new DefaultStorageClass(objects),
    StorageObjectInUseProtection: () => new StorageObjectInUseProtection(),
    PodGroupProtection: () => new PodGroupProtection(gates),
    OwnerReferencesPermissionEnforcement: () =>
      schema && new OwnerReferencesPermissionEnforcement(authorizer, schema),
    PersistentVolumeClaimResize: () => new PersistentVolumeClaimResize(objects),
    RuntimeClass: () => new RuntimeClass(objects),
    CertificateApproval: () => new CertificateApproval(authorizer),
    CertificateSigning: () => new CertificateSigning(authorizer),
    ClusterTrustBundleAttest: () => new ClusterTrustBundleAttest(authorizer),
    CertificateSubjectRestriction: () => new CertificateSubjectRestriction(),
    DefaultIngressClass: () => new DefaultIngressClass(objects),
    DenyServiceExternalIPs: () => new DenyServiceExternalIPs(),
    PodTopologyLabels: () => new PodTopologyLabels(objects),
    NodeDeclaredFeatureValidator: () => new NodeDeclaredFeatureValidator(objects, gates),
    PodResizeValidator: () =>
      gates.hasChange("PodResizeValidator")
        ? new PodResizeValidator(objects)
        : new Idle("PodResizeValidator"),
    MutatingAdmissionPolicy: () => policies?.mutating(),
    MutatingAdmissionWebhook: () => webhooks?.mutating(),
    ValidatingAdmissionPolicy: () => policies?.validating(),
    AuthorizationConditionsEnforcer: () => new Idle("AuthorizationConditionsEnforcer"),
    ValidatingAdmissionWebhook: () => webhooks?.validating(),
    ResourceQuota: () =>
      new ResourceQuota(stores, clock, configured("ResourceQuota", readLimitedResources), gates),
    AlwaysDeny: () => new AlwaysDeny(),
    StoredOnly: () => new Idle("StoredOnly"),
    NotSimulated: () => new NotSimulated(stores, clock),
  };
}
