/** Strategy of DeviceTaintRules (Dynamic Resource Allocation). */

import { objectIn, stringIn } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

/** Changing the effect resets timeAdded, unless the client changed that too. */
export const deviceTaintRuleStrategy: KindRules = {
  generationOf: ["spec"],
  statusResetsMetadata: true,
  prepareUpdate(next, current, context) {
    const taint = objectIn(next.spec, "taint");
    const old = objectIn(current.spec, "taint");
    if (stringIn(taint, "effect") !== stringIn(old, "effect") && taint.timeAdded === old.timeAdded) {
      next.spec = { ...next.spec, taint: { ...taint, timeAdded: context.now } };
    }
  },
};
