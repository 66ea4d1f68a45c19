/**
 * Strategy of Pods: phase and QoS class on create, the scheduling gate's condition, label keys merged into
 * affinity and spread selectors, the writes of status, ephemeralcontainers and resize, and the grace period
 * of a deletion.
 */
import { addToGroup, type Int64, ownField, semanticEqual } from "@quorate/object";
import { FieldErrors, type KindRules, type StrategyContext, wasSentEmpty } from "@quorate/schema";
import type { Container, Pod, PodAffinityTerm, PodStatus } from "@quorate/schema/api/core/v1";
import { podAffinityTerms } from "./affinity-terms.ts";
import {
  APPARMOR_PREFIX,
  appArmorProfileOf,
  appArmorWarning,
  dropInitContainerAnnotations,
} from "./annotations.ts";
import { forEachContainer } from "./containers.ts";
import { completePodResources } from "./pod-level-resources.ts";
import { qosClassOf } from "./qos.ts";
import { validateAppArmor } from "./validation/security-context.ts";

/** An older kubelet that does not know these must not wipe them; an empty list does. */
const EARLIER_STATUS_KEPT = ["qosClass", "observedGeneration"] as const;
const STATUS_KEPT = [
  ...EARLIER_STATUS_KEPT,
  "resourceClaimStatuses" as const,
  ...(["extendedResourceClaimStatus", "nodeAllocatableResourceClaimStatuses"] as const),
  // Later releases have it instead of the one above.
  "extraNodeAllocatableResources" as keyof Pod["status"],
];
const METADATA_KEPT = [
  "labels",
  "annotations",
  "finalizers",
  "ownerReferences",
  "deletionTimestamp",
] as const;

export const podStrategy: KindRules<Pod> = {
  generationOf: ["spec"],

  prepareCreate(pod, context) {
    const { spec } = pod;
    pod.status = { phase: "Pending" };
    if (spec.schedulingGates) {
      pod.status.conditions = [
        {
          type: "PodScheduled",
          status: "False",
          lastProbeTime: null,
          lastTransitionTime: context.now,
          reason: "SchedulingGated",
          message: "Scheduling is blocked due to non-empty scheduling gates",
        },
      ];
    }
    if (spec.affinity || spec.topologySpreadConstraints) mergeLabelKeys(pod, context);
    if (pod.metadata.annotations && spec.os?.name !== "windows") fillAppArmorProfiles(pod, context);
    if (spec.resources) completeResources(pod, context);
    pod.status.qosClass = qosClassOf(spec, context.gates);
  },

  prepareUpdate: keepResources,

  prepareSubresource: {
    status(next, current, { gates }) {
      delete next.metadata.deletionTimestamp;
      copyField(next.metadata, current.metadata, "ownerReferences");
      dropInitContainerAnnotations(next.metadata);
      for (const key of gates.hasChange("ClaimStatusesKept") ? STATUS_KEPT : EARLIER_STATUS_KEPT)
        if (
          next.status[key] === undefined &&
          current.status[key] !== undefined &&
          !wasSentEmpty(next.status, key)
        )
          copyField(next.status, current.status, key);
      keepObservedGenerations(next.status, current.status);
    },
    ephemeralcontainers(next, current) {
      const requested = next.spec;
      resetTo(next, current);
      copyField(next.spec, requested, "ephemeralContainers");
      countGeneration(next, current);
    },
    resize(next, current, context) {
      takeSizes(next, current, context);
      keepResources(next, current, context);
      completeResources(next, context);
      countGeneration(next, current);
    },
  },

  graceSeconds({ spec, status: { phase } }, requested) {
    if (!spec.nodeName || phase === "Failed" || phase === "Succeeded") return 0;
    const seconds = requested ?? Number(spec.terminationGracePeriodSeconds ?? 0);
    return seconds < 0 ? 1 : seconds;
  },
};

function copyField<Holder>(into: Holder, from: Holder, key: keyof Holder): void {
  if (from[key] !== undefined) into[key] = from[key];
  else if (into[key] !== undefined) delete into[key];
}

/** `next` gets everything from `current`, with a shallow copy of the spec. */
function resetTo(next: Pod, current: Pod): void {
  next.spec = { ...current.spec };
  next.status = current.status;
  for (const key of METADATA_KEPT) copyField(next.metadata, current.metadata, key);
}

function countGeneration(next: Pod, current: Pod): void {
  if (!semanticEqual(next.spec, current.spec)) {
    next.metadata.generation = Number(current.metadata.generation ?? 0) + 1;
  }
}

