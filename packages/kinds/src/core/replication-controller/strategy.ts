/** Create and update strategies of ReplicationControllers. */
import type { KindRules } from "@quorate/schema";

/** Deleting a ReplicationController orphans its pods by default. */
export const replicationControllerStrategy: KindRules = {
  generationOf: ["spec"],
  defaultPropagation: "Orphan",
};
