/** Validation of a pod spec, in kube-apiserver's order. */
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  checkSubdomainWithUnderscore,
  rangeText,
} from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { Pod, PodResourceClaim, PodSpec, Volume } from "@quorate/schema/api/core/v1";
import { legacyIpCheck } from "../../../generic/validation.ts";
import { isMirror } from "../annotations.ts";
import { forEachContainer, someContainer } from "../containers.ts";
import { validateContainers } from "./containers.ts";
import { validateEnvFileVolumes } from "./env.ts";
import type { PodOptions } from "./options.ts";
import { ClaimNames, validateOverhead, validatePodResources } from "./resources.ts";
import { validateAffinity, validateTopologySpread } from "./scheduling.ts";
import { validatePodSecurity } from "./security-context.ts";
import { shownClaim } from "./shown-values.ts";
import { allowsComparison, validateTolerations } from "./tolerations.ts";
import { validateVolumes } from "./volumes.ts";
import { validateHostProcess, validateOs } from "./windows.ts";

export const INT32_MAX = 2 ** 31 - 1;
const DNS_POLICIES = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];
const RESTART_POLICIES = ["Always", "OnFailure", "Never"];
const PREEMPTION_POLICIES = ["PreemptLowerPriority", "Never"];
const HOSTNAME_BYTES_MAX = 64;
const NAMESERVERS_MAX = 3;
const SEARCHES_MAX = 32;
const SEARCH_BYTES_MAX = 2048;
const NO_VOLUMES: ReadonlyMap<string, Volume> = new Map();

/** `pod` is the owner of the spec, and undefined for a template. */
export function validatePodSpec(
  spec: PodSpec,
  pod: Pod | undefined,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  if (spec.terminationGracePeriodSeconds === undefined)
    errors.required(`${field}.terminationGracePeriodSeconds`);
  const volumes = spec.volumes
    ? validateVolumes(spec.volumes, pod?.metadata.name ?? "", `${field}.volumes`, errors, options)
    : NO_VOLUMES;
  if (spec.resourceClaims)
    validateResourceClaims(spec.resourceClaims, pod, `${field}.resourceClaims`, errors);
  const claims = new ClaimNames(spec);
  validateContainers({ spec, volumes, claims, options }, field, errors);
  validatePodResources(spec, claims, field, errors, options);
  if (spec.hostNetwork) validateHostNetworkPorts(spec, pod !== undefined, field, errors);
  // Only later releases have the field, and its gate cannot be enabled.
  if ("podNetwork" in spec && !options.oldHas((old) => "podNetwork" in old)) {
    errors.forbidden(`${field}.podNetwork`, "the NetworkIsolatedPods feature gate is disabled");
  }
  errors.oneOf(spec, "restartPolicy", field, RESTART_POLICIES);
  errors.oneOf(spec, "dnsPolicy", field, DNS_POLICIES);
  if (spec.nodeSelector) errors.labels(spec.nodeSelector, `${field}.nodeSelector`);
  if (spec.securityContext) {
    validatePodSecurity(spec.securityContext, spec, `${field}.securityContext`, errors, options);
  }
  if (spec.shareProcessNamespace && spec.hostPID) {
    errors.invalid(
      `${field}${options.gates.hasChange("ShareProcessNamespacePath") ? "" : ".securityContext"}.shareProcessNamespace`,
      true,
      "ShareProcessNamespace and HostPID cannot both be enabled",
    );
  }
  if (spec.affinity) validateAffinity(spec.affinity, `${field}.affinity`, errors, options);
  if (spec.dnsConfig || spec.dnsPolicy === "None") validateDns(spec, `${field}.dnsConfig`, errors, options);
  validateGates(spec, field, errors);
  if (spec.topologySpreadConstraints) {
    validateTopologySpread(
      spec.topologySpreadConstraints,
      `${field}.topologySpreadConstraints`,
      errors,
      options,
    );
  }
  validateHostProcess(spec, field, errors);
  if (spec.hostUsers === false) validateUserNamespace(spec, field, errors, options);
  validateHostnameOverride(spec, field, errors);
  validatePlainFields(spec, field, errors, options);
  if (spec.overhead) validateOverhead(spec.overhead, `${field}.overhead`, errors, options);
  validateOs(spec, field, errors);
  validateSchedulingGroup(spec, field, errors);
  validateEnvFileVolumes(spec, field, errors);
}

