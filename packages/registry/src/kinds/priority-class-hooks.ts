/** The two system PriorityClasses cannot be deleted: the pods of a cluster's own components name them. */
import { forbiddenAccess } from "@quorate/object";
import type { KindHooks } from "../verbs/write-environment.ts";

const PRIORITY_CLASSES = { group: "scheduling.k8s.io", resource: "priorityclasses" };

/** The deletion hook of PriorityClasses. */
export const priorityClassHooks: KindHooks = {
  beginDeletion({ metadata: { name } }) {
    if (name !== "system-node-critical" && name !== "system-cluster-critical") return undefined;
    throw forbiddenAccess(PRIORITY_CLASSES, name, "this is a system priority class and cannot be deleted");
  },
};
