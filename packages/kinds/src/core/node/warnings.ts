/** Warnings of Nodes. */

import { cidrWarnings, hasField, stringIn, stringsIn } from "@quorate/object";
import { listWarnings, type Warnings } from "../../generic/warnings.ts";

/** Warns of removed fields and of ambiguous pod CIDRs. */
export const nodeWarnings: Warnings = ({ spec }) => {
  const found: string[] = [];
  if (hasField(spec, "configSource")) found.push("spec.configSource: the feature is removed");
  if (stringIn(spec, "externalID")) {
    found.push("spec.externalID: this field is deprecated, and is unused by Kubernetes");
  }
  found.push(...listWarnings(stringsIn(spec, "podCIDRs"), "spec.podCIDRs", cidrWarnings));
  return found;
};
