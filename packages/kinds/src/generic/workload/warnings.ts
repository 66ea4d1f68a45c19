/** Warnings of all kinds with a pod template. */
import { type JsonObject, type KubernetesObject, objectIn } from "@quorate/object";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { podSpecWarnings } from "../../core/pod/warnings.ts";
import { nameWarnings, type Warnings } from "../warnings.ts";

function isSame(object: KubernetesObject, current: KubernetesObject | undefined): boolean {
  return current !== undefined && current.metadata.generation === object.metadata.generation;
}

/** Warnings of a kind whose pod template `at` returns. */
export function templateWarnings(
  at: (object: KubernetesObject) => JsonObject,
  field: string,
  isNamed = true,
): Warnings {
  return (object, current) => {
    if (isSame(object, current)) return [];
    const names = isNamed && !current ? nameWarnings(object, "Pod names and hostnames") : [];
    return [...names, ...podSpecWarnings(at(object) as PodTemplateSpec, field)];
  };
}

/** The pod template at spec.template. */
export const templateOf = (object: KubernetesObject): JsonObject => objectIn(object.spec, "template");
/** Warnings of a workload's name and of its spec.template. */
export const workloadWarnings = templateWarnings(templateOf, "spec.template.");
