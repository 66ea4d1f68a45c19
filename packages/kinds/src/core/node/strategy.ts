/** Create and update strategies of Nodes. */

import { hasField } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

/** A Node keeps the status that it registers with. */
export const nodeStrategy: KindRules = {
  keepsStatus: true,
  /** Dynamic kubelet configuration has been removed. */
  prepareCreate(node) {
    if (hasField(node.spec, "configSource")) delete node.spec?.configSource;
    if (hasField(node.status, "config")) delete node.status?.config;
  },
  prepareUpdate(next, current) {
    if (!hasField(current.spec, "configSource")) delete next.spec?.configSource;
  },
};
