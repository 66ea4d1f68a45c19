/**
 * Warnings of pods and pod templates: what is valid but probably unintended. Messages and their order are
 * kube-apiserver's.
 */
import { checkLabelValue, goQuote, ipWarnings, semanticEqual } from "@quorate/object";
import type { Container, Pod, PodSpec, PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { nameWarnings } from "../../generic/warnings.ts";
import { nodeLabelMessage, nodeSelectorTermWarnings } from "../node/deprecated-labels.ts";
import { PREFERRED, podAffinityTerms, REQUIRED } from "./affinity-terms.ts";
import {
  APPARMOR_PREFIX,
  appArmorProfileOf,
  appArmorWarning,
  POD_SECCOMP,
  SECCOMP_PREFIX,
} from "./annotations.ts";
import { addContainerWarnings, addPortWarnings, BYTE_RESOURCES, byteFraction } from "./container-warnings.ts";
import { forEachContainer } from "./containers.ts";
import { addVolumeWarnings } from "./volume-warnings.ts";

const NULL_SELECTOR = "a null labelSelector results in matching no pod";
const USE_SYSCTLS = 'non-functional in v1.11+; use the "sysctls" field instead';
const USE_SECCOMP = 'non-functional in v1.27+; use the "seccompProfile" field instead';
const OLD_ANNOTATIONS = Object.entries({
  "scheduler.alpha.kubernetes.io/critical-pod":
    'non-functional in v1.16+; use the "priorityClassName" field instead',
  "security.alpha.kubernetes.io/sysctls": USE_SYSCTLS,
  "security.alpha.kubernetes.io/unsafe-sysctls": USE_SYSCTLS,
});

/** Warnings of a pod, or of the template at `field` (`spec.template.`, with its dot). */
export function podSpecWarnings(pod: PodTemplateSpec | undefined, field = ""): string[] {
  if (pod === undefined) return [];
  const { spec } = pod;
  const { annotations } = pod.metadata;
  const path = `${field}spec`;
  const found: string[] = [];
  addNodeWarnings(spec, path, found);
  for (const [key, message] of annotations ? OLD_ANNOTATIONS : []) {
    if (annotations?.[key] !== undefined) found.push(`${field}metadata.annotations[${key}]: ${message}`);
  }
  if (spec.volumes) addVolumeWarnings(spec.volumes, `${path}.volumes`, found);
  if (spec.hostAliases) addDuplicates(spec.hostAliases, "ip", `${path}.hostAliases`, found);
  if (spec.imagePullSecrets) addDuplicates(spec.imagePullSecrets, "name", `${path}.imagePullSecrets`, found);
  spec.imagePullSecrets?.forEach(({ name }, index) => {
    if (!name) found.push(`${path}.imagePullSecrets[${index}].name: invalid empty name ""`);
  });
  if (spec.overhead)
    found.push(...BYTE_RESOURCES.flatMap((name) => byteFraction(spec.overhead, name, `${path}.overhead`)));
  if (annotations?.[POD_SECCOMP] !== undefined && !spec.securityContext?.seccompProfile) {
    found.push(`${field}metadata.annotations[${POD_SECCOMP}]: ${USE_SECCOMP}`);
  }
  forEachContainer(spec, path, (container, at) => {
    if (annotations) addProfileWarnings(container, pod, field, found);
    addContainerWarnings(container, at, found);
  });
  addPortWarnings(spec, path, found);
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) {
    found.push(
      `${path}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`,
    );
  }
  for (const { term, field: at } of spec.affinity
    ? podAffinityTerms(spec.affinity, `${path}.affinity`)
    : []) {
    if (!term.labelSelector) found.push(`${at}.labelSelector: ${NULL_SELECTOR}`);
  }
  spec.dnsConfig?.nameservers?.forEach((ip, index) => {
    found.push(...ipWarnings(`${path}.dnsConfig.nameservers[${index}]`, ip));
  });
  spec.hostAliases?.forEach(({ ip }, index) => {
    found.push(...ipWarnings(`${path}.hostAliases[${index}].ip`, ip));
  });
  return found;
}

