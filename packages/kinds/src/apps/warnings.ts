/** Warnings of StatefulSets and DaemonSets. */
import { semanticEqual } from "@quorate/object";
import type { DaemonSet, StatefulSet } from "@quorate/schema/api/apps/v1";
import { byteFraction } from "../core/pod/container-warnings.ts";
import { podSpecWarnings } from "../core/pod/warnings.ts";
import { isNewGeneration } from "../generic/workload/warnings.ts";

/** Warnings of a new or changed pod template. */
export function daemonSetWarnings({ spec }: DaemonSet, current: DaemonSet | undefined): string[] {
  if (current && semanticEqual(spec.template, current.spec.template)) return [];
  return podSpecWarnings(spec.template, "spec.template.");
}

/** Those of the claim templates and the history limit are repeated on every update. */
export function statefulSetWarnings(set: StatefulSet, current: StatefulSet | undefined): string[] {
  const { template, volumeClaimTemplates = [], revisionHistoryLimit = 0 } = set.spec;
  const found = isNewGeneration(set, current) ? podSpecWarnings(template, "spec.template.") : [];
  volumeClaimTemplates.forEach(({ spec: { resources } }, index) => {
    // Compat: these are kube-apiserver's paths.
    const field = `spec.volumeClaimTemplates[${index}]${current ? ".Spec" : ""}.resources`;
    found.push(...byteFraction(resources.requests ?? {}, "storage", `${field}.requests`));
    found.push(...byteFraction(resources.limits ?? {}, "storage", `${field}.limits`));
  });
  if (revisionHistoryLimit < 0) {
    const detail = "a negative value retains all historical revisions; a value >= 0 is recommended";
    found.push(`spec.revisionHistoryLimit: ${detail}`);
  }
  return found;
}
