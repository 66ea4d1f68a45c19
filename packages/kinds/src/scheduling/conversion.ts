/** Conversion of Workloads and PodGroups in v1alpha1 and v1alpha2, which only earlier releases serve. */
import { lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type { Conversion } from "../api-group.ts";

const STORED = "scheduling.k8s.io/v1beta1";

type Change = (spec: JsonObject) => JsonObject;

const itemsOf = (list: unknown) => (list ?? undefined) as JsonObject[] | undefined;

/** In v1alpha2 these fields need WorkloadAwarePreemption, which cannot be enabled. */
const withoutPreemption: Change = ({
  disruptionMode: _mode,
  priorityClassName: _name,
  priority: _,
  ...rest
}) => rest;

const groupsToTemplates: Change = ({ podGroups, ...spec }) => ({
  ...spec,
  podGroupTemplates: itemsOf(podGroups)?.map(({ name, policy }) => ({ name, schedulingPolicy: policy })),
});

const templatesToGroups: Change = ({ podGroupTemplates, ...spec }) => ({
  ...spec,
  podGroups: itemsOf(podGroupTemplates)?.map(({ name, schedulingPolicy }) => ({
    name,
    policy: schedulingPolicy,
  })),
});

const plainTemplates: Change = (spec) => ({
  ...spec,
  podGroupTemplates: itemsOf(spec.podGroupTemplates)?.map(withoutPreemption),
});

const toWorkloadRef: Change = ({ podGroupTemplateRef: reference, ...spec }) => {
  const workload = (reference as JsonObject | null)?.workload as JsonObject | undefined;
  const workloadRef = { workloadName: workload?.workloadName, templateName: workload?.podGroupTemplateName };
  return { ...withoutPreemption(spec), workloadRef: reference ? workloadRef : undefined };
};

const fromWorkloadRef: Change = ({ workloadRef, ...spec }) => {
  const { workloadName, templateName } = (workloadRef ?? {}) as JsonObject;
  const workload = workloadName || templateName ? { workloadName, podGroupTemplateName: templateName } : null;
  return { ...withoutPreemption(spec), podGroupTemplateRef: workloadRef ? { workload } : null };
};

function bothWays(kind: string, version: string, to: Change, from: Change): Record<string, Conversion> {
  const own = `scheduling.k8s.io/${version}`;
  const ofSpec =
    (change: Change): Conversion =>
    (_schema, object) => ({ ...object, spec: change((object.spec ?? {}) as JsonObject) });
  return { [`${kind} ${own} ${STORED}`]: ofSpec(to), [`${kind} ${STORED} ${own}`]: ofSpec(from) };
}

/** By `Kind from to`. */
export const schedulingConversions: Record<string, Conversion> = lookupTable({
  ...bothWays("Workload", "v1alpha1", groupsToTemplates, templatesToGroups),
  ...bothWays("Workload", "v1alpha2", plainTemplates, plainTemplates),
  ...bothWays("PodGroup", "v1alpha2", toWorkloadRef, fromWorkloadRef),
});
