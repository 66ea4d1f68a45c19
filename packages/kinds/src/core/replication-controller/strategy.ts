/** Create and update strategies of ReplicationControllers. */
import type { KindRules } from "@quorate/schema";

/** Replication controllers keep their pods on deletion unless the client says otherwise. */
export const replicationControllerStrategy: KindRules = {
  generationOf: ["spec"],
  defaultPropagation: "Orphan",
};
