/** horizontal-pod-autoscaler-controller without metrics: keeps a target between its minimum and maximum. */
import type { Log } from "@quorate/base";
import { type KubernetesObject, numberIn, objectIn, stringIn } from "@quorate/object";
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";

/** `targets`: the caches of the kinds that it scales, by kind. It runs until it is stopped. */
export function autoscalerController(
  autoscalers: ObjectCache,
  targets: ReadonlyMap<string, ObjectCache>,
  log: Log,
): OwnerController {
  const sync = async (autoscaler: KubernetesObject): Promise<undefined> => {
    const { spec, status, metadata } = autoscaler;
    const reference = objectIn(spec, "scaleTargetRef");
    const cache = targets.get(stringIn(reference, "kind"));
    const target = cache?.find(`${metadata.namespace}/${stringIn(reference, "name")}`);
    if (cache === undefined || target === undefined) return;
    const current = numberIn(target.spec, "replicas");
    const bounded = Math.min(Math.max(current, numberIn(spec, "minReplicas")), numberIn(spec, "maxReplicas"));
    // Scaling a target to zero turns its autoscaler off.
    const replicas = current === 0 ? 0 : bounded;
    if (replicas !== current) await cache.patch(target, { spec: { replicas } });
    if (numberIn(status, "currentReplicas") === replicas && numberIn(status, "desiredReplicas") === replicas)
      return;
    await autoscalers.patchStatus(autoscaler, { currentReplicas: replicas, desiredReplicas: replicas });
  };
  const controller = new OwnerController({
    name: "horizontal-pod-autoscaler-controller",
    kind: "HorizontalPodAutoscaler",
    log,
    owners: autoscalers,
    owned: [],
    sync,
  });
  for (const cache of targets.values()) {
    cache.onChange(({ metadata }) => controller.addAll(autoscalers.inNamespace(metadata.namespace)));
  }
  return controller;
}
