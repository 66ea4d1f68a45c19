/**
 * Compat: kube-apiserver's messages show a struct as the JSON of its internal Go type: every field, with Go's
 * name, and null for a nil pointer or slice.
 */
import type {
  ClusterTrustBundleProjection,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodResourceClaim,
  ResourceRequirements,
  SeccompProfile,
  SecurityContext,
} from "@quorate/schema/api/core/v1";

export function shownProfile(profile: SeccompProfile | undefined): unknown {
  return profile ? { Type: profile.type, LocalhostProfile: profile.localhostProfile ?? null } : null;
}

export function shownSecurityContext(context: SecurityContext): unknown {
  const { capabilities, seLinuxOptions: linux, windowsOptions: windows } = context;
  return {
    Capabilities: capabilities ? { Add: capabilities.add ?? null, Drop: capabilities.drop ?? null } : null,
    Privileged: context.privileged ?? null,
    SELinuxOptions: linux
      ? { User: linux.user ?? "", Role: linux.role ?? "", Type: linux.type ?? "", Level: linux.level ?? "" }
      : null,
    WindowsOptions: windows
      ? {
          GMSACredentialSpecName: windows.gmsaCredentialSpecName ?? null,
          GMSACredentialSpec: windows.gmsaCredentialSpec ?? null,
          RunAsUserName: windows.runAsUserName ?? null,
          HostProcess: windows.hostProcess ?? null,
        }
      : null,
    RunAsUser: context.runAsUser ?? null,
    RunAsGroup: context.runAsGroup ?? null,
    RunAsNonRoot: context.runAsNonRoot ?? null,
    ReadOnlyRootFilesystem: context.readOnlyRootFilesystem ?? null,
    AllowPrivilegeEscalation: context.allowPrivilegeEscalation ?? null,
    ProcMount: context.procMount ?? null,
    SeccompProfile: shownProfile(context.seccompProfile),
    AppArmorProfile: shownProfile(context.appArmorProfile),
  };
}

export function shownClaim(claim: PodResourceClaim): unknown {
  return {
    Name: claim.name,
    ResourceClaimName: claim.resourceClaimName ?? null,
    ResourceClaimTemplateName: claim.resourceClaimTemplateName ?? null,
  };
}

export function shownTrustBundle(bundle: ClusterTrustBundleProjection): unknown {
  return {
    Name: bundle.name ?? null,
    SignerName: bundle.signerName ?? null,
    LabelSelector: bundle.labelSelector ?? null,
    Optional: bundle.optional ?? null,
    Path: bundle.path,
    User: bundle.user ?? null,
  };
}

export function shownNodeTerm({ matchExpressions, matchFields }: NodeSelectorTerm): unknown {
  const shown = (list: NodeSelectorRequirement[] | undefined) =>
    list?.map(({ key, operator, values }) => ({ Key: key, Operator: operator, Values: values ?? null })) ??
    null;
  return { MatchExpressions: shown(matchExpressions), MatchFields: shown(matchFields) };
}

export function shownResources({ limits, requests, claims }: ResourceRequirements): unknown {
  return {
    Limits: limits ?? null,
    Requests: requests ?? null,
    Claims: claims?.map(({ name, request = "" }) => ({ Name: name, Request: request })) ?? null,
  };
}
