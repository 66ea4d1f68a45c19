/** disruption-controller: computes the status of PodDisruptionBudgets, by which evictions are allowed. */
import type { Log } from "@quorate/base";
import {
  fieldOf,
  formatTime,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  numberIn,
  objectsIn,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { isReady } from "./pods-of-template.ts";

/** An evicted pod that is not deleted within this time counts as healthy again. */
const DELETION_TIMEOUT_MS = 120_000;
const CONDITION = "DisruptionAllowed";

/** `workloads`: the caches of the kinds with `spec.replicas`. It runs until it is stopped. */
export function disruptionController(
  budgets: ObjectCache,
  pods: ObjectCache,
  workloads: readonly ObjectCache[],
  log: Log,
): OwnerController {
  const controller = new OwnerController({
    name: "disruption-controller",
    kind: "PodDisruptionBudget",
    log,
    owners: budgets,
    owned: [],
    podCountOf: ({ metadata }) => pods.countIn(metadata.namespace),
    sync: (budget) => sync(budget, budgets, pods, workloads),
  });
  for (const cache of [pods, ...workloads]) {
    cache.onChange(({ metadata }) => controller.addAll(budgets.inNamespace(metadata.namespace)));
  }
  return controller;
}

async function sync(
  budget: KubernetesObject,
  budgets: ObjectCache,
  pods: ObjectCache,
  workloads: readonly ObjectCache[],
): Promise<number | undefined> {
  const { metadata, spec, status } = budget;
  const selector = labelSelectorFrom(fieldOf(spec, "selector") as LabelSelectorSpec | undefined);
  const selected = pods
    .inNamespace(metadata.namespace)
    .filter((pod) => selector.matches(pod.metadata.labels));
  const staying = selected.filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const evicted = stringMapIn(status, "disruptedPods");
  const pending = Object.keys(evicted).filter(
    (name) =>
      Date.now() - Date.parse(evicted[name]!) < DELETION_TIMEOUT_MS &&
      staying.some((pod) => pod.metadata.name === name),
  );
  const done = Object.keys(evicted).filter((name) => !pending.includes(name));
  const currentHealthy = staying.filter(
    (pod) => isReady(pod) && !pending.includes(pod.metadata.name!),
  ).length;
  const { expectedPods, desiredHealthy } = targetOf(budget, selected, workloads);
  const disruptionsAllowed = expectedPods > 0 ? Math.max(currentHealthy - desiredHealthy, 0) : 0;
  const observedGeneration = metadata.generation ?? 0;
  const counts = { expectedPods, desiredHealthy, currentHealthy, disruptionsAllowed, observedGeneration };
  if (done.length > 0 || Object.entries(counts).some(([name, value]) => numberIn(status, name) !== value)) {
    const before = objectsIn(status, "conditions").find((one) => stringIn(one, "type") === CONDITION);
    const [text, reason] =
      disruptionsAllowed > 0 ? ["True", "SufficientPods"] : ["False", "InsufficientPods"];
    const lastTransitionTime =
      stringIn(before, "status") === text ? stringIn(before, "lastTransitionTime") : formatTime(Date.now());
    const condition = {
      type: CONDITION,
      status: text,
      reason,
      message: "",
      observedGeneration,
      lastTransitionTime,
    };
    const disruptedPods = pending.length > 0 ? Object.fromEntries(done.map((name) => [name, null])) : null;
    // Safety: without the precondition, this could give back what a concurrent eviction has taken.
    await budgets.patchStatus(
      budget,
      { ...counts, disruptedPods, conditions: [condition] },
      metadata.resourceVersion,
    );
  }
  return pending.length > 0 ? DELETION_TIMEOUT_MS : undefined;
}

function targetOf(
  { spec }: KubernetesObject,
  pods: readonly KubernetesObject[],
  workloads: readonly ObjectCache[],
) {
  const [min, max] = [fieldOf(spec, "minAvailable"), fieldOf(spec, "maxUnavailable")];
  if (typeof min === "number") return { expectedPods: pods.length, desiredHealthy: min };
  if (min === undefined && max === undefined) return { expectedPods: 0, desiredHealthy: 0 };
  const expectedPods = scaleOf(pods, workloads);
  const count = (value: unknown) =>
    typeof value === "number" ? value : Math.ceil((Number.parseInt(String(value), 10) * expectedPods) / 100);
  return {
    expectedPods,
    desiredHealthy: max === undefined ? count(min) : Math.max(expectedPods - count(max), 0),
  };
}

/** The replicas of the pods' workloads. A pod of another controller counts as one, a bare pod as none. */
function scaleOf(pods: readonly KubernetesObject[], workloads: readonly ObjectCache[]): number {
  const ownerUid = ({ metadata }: KubernetesObject) =>
    metadata.ownerReferences?.find((one) => one.controller)?.uid;
  const ownerOf = (object: KubernetesObject) =>
    workloads.map((cache) => cache.findByUid(ownerUid(object) ?? "")).find((one) => one !== undefined);
  const scales = new Map<KubernetesObject, number>();
  for (const pod of pods) {
    const owner = ownerOf(pod);
    // All ReplicaSets of a Deployment count as that Deployment.
    const top = owner && (ownerOf(owner) ?? owner);
    if (top !== undefined) scales.set(top, numberIn(top.spec, "replicas"));
    else if (ownerUid(pod) !== undefined) scales.set(pod, 1);
  }
  return [...scales.values()].reduce((sum, scale) => sum + scale, 0);
}
