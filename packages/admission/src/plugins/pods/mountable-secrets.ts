/**
 * The legacy enforce-mountable-secrets check: a service account with the annotation lets its pods use only
 * the secrets that it lists.
 */

import { referencesOfPod } from "@quorate/auth";
import type { FeatureGates } from "@quorate/base/feature-gates";
import { goQuote, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { containerSecrets, pullSecrets, type SecretUse, volumeSecrets } from "./pod-secrets.ts";

/** Throws a 403 at the first secret that the service account does not list. */
export function requireMountableSecrets(
  request: AdmissionRequest,
  pod: KubernetesObject,
  account: KubernetesObject,
  gates: FeatureGates,
): void {
  const owner = account.metadata.name ?? "";
  const secrets = new Set(objectsIn(account, "secrets").map((secret) => stringIn(secret, "name")));
  if (request.operation === "CREATE" && gates.hasChange("AllSecretsMountable")) {
    const denied = referencesOfPod({ ...pod, spec: { ...pod.spec, imagePullSecrets: [] } })
      .flatMap((reference) => /^secrets\/(.*)/s.exec(reference)?.[1] ?? [])
      .filter((name) => !secrets.has(name));
    const names = denied.sort().map(goQuote).join(" ");
    const why = `because service account ${owner} does not reference them`;
    if (names !== "") throw deny(request, `pod references secrets [${names}] which are not allowed ${why}`);
  }
  for (const use of usesOf(request, pod)) {
    if (secrets.has(use.name)) continue;
    const what = use.where === "volume" ? "volume with" : `${use.where} referencing`;
    const why = `because service account ${owner} does not reference that secret`;
    throw deny(request, `${what} secret.secretName="${use.name}" is not allowed ${why}`);
  }
  if (request.operation !== "CREATE") return;
  const pulls = new Set(objectsIn(account, "imagePullSecrets").map((secret) => stringIn(secret, "name")));
  for (const { name, where } of pullSecrets(pod)) {
    if (pulls.has(name)) continue;
    const why = `because service account ${owner} does not reference that imagePullSecret`;
    throw deny(request, `${where}.name="${name}" is not allowed ${why}`);
  }
}

/** Later writes can only add ephemeral containers. */
function usesOf(request: AdmissionRequest, pod: KubernetesObject): SecretUse[] {
  if (request.operation !== "CREATE") return containerSecrets(pod, ["ephemeralContainers"]);
  return [...volumeSecrets(pod), ...containerSecrets(pod, ["initContainers", "containers"])];
}
