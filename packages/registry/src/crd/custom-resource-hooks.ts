/** Hooks of custom resources: creation is rejected while the CRD is terminating. */
import { forbiddenAccess } from "@quorate/object";
import type { Kind, ResourceTable } from "@quorate/schema";
import type { KindHooks } from "../verbs/write-environment.ts";

const NO_HOOKS: KindHooks = {};

/** The hooks of one version of a custom resource. */
export function customResourceHooks(resource: ResourceTable, { versions }: Kind): KindHooks {
  if (!versions?.isTerminating) return NO_HOOKS;
  return {
    companions: (next, current) => {
      if (next === undefined || current !== undefined) return [];
      const why = "create not allowed while custom resource definition is terminating";
      throw forbiddenAccess(resource, next.metadata.name ?? "", why);
    },
  };
}
