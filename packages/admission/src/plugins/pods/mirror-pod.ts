/** Mirror pods represent a kubelet's static pods; they may not refer to API objects. */

import { referencesOfPod } from "@quorate/auth";
import { hasField, type KubernetesObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";

const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";

/** Whether the pod is a kubelet's mirror pod. */
export function isMirrorPod(pod: KubernetesObject): boolean {
  return pod.metadata.annotations?.[MIRROR_ANNOTATION] !== undefined;
}

/** Throws a 403 where a mirror pod refers to service accounts, secrets or tokens. */
export function requireHarmlessMirror(request: AdmissionRequest, pod: KubernetesObject): void {
  if (stringIn(pod.spec, "serviceAccountName") !== "") {
    throw deny(request, "a mirror pod may not reference service accounts");
  }
  if (referencesOfPod(pod).some((reference) => reference.startsWith("secrets/"))) {
    throw deny(request, "a mirror pod may not reference secrets");
  }
  for (const volume of objectsIn(pod.spec, "volumes")) {
    const sources = objectsIn(objectIn(volume, "projected"), "sources");
    if (sources.some((source) => hasField(source, "serviceAccountToken"))) {
      throw deny(request, "a mirror pod may not use ServiceAccountToken volume projections");
    }
  }
}
