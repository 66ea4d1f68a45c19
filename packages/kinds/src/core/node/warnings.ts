/** Warnings of Nodes. */
import { cidrWarnings } from "@quorate/object";
import type { Node } from "@quorate/schema/api/core/v1";
import { listWarnings } from "../../generic/warnings.ts";

/** Warns of removed fields and of ambiguous pod CIDRs. */
export function nodeWarnings({ spec = {} }: Node): string[] {
  const found: string[] = [];
  if (spec.configSource) found.push("spec.configSource: the feature is removed");
  if (spec.externalID) found.push("spec.externalID: this field is deprecated, and is unused by Kubernetes");
  found.push(...listWarnings(spec.podCIDRs ?? [], "spec.podCIDRs", cidrWarnings));
  return found;
}
