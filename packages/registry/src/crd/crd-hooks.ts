/**
 * Deletion of CRDs: the first DELETE marks a CRD as terminating, and a finalizer holds it until the
 * controller has removed all its custom resources.
 */
import { conflict, type JsonObject, type KubernetesObject, objectsIn } from "@quorate/object";
import type { KindHooks } from "../verbs/write-environment.ts";

const CRDS = { group: "apiextensions.k8s.io", resource: "customresourcedefinitions" };
const CLEANUP = "customresourcecleanup.apiextensions.k8s.io";

/** The deletion hooks of CRDs. */
export const crdHooks: KindHooks = {
  checkDeletion({ metadata }, { preconditions }) {
    for (const [what, key] of [
      ["UID", "uid"],
      ["ResourceVersion", "resourceVersion"],
    ] as const) {
      const wanted = preconditions?.[key];
      if (wanted === undefined || wanted === metadata[key]) continue;
      const requested = `precondition failed: ${what} in precondition: ${wanted}`;
      throw conflict(CRDS, metadata.name ?? "", `${requested}, ${what} in object meta: ${metadata[key]}`);
    }
  },

  beginDeletion(current, _options, context) {
    if (current.metadata.deletionTimestamp) return undefined;
    const next = structuredClone(current);
    const { metadata } = next;
    metadata.deletionTimestamp = context.now;
    const finalizers = metadata.finalizers ?? [];
    metadata.finalizers = finalizers.includes(CLEANUP) ? finalizers : [...finalizers, CLEANUP];
    next.status = { ...next.status, conditions: withTerminating(next, context.now) };
    return next;
  },
};

function withTerminating(definition: KubernetesObject, now: string): JsonObject[] {
  const others = objectsIn(definition.status, "conditions").filter(({ type }) => type !== "Terminating");
  return [
    ...others,
    {
      type: "Terminating",
      status: "True",
      lastTransitionTime: now,
      reason: "InstanceDeletionPending",
      message: "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
    },
  ];
}
