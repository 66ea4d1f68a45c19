/** The terms of a pod's affinity and anti-affinity. */
import type { Affinity, PodAffinityTerm } from "@quorate/schema/api/core/v1";

export const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
export const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

/** A term and its path; a preferred one also has a weight, with its own path. */
interface PlacedTerm {
  readonly term: PodAffinityTerm;
  readonly field: string;
  readonly weight?: readonly [value: number, field: string];
}

/** In kube-apiserver's order; `field` is the path of `affinity`. */
export function podAffinityTerms(affinity: Affinity | undefined, field = ""): PlacedTerm[] {
  const placed: PlacedTerm[] = [];
  for (const kind of ["podAffinity", "podAntiAffinity"] as const) {
    affinity?.[kind]?.[REQUIRED]?.forEach((term, index) => {
      placed.push({ term, field: `${field}.${kind}.${REQUIRED}[${index}]` });
    });
    affinity?.[kind]?.[PREFERRED]?.forEach(({ weight, podAffinityTerm: term }, index) => {
      const at = `${field}.${kind}.${PREFERRED}[${index}]`;
      placed.push({ term, field: `${at}.podAffinityTerm`, weight: [weight, `${at}.weight`] });
    });
  }
  return placed;
}
