/** The name suffix of policies and webhook configurations that are loaded from static manifests. */
import type { KubernetesObject } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";

const STATIC_SUFFIX = ".static.k8s.io";

/** Objects created through the API may not use the suffix. */
export function validateStaticSuffix({ metadata }: KubernetesObject, errors: FieldErrors): void {
  const { name = "" } = metadata;
  if (!name.endsWith(STATIC_SUFFIX)) return;
  const what = "reserved for static manifest-based configurations and cannot be managed via the API";
  errors.invalid("metadata.name", name, `names ending with "${STATIC_SUFFIX}" are ${what}`);
}
