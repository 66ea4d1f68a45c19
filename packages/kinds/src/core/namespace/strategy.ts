/**
 * Strategy of Namespaces: created Active with the `kubernetes` finalizer, which only the finalize subresource
 * removes, and always labelled with their name.
 */
import { type KindRules, labelName } from "@quorate/schema";
import type { Namespace } from "@quorate/schema/api/core/v1";
import { labelWithName } from "./defaults.ts";

/** The finalizer that the namespace controller removes when all content is gone. */
const NAMESPACE_FINALIZER = "kubernetes";

/** Prepares a Namespace for each of its writes. */
export const namespaceStrategy: KindRules<Namespace> = {
  checkName: labelName,
  settle: labelWithName,

  prepareCreate(namespace) {
    namespace.status = { phase: "Active" };
    const finalizers = namespace.spec?.finalizers ?? [];
    if (!finalizers.includes(NAMESPACE_FINALIZER))
      namespace.spec = { finalizers: [...finalizers, NAMESPACE_FINALIZER] };
    labelWithName(namespace);
  },

  prepareUpdate(next, current) {
    next.spec = current.spec ?? {};
    labelWithName(next);
  },

  prepareSubresource: {
    status: labelWithName,
    finalize(next, current) {
      next.status = current.status ?? {};
      labelWithName(next);
    },
  },
};
