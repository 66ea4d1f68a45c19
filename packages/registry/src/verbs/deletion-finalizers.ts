/** The finalizers of an object being deleted: the garbage collector's two follow the propagation policy. */
import type { KubernetesObject } from "@quorate/object";
import type { KindStrategy } from "@quorate/schema";
import type { DeleteOptions } from "../resource-store.ts";

/** Holds an owner until its dependents have been orphaned. */
export const ORPHAN = "orphan";
/** Holds an owner until its dependents are gone. */
export const FOREGROUND = "foregroundDeletion";

/** `fallback` is the kind's policy where neither the client nor a finalizer specifies one. */
export function deletionFinalizers(
  { metadata }: KubernetesObject,
  options: DeleteOptions,
  fallback: KindStrategy["defaultPropagation"] = "Background",
): string[] {
  const given = metadata.finalizers ?? [];
  const policy = fallback === "Unsupported" ? "Background" : policyOf(given, options, fallback);
  const kept = given.filter((finalizer) => finalizer !== ORPHAN && finalizer !== FOREGROUND);
  if (policy === "Orphan") kept.push(ORPHAN);
  if (policy === "Foreground") kept.push(FOREGROUND);
  return kept;
}

function policyOf(
  finalizers: readonly string[],
  options: DeleteOptions,
  fallback: "Orphan" | "Background",
): "Orphan" | "Background" | "Foreground" {
  if (options.orphanDependents !== undefined) return options.orphanDependents ? "Orphan" : "Background";
  if (options.propagationPolicy) return options.propagationPolicy;
  for (const finalizer of finalizers) {
    if (finalizer === ORPHAN) return "Orphan";
    if (finalizer === FOREGROUND) return "Foreground";
  }
  return fallback;
}
