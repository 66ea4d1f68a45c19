/** Defaults of pods and of everything a pod template is made of (core/v1). */
import { type Defaulters, type DefaultsContext, fillNil, fillZero } from "@quorate/schema";
import type { Container, Pod, PodSpec, PodStatus, Probe, Volume } from "@quorate/schema/api/core/v1";
import { dropInitContainerAnnotations } from "./annotations.ts";
import { forEachContainer } from "./containers.ts";
import { imageTag } from "./image-tag.ts";
import { completePodResources } from "./pod-level-resources.ts";

const DEFAULT_MODE = 0o644;
const HOUR_SECONDS = 3600;

/** On pods only, not on templates. */
function pod({ spec }: Pod, { gates }: DefaultsContext): void {
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) spec.terminationGracePeriodSeconds = 1;
  fillNil(spec, "enableServiceLinks", true);
  for (const containers of [spec.containers, spec.initContainers]) {
    for (const container of containers ?? []) {
      requestsFromLimits(container);
      if (!spec.hostNetwork) continue;
      for (const port of container.ports ?? [])
        if (port.containerPort) fillZero(port, "hostPort", port.containerPort);
    }
  }
  if (
    spec.resources &&
    gates.isEnabled("PodLevelResources") &&
    !gates.isEnabled("PodLevelResourcesFixDefaulting")
  ) {
    completePodResources(spec, true);
  }
  if (gates.isEnabled("H2CContainerProbe")) forEachContainer(spec, "", httpProtocols);
}

function requestsFromLimits({ resources }: Container): void {
  const { limits, requests } = resources;
  if (limits === undefined) return;
  const isComplete =
    requests !== undefined && Object.keys(limits).every((name) => Object.hasOwn(requests, name));
  if (!isComplete) resources.requests = { ...limits, ...requests };
}

function httpProtocols({ livenessProbe, readinessProbe, startupProbe, lifecycle }: Container): void {
  for (const handler of [
    livenessProbe,
    readinessProbe,
    startupProbe,
    lifecycle?.postStart,
    lifecycle?.preStop,
  ]) {
    if (handler?.httpGet) fillNil(handler.httpGet, "protocol", "HTTP1");
  }
}

/** The list of IPs and the single IP are kept in sync; the single one wins. */
function podStatus(status: PodStatus): void {
  const ip = status.podIP;
  const first = status.podIPs?.[0]?.ip;
  if (ip && first !== ip) status.podIPs = [{ ip }];
  else if (!ip && first) status.podIP = first;
}

function podSpec(spec: PodSpec): void {
  const account = spec.serviceAccountName || spec.serviceAccount;
  if (account) {
    spec.serviceAccountName = account;
    spec.serviceAccount = account;
  }
  fillZero(spec, "dnsPolicy", "ClusterFirst");
  fillZero(spec, "restartPolicy", "Always");
  fillNil(spec, "securityContext", {});
  fillNil(spec, "terminationGracePeriodSeconds", 30);
  fillZero(spec, "schedulerName", "default-scheduler");
}

function pullPolicyOf(image = ""): string {
  return imageTag(image) === "latest" ? "Always" : "IfNotPresent";
}

function container(object: Container): void {
  object.imagePullPolicy ||= pullPolicyOf(object.image);
  fillZero(object, "terminationMessagePath", "/dev/termination-log");
  fillZero(object, "terminationMessagePolicy", "File");
}

function volume(object: Volume, { gates }: DefaultsContext): void {
  if (!Object.values(object).some((value) => typeof value === "object")) object.emptyDir = {};
  if (object.image && gates.isEnabled("ImageVolume"))
    object.image.pullPolicy ||= pullPolicyOf(object.image.reference);
}

function probe(object: Probe): void {
  fillZero(object, "timeoutSeconds", 1);
  fillZero(object, "periodSeconds", 10);
  fillZero(object, "successThreshold", 1);
  fillZero(object, "failureThreshold", 3);
}

function podTemplate({ metadata }: Pick<Pod, "metadata">, { gates }: DefaultsContext): void {
  if (!gates.hasChange("InitAnnotationsDroppedLate")) dropInitContainerAnnotations(metadata);
}

const defaultMode = (object: { defaultMode?: number }): void => fillNil(object, "defaultMode", DEFAULT_MODE);

/** Defaulters of pods and their parts, by model. */
export const podDefaults: Defaulters = {
  "io.k8s.api.core.v1.Pod": (object, context) => {
    podTemplate(object, context);
    pod(object, context);
  },
  "io.k8s.api.core.v1.PodTemplateSpec": podTemplate,
  "io.k8s.api.core.v1.PodStatus": podStatus,
  "io.k8s.api.core.v1.PodSpec": podSpec,
  "io.k8s.api.core.v1.Container": container,
  "io.k8s.api.core.v1.EphemeralContainer": container,
  "io.k8s.api.core.v1.Volume": volume,
  "io.k8s.api.core.v1.Probe": probe,
  "io.k8s.api.core.v1.HTTPGetAction": (object) => {
    fillZero(object, "path", "/");
    fillZero(object, "scheme", "HTTP");
  },
  "io.k8s.api.core.v1.SecretVolumeSource": defaultMode,
  "io.k8s.api.core.v1.ConfigMapVolumeSource": defaultMode,
  "io.k8s.api.core.v1.DownwardAPIVolumeSource": defaultMode,
  "io.k8s.api.core.v1.ProjectedVolumeSource": (object) => {
    defaultMode(object);
    // Compat: kube-apiserver's storage does not tell an empty list from none.
    if (object.sources?.length === 0) object.sources = null;
  },
  "io.k8s.api.core.v1.ServiceAccountTokenProjection": (object) =>
    fillNil(object, "expirationSeconds", HOUR_SECONDS),
  "io.k8s.api.core.v1.HostPathVolumeSource": (object) => fillNil(object, "type", ""),
  "io.k8s.api.core.v1.ObjectFieldSelector": (object) => fillZero(object, "apiVersion", "v1"),
};
