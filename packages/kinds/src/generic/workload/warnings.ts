/** Warnings that the kinds with a pod template share. */
import type { KubernetesObject } from "@quorate/object";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { podSpecWarnings } from "../../core/pod/warnings.ts";
import { nameWarnings } from "../warnings.ts";

/** Whether the write is a create, or an update that changes the spec. Other writes repeat no warnings. */
export function isNewGeneration(object: KubernetesObject, current: KubernetesObject | undefined): boolean {
  return current === undefined || current.metadata.generation !== object.metadata.generation;
}

/** Warns on create of a name that makes a poor pod hostname. */
export function podNameWarnings(object: KubernetesObject, current: KubernetesObject | undefined): string[] {
  return current ? [] : nameWarnings(object, "Pod names and hostnames");
}

/** Warnings of a workload's name and of its spec.template. */
export function workloadWarnings(
  object: KubernetesObject & { spec: { template?: PodTemplateSpec } },
  current: KubernetesObject | undefined,
): string[] {
  if (!isNewGeneration(object, current)) return [];
  return [...podNameWarnings(object, current), ...podSpecWarnings(object.spec.template, "spec.template.")];
}