/** Deprecated node labels, and selectors that match nothing. */
function addNodeWarnings(spec: PodSpec, path: string, found: string[]): void {
  for (const key in spec.nodeSelector) {
    const message = nodeLabelMessage(key);
    if (message !== undefined) found.push(`${path}.nodeSelector[${key}]: ${message}`);
  }
  const affinity = spec.affinity?.nodeAffinity;
  affinity?.[REQUIRED]?.nodeSelectorTerms?.forEach((term, index) => {
    const at = `${path}.affinity.nodeAffinity.${REQUIRED}.nodeSelectorTerms[${index}]`;
    for (const text of nodeSelectorTermWarnings(term, at)) found.push(text);
  });
  affinity?.[PREFERRED]?.forEach(({ preference }, index) => {
    preference.matchExpressions?.forEach(({ key, values = [] }, position) => {
      const at = `${path}.affinity.nodeAffinity.${PREFERRED}[${index}].preference.matchExpressions[${position}]`;
      const message = nodeLabelMessage(key);
      if (message !== undefined) found.push(`${at}.key: ${key} is ${message}`);
      for (const [place, value] of values.entries()) {
        for (const why of checkLabelValue(value))
          found.push(`${at}.values[${place}]: ${value} is invalid, ${why}`);
      }
    });
  });
  spec.topologySpreadConstraints?.forEach(({ topologyKey, labelSelector }, index) => {
    const at = `${path}.topologySpreadConstraints[${index}]`;
    const message = nodeLabelMessage(topologyKey);
    if (message !== undefined) found.push(`${at}.topologyKey: ${topologyKey} is ${message}`);
    if (!labelSelector) found.push(`${at}.labelSelector: ${NULL_SELECTOR}`);
  });
}

/** Annotations for which the container has no field. A pod's strategy warns of AppArmor itself. */
function addProfileWarnings(
  container: Container,
  pod: PodTemplateSpec,
  field: string,
  found: string[],
): void {
  const { name, securityContext } = container;
  const at = `${field}metadata.annotations`;
  if (pod.metadata.annotations?.[SECCOMP_PREFIX + name] !== undefined && !securityContext?.seccompProfile) {
    found.push(`${at}[${SECCOMP_PREFIX}${name}]: ${USE_SECCOMP}`);
  }
  if (field === "" || securityContext?.appArmorProfile) return;
  const annotation = pod.metadata.annotations?.[APPARMOR_PREFIX + name];
  const ofPod = pod.spec.securityContext?.appArmorProfile;
  if (annotation === undefined || (ofPod && semanticEqual(ofPod, appArmorProfileOf(annotation)))) return;
  found.push(appArmorWarning(at, APPARMOR_PREFIX + name));
}

function addDuplicates<Key extends string>(
  items: readonly Partial<Record<Key, string>>[],
  key: Key,
  field: string,
  found: string[],
): void {
  const seen = new Set<string>();
  items.forEach((item, index) => {
    const value = item[key] ?? "";
    if (seen.has(value)) found.push(`${field}[${index}].${key}: duplicate ${key} ${goQuote(value)}`);
    seen.add(value);
  });
}

/** Warns of ambiguous pod and host IPs. */
export function podStatusWarnings({ status }: Pod): string[] {
  const found: string[] = [];
  for (const list of ["podIPs", "hostIPs"] as const) {
    status[list]?.forEach(({ ip }, index) => {
      found.push(...ipWarnings(`status.${list}[${index}].ip`, ip));
    });
  }
  return found;
}

/** Warnings of a new Pod's name and spec. Compat: updates come from controllers, and get none. */
export function podWarnings(pod: Pod, current: Pod | undefined): string[] {
  return current ? [] : nameWarnings(pod, "the Pod's hostname").concat(podSpecWarnings(pod));
}
