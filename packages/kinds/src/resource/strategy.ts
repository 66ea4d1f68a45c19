/** Create and update strategies of the kinds of Dynamic Resource Allocation (DRA). */

import { objectIn, stringIn } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

/** A new effect starts a new time. */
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
