/**
 * Deletion of namespaces: the first DELETE sets the phase Terminating, and the namespace controller empties
 * it. It is removed only when spec.finalizers has been emptied through the finalize subresource.
 */
import { conflict, type KubernetesObject } from "@quorate/object";
import type { Namespace } from "@quorate/schema/api/core/v1";
import type { DeleteOptions, WriteContext } from "../resource-store.ts";
import { FOREGROUND, ORPHAN } from "../verbs/deletion-finalizers.ts";
import type { KindHooks } from "../verbs/write-environment.ts";

const NAMESPACES = { group: "", resource: "namespaces" };

/** The deletion hooks of namespaces. */
export const namespaceHooks: KindHooks = {
  mayDeleteDuringUpdate: (next) => !hasContent(next),

  checkDeletion(current, { preconditions }) {
    const { metadata } = current;
    for (const [what, key] of [
      ["UID", "uid"],
      ["ResourceVersion", "resourceVersion"],
    ] as const) {
      const wanted = preconditions?.[key];
      if (wanted === undefined || wanted === metadata[key]) continue;
      const requested = `Precondition failed: ${what} in precondition: ${wanted}`;
      const why = `${requested}, ${what} in object meta: ${metadata[key]}`;
      throw conflict(NAMESPACES, metadata.name ?? "", why);
    }
  },

  beginDeletion(current, options, context) {
    if (!current.metadata.deletionTimestamp) return terminating(current, options, context);
    return hasContent(current) ? "wait" : undefined;
  },
};

/** Whether a finalizer of the spec still waits for the namespace's content to go. */
function hasContent(namespace: KubernetesObject): boolean {
  return Boolean((namespace as Namespace).spec?.finalizers?.length);
}

function terminating(
  current: KubernetesObject,
  options: DeleteOptions,
  context: WriteContext,
): KubernetesObject {
  const next = structuredClone(current);
  next.metadata.deletionTimestamp = context.now;
  next.status = { ...next.status, phase: "Terminating" };
  const given = current.metadata.finalizers ?? [];
  const finalizers = given.filter((item) => item !== ORPHAN && item !== FOREGROUND);
  if (wants(options, given, ORPHAN)) finalizers.push(ORPHAN);
  if (wants(options, given, FOREGROUND)) finalizers.push(FOREGROUND);
  if (finalizers.length > 0) next.metadata.finalizers = finalizers;
  else delete next.metadata.finalizers;
  return next;
}

/** Compat: for namespaces, orphanDependents=false means foreground deletion. */
function wants(options: DeleteOptions, given: readonly string[], finalizer: string): boolean {
  const { orphanDependents, propagationPolicy } = options;
  if (orphanDependents !== undefined) return orphanDependents === (finalizer === ORPHAN);
  if (propagationPolicy) return propagationPolicy === (finalizer === ORPHAN ? "Orphan" : "Foreground");
  return given.includes(finalizer);
}