function validatePlainFields(spec: PodSpec, field: string, errors: FieldErrors, options: PodOptions): void {
  errors.optionalString(spec, "serviceAccountName", field, checkDns1123Subdomain);
  errors.optionalString(spec, "nodeName", field, checkDns1123Subdomain);
  const deadline = spec.activeDeadlineSeconds;
  if (deadline !== undefined && (deadline < 1 || deadline > INT32_MAX)) {
    errors.invalid(`${field}.activeDeadlineSeconds`, deadline, rangeText(1, INT32_MAX));
  }
  errors.optionalString(spec, "hostname", field, checkDns1123Label);
  errors.optionalString(spec, "subdomain", field, checkDns1123Label);
  if (spec.tolerations) {
    validateTolerations(spec.tolerations, `${field}.tolerations`, errors, allowsComparison(options));
  }
  spec.hostAliases?.forEach(({ ip, hostnames = [] }, index) => {
    const at = `${field}.hostAliases[${index}]`;
    errors.string(`${at}.ip`, ip, legacyIpCheck(options));
    for (const [position, name] of hostnames.entries())
      errors.subdomain(`${at}.hostnames[${position}]`, name);
  });
  errors.optionalString(spec, "priorityClassName", field, checkDns1123Subdomain);
  errors.pointerString(spec, "runtimeClassName", field, checkDns1123Subdomain);
  if (spec.preemptionPolicy !== undefined) errors.oneOf(spec, "preemptionPolicy", field, PREEMPTION_POLICIES);
}

function validateResourceClaims(
  claims: readonly PodResourceClaim[],
  pod: Pod | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const names = new Set<string>();
  claims.forEach((claim, index) => {
    if (pod && isMirror(pod)) {
      errors.forbidden("[]", "static pods do not support resource claims");
      return;
    }
    const at = `${field}[${index}]`;
    if (claim.name !== "" && names.has(claim.name)) errors.duplicate(`${at}.name`, claim.name);
    else errors.requiredString(claim, "name", at, checkDns1123Label);
    names.add(claim.name);
    const count = errors.countSet(claim, ["resourceClaimName", "resourceClaimTemplateName"]);
    if (count !== 1) {
      const why =
        count === 0
          ? "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`"
          : "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified";
      errors.invalid(at, shownClaim(claim), why);
    }
    errors.pointerString(claim, "resourceClaimName", at, checkDns1123Subdomain);
    errors.pointerString(claim, "resourceClaimTemplateName", at, checkDns1123Subdomain);
  });
}

/** A template may leave hostPort to the defaults of its pods. */
function validateHostNetworkPorts(spec: PodSpec, isPod: boolean, field: string, errors: FieldErrors): void {
  spec.containers?.forEach(({ ports }, index) => {
    ports?.forEach(({ hostPort = 0, containerPort }, position) => {
      if (hostPort === containerPort || (hostPort === 0 && !isPod)) return;
      const at = `${field}.containers[${index}].ports[${position}].hostPort`;
      errors.invalid(at, hostPort, "must match `containerPort` when `hostNetwork` is true");
    });
  });
}

