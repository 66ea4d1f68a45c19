/**
 * Strategy of Namespaces: created Active with the `kubernetes` finalizer, which only the finalize subresource
 * removes, and always labelled with their name.
 */
import { type KubernetesObject, stringsIn } from "@quorate/object";
import { type KindRules, labelName } from "@quorate/schema";

/** The finalizer that the namespace controller removes when all content is gone. */
const NAMESPACE_FINALIZER = "kubernetes";
const NAME_LABEL = "kubernetes.io/metadata.name";

function labelWithName(namespace: KubernetesObject): void {
  const { name } = namespace.metadata;
  if (name) namespace.metadata.labels = { ...namespace.metadata.labels, [NAME_LABEL]: name };
}

export const namespaceStrategy: KindRules = {
  checkName: labelName,
  settle: labelWithName,

  prepareCreate(namespace) {
    namespace.status = { phase: "Active" };
    const finalizers = stringsIn(namespace.spec, "finalizers");
    if (!finalizers.includes(NAMESPACE_FINALIZER)) {
      namespace.spec = { ...namespace.spec, finalizers: [...finalizers, NAMESPACE_FINALIZER] };
    }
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
