/** What tells policies and webhook configurations of files from those of the API. */
import type { KubernetesObject } from "@quorate/object";
import type { Findings } from "@quorate/schema";

const STATIC_SUFFIX = ".static.k8s.io";

/** Names of configurations that come from files are not for objects. */
export function validateStaticSuffix({ metadata }: KubernetesObject, findings: Findings): void {
  const { name = "" } = metadata;
  if (!name.endsWith(STATIC_SUFFIX)) return;
  const what = "reserved for static manifest-based configurations and cannot be managed via the API";
  findings.invalid("metadata.name", name, `names ending with "${STATIC_SUFFIX}" are ${what}`);
}
