/** Create and update strategies of Nodes. */

import { hasField } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

/** Nodes bring their own status when they register. */
export const nodeStrategy: KindRules = {
  keepsStatus: true,
  /** Kubelets are not configured that way any more. */
  prepareCreate(node) {
    if (hasField(node.spec, "configSource")) delete node.spec?.configSource;
    if (hasField(node.status, "config")) delete node.status?.config;
  },
  prepareUpdate(next, current) {
    if (!hasField(current.spec, "configSource")) delete next.spec?.configSource;
  },
};