/** A client that does not know pod-level resources must not remove them. */
function keepResources({ spec }: Pod, current: Pod, { gates }: StrategyContext): void {
  if (!spec.resources && gates.isEnabled("PodLevelResourcesFixDefaulting"))
    copyField(spec, current.spec, "resources");
}

function completeResources({ spec }: Pod, { gates }: StrategyContext): void {
  if (gates.isEnabled("PodLevelResources") && gates.isEnabled("PodLevelResourcesFixDefaulting")) {
    completePodResources(spec);
  }
}

/** Keeps only the sizes of `next`. Added, removed or renamed containers stay, for validation to reject. */
function takeSizes(next: Pod, current: Pod, { gates }: StrategyContext): void {
  const requested = next.spec;
  const lists = ["containers", "initContainers"] as const;
  if (lists.some((list) => requested[list]?.length !== current.spec[list]?.length)) return;
  resetTo(next, current);
  if (gates.isEnabled("InPlacePodLevelResourcesVerticalScaling"))
    copyField(next.spec, requested, "resources");
  if (gates.isEnabled("InPlacePodVerticalScalingMemoryBackedVolumes"))
    copyField(next.spec, requested, "volumes");
  for (const list of lists) {
    const [wanted, old] = [requested[list], current.spec[list]];
    if (!wanted || !old) continue;
    const isReordered = wanted.some(({ name }, index) => name !== old[index]!.name);
    next.spec[list] = isReordered
      ? wanted
      : old.map((container, index) => resized(container, wanted[index]!));
  }
}

function resized(container: Container, wanted: Container): Container {
  const copy = { ...container, resources: wanted.resources };
  copyField(copy, wanted, "resizePolicy");
  return copy;
}

/** Conditions of one type are matched with the old ones in their order. */
function keepObservedGenerations({ conditions }: PodStatus, { conditions: before }: PodStatus): void {
  if (!conditions?.some((one) => !one.observedGeneration) || !before?.some((one) => one.observedGeneration))
    return;
  const known = new Map<string, (Int64 | undefined)[]>();
  for (const { type, observedGeneration } of [...before].reverse())
    addToGroup(known, type, observedGeneration);
  for (const condition of conditions) {
    const generation = known.get(condition.type)?.pop();
    if (generation) condition.observedGeneration ||= generation;
  }
}

/** A valid AppArmor annotation becomes the container's appArmorProfile, unless a field says so already. */
function fillAppArmorProfiles({ metadata, spec }: Pod, context: StrategyContext): void {
  forEachContainer(spec, "", (container) => {
    const key = APPARMOR_PREFIX + container.name;
    const annotation = metadata.annotations?.[key];
    if (annotation === undefined || container.securityContext?.appArmorProfile) return;
    const appArmorProfile = appArmorProfileOf(annotation);
    const errors = new FieldErrors();
    validateAppArmor(appArmorProfile, "", errors);
    if (appArmorProfile && errors.list.length === 0) {
      if (semanticEqual(appArmorProfile, spec.securityContext?.appArmorProfile)) return;
      container.securityContext = { ...container.securityContext, appArmorProfile };
    }
    context.warn?.(appArmorWarning("metadata.annotations", key));
  });
}

/** matchLabelKeys and mismatchLabelKeys become expressions on the pod's own label values. */
function mergeLabelKeys({ metadata, spec }: Pod, { gates }: StrategyContext): void {
  for (const { term } of podAffinityTerms(spec.affinity)) mergeTerm(term, metadata.labels);
  if (!gates.isEnabled("MatchLabelKeysInPodTopologySpread")) return;
  if (!gates.isEnabled("MatchLabelKeysInPodTopologySpreadSelectorMerge")) return;
  for (const constraint of spec.topologySpreadConstraints ?? []) mergeTerm(constraint, metadata.labels);
}

function mergeTerm(term: PodAffinityTerm, labels: Readonly<Record<string, string>> | undefined): void {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = term;
  const expressionsOf = (keys: string[], operator: string) =>
    keys.flatMap((key) => {
      const value = ownField(labels, key);
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    });
  const added = [...expressionsOf(matchLabelKeys, "In"), ...expressionsOf(mismatchLabelKeys, "NotIn")];
  if (labelSelector === undefined || added.length === 0) return;
  term.labelSelector = {
    ...labelSelector,
    matchExpressions: [...(labelSelector.matchExpressions ?? []), ...added],
  };
}
