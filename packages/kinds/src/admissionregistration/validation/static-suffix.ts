/** The name suffix of policies and webhook configurations that are loaded from static manifests. */
import type { KubernetesObject } from "@quorate/object";
import type { FieldErrors, StrategyContext } from "@quorate/schema";

const STATIC_SUFFIX = ".static.k8s.io";

/** Returns a message if the name has the suffix. */
export function checkStaticSuffix(name: string): string[] {
  if (!name.endsWith(STATIC_SUFFIX)) return [];
  const what = "reserved for static manifest-based configurations and cannot be managed via the API";
  return [`names ending with "${STATIC_SUFFIX}" are ${what}`];
}

/** Objects created through the API may not use the suffix. */
export function validateStaticSuffix(
  { metadata }: KubernetesObject,
  { gates }: StrategyContext,
  errors: FieldErrors,
): void {
  if (!gates.isEnabled("ManifestBasedAdmissionControlConfig")) return;
  errors.string("metadata.name", metadata.name ?? "", checkStaticSuffix);
}
