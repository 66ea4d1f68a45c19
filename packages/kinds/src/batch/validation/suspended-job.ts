/**
 * A Job's pod template is immutable, except while the Job is suspended and has no pods: then its scheduling
 * directives and its containers' resources may change, each under a feature gate.
 */
import type { FieldErrors, StrategyContext } from "@quorate/schema";
import type { Job } from "@quorate/schema/api/batch/v1";
import type { Container, PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { hasCondition } from "./job-status.ts";

/** Reports one error if an immutable part of the template has changed. */
export function validateTemplateUpdate(
  template: PodTemplateSpec,
  current: Job,
  { gates }: StrategyContext,
  errors: FieldErrors,
): void {
  const { suspend = false, template: old } = current.spec;
  const neverStarted = suspend && current.status.startTime === undefined;
  const isIdle = (neverStarted || (suspend && hasCondition(current, "Suspended"))) && !current.status.active;
  const mayReschedule = gates.isEnabled("MutableSchedulingDirectivesForSuspendedJobs")
    ? isIdle
    : neverStarted;
  const allowed = mayReschedule ? withDirectivesOf(template, old) : old;
  if (isIdle && gates.isEnabled("MutablePodResourcesForSuspendedJobs")) {
    const { containers, initContainers } = template.spec;
    const spec = {
      ...allowed.spec,
      containers: withResourcesOf(containers ?? [], old.spec.containers ?? []),
      initContainers: withResourcesOf(initContainers ?? [], old.spec.initContainers ?? []),
    };
    errors.immutable(template.spec, spec, "spec.template.spec");
  } else errors.immutable(template, allowed, "spec.template");
}

/** The old template with the labels, annotations and scheduling directives of the new one. */
function withDirectivesOf({ metadata, spec }: PodTemplateSpec, old: PodTemplateSpec): PodTemplateSpec {
  const { nodeSelector, tolerations, schedulingGates } = spec;
  const { nodeAffinity: _, ...podAffinities } = old.spec.affinity ?? {};
  const hasAffinity = spec.affinity !== undefined || Object.keys(podAffinities).length > 0;
  const affinity = hasAffinity ? { ...podAffinities, nodeAffinity: spec.affinity?.nodeAffinity } : undefined;
  return {
    metadata: { ...old.metadata, labels: metadata.labels, annotations: metadata.annotations },
    spec: { ...old.spec, nodeSelector, tolerations, schedulingGates, affinity },
  };
}

/** The old containers with the resources of the new ones. */
function withResourcesOf(containers: readonly Container[], old: readonly Container[]): Container[] {
  return old.map((container, index) => ({
    ...container,
    resources: (containers[index] ?? container).resources,
  }));
}