function validateDns(
  { dnsPolicy, dnsConfig }: PodSpec,
  field: string,
  errors: FieldErrors,
  pod: PodOptions,
): void {
  const { nameservers = [], searches = [], options = [] } = dnsConfig ?? {};
  if (dnsPolicy === "None" && nameservers.length === 0) {
    const when = "when `dnsPolicy` is None";
    if (dnsConfig)
      errors.required(`${field}.nameservers`, `must provide at least one DNS nameserver ${when}`);
    else errors.required(field, `must provide \`dnsConfig\` ${when}`);
    return;
  }
  if (nameservers.length > NAMESERVERS_MAX) {
    errors.invalid(
      `${field}.nameservers`,
      nameservers,
      `must not have more than ${NAMESERVERS_MAX} nameservers`,
    );
  }
  for (const [index, ip] of nameservers.entries()) {
    errors.string(`${field}.nameservers[${index}]`, ip, legacyIpCheck(pod));
  }
  const at = `${field}.searches`;
  if (searches.length > SEARCHES_MAX) {
    errors.invalid(at, searches, `must not have more than ${SEARCHES_MAX} search paths`);
  }
  if (Buffer.byteLength(searches.join(" ")) > SEARCH_BYTES_MAX) {
    const why = `must not have more than ${SEARCH_BYTES_MAX} characters (including spaces) in the search list`;
    errors.invalid(at, searches, why);
  }
  searches.forEach((search, index) => {
    if (search !== ".")
      errors.string(`${at}[${index}]`, search.replace(/\.$/, ""), checkSubdomainWithUnderscore);
  });
  options.forEach(({ name }, index) => {
    if (!name) errors.required(`${field}.options[${index}]`, "must not be empty");
  });
}

function validateGates(
  { readinessGates, schedulingGates }: PodSpec,
  field: string,
  errors: FieldErrors,
): void {
  readinessGates?.forEach(({ conditionType }, index) => {
    errors.qualifiedName(`${field}.readinessGates[${index}].conditionType`, conditionType);
  });
  if (schedulingGates === undefined) return;
  const seen = new Set<string>();
  schedulingGates.forEach(({ name }, index) => {
    const at = `${field}.schedulingGates[${index}]`;
    errors.qualifiedName(at, name);
    if (seen.has(name)) errors.duplicate(at, name);
    seen.add(name);
  });
}

const hasHostNetworkInUserNamespace = (spec: PodSpec) =>
  spec.hostUsers === false && spec.hostNetwork === true;
const hasDevicesInUserNamespace = (spec: PodSpec) =>
  spec.hostUsers === false && someContainer(spec, ({ volumeDevices }) => volumeDevices !== undefined);

/** Safety: the Pod Security Standards are relaxed for pods with a user namespace of their own. */
function validateUserNamespace(spec: PodSpec, field: string, errors: FieldErrors, options: PodOptions): void {
  const why = "when `hostUsers` is false";
  const allowsHostNetwork =
    options.gates.isEnabled("UserNamespacesHostNetworkSupport") ||
    options.oldHas(hasHostNetworkInUserNamespace);
  if (spec.hostNetwork && !allowsHostNetwork) errors.forbidden(`${field}.hostNetwork`, why);
  // Compat: kube-apiserver names these two with a capital.
  if (spec.hostPID) errors.forbidden(`${field}.HostPID`, why);
  if (spec.hostIPC) errors.forbidden(`${field}.HostIPC`, why);
  forEachContainer(spec, field, ({ volumeDevices }, at) => {
    if (volumeDevices && !options.oldHas(hasDevicesInUserNamespace))
      errors.forbidden(`${at}.volumeDevices`, why);
  });
}

function validateHostnameOverride(spec: PodSpec, field: string, errors: FieldErrors): void {
  const name = spec.hostnameOverride;
  if (name === undefined) return;
  const at = `${field}.hostnameOverride`;
  for (const key of ["setHostnameAsFQDN", "hostNetwork"] as const) {
    if (spec[key]) errors.forbidden(at, `may not be specified when ${key} is true`);
  }
  if (Buffer.byteLength(name) > HOSTNAME_BYTES_MAX) errors.tooLong(at, HOSTNAME_BYTES_MAX);
  errors.subdomain(at, name);
}

function validateSchedulingGroup(spec: PodSpec, field: string, errors: FieldErrors): void {
  if (spec.schedulingGroup === undefined) return;
  const at = `${field}.schedulingGroup`;
  const name = spec.schedulingGroup.podGroupName;
  if (name === undefined) errors.invalid(`${at}.podGroupName`, null, "must specify one of: `podGroupName`");
  else errors.subdomain(`${at}.podGroupName`, name);
  if (spec.evictionResponders) errors.forbidden(at, "may not be set when evictionResponders is set");
}
