/** Deprecated node labels, and the warnings for selectors that use them. */
import type { NodeSelectorTerm } from "@quorate/schema/api/core/v1";
import type { LabelSelector } from "@quorate/schema/api/meta/v1";

const MESSAGES: ReadonlyMap<string, string> = new Map([
  ["beta.kubernetes.io/arch", 'deprecated since v1.14; use "kubernetes.io/arch" instead'],
  ["beta.kubernetes.io/os", 'deprecated since v1.14; use "kubernetes.io/os" instead'],
  [
    "failure-domain.beta.kubernetes.io/region",
    'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  ],
  [
    "failure-domain.beta.kubernetes.io/zone",
    'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  ],
  [
    "beta.kubernetes.io/instance-type",
    'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  ],
  ["app.kubernetes.io/created-by", "deprecated since v1.9"],
  [
    "scheduler.alpha.kubernetes.io/preferAvoidPods",
    "deprecated since v1.22; use Taints and Tolerations instead",
  ],
  ["node-role.kubernetes.io/master", 'use "node-role.kubernetes.io/control-plane" instead'],
]);

/** The deprecation message of a label; undefined if it is not deprecated. */
export function nodeLabelMessage(key: string): string | undefined {
  return MESSAGES.get(key);
}

/** Warnings of one term of a node selector. */
export function nodeSelectorTermWarnings(term: NodeSelectorTerm, field: string): string[] {
  return (term.matchExpressions ?? []).flatMap(({ key }, index) => {
    const message = nodeLabelMessage(key);
    return message === undefined ? [] : [`${field}.matchExpressions[${index}].key: ${key} is ${message}`];
  });
}

/** Warnings of a label selector over nodes. */
export function nodeLabelSelectorWarnings(selector: LabelSelector, field: string): string[] {
  const ofLabels = Object.keys(selector.matchLabels ?? {}).flatMap((key) => {
    const message = nodeLabelMessage(key);
    return message === undefined ? [] : [`${field}.matchLabels.${key}: ${message}`];
  });
  return [...nodeSelectorTermWarnings(selector, field), ...ofLabels];
}
