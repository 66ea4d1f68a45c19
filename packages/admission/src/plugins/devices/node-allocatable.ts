/** A device may map to node resources (CPU, memory) only on nodes whose kubelets account for that. */

import type { FeatureGates } from "@quorate/base/feature-gates";
import { badRequest, invalid, LabelSelector, textOf } from "@quorate/object";
import { type ObjectLookup, timeSliced } from "@quorate/registry";
import type { Node, NodeSelectorRequirement, NodeSelectorTerm } from "@quorate/schema/api/core/v1";
import type { ResourceSliceSpec } from "@quorate/schema/api/resource/v1";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";

const OPERATORS = {
  In: "in",
  NotIn: "notin",
  Exists: "exists",
  DoesNotExist: "!",
  Gt: "gt",
  Lt: "lt",
} as const;

/** Throws a 403 if such a device of a valid ResourceSlice is on a node that does not declare the feature. */
export async function requireNodeSupport(
  request: AdmissionRequest,
  objects: ObjectLookup,
  gates: FeatureGates,
): Promise<void> {
  const feature = `DRA${gates.hasChange("ExtraResourcesDeclared") ? "Extra" : ""}NodeAllocatableResources`;
  const lacksFeature = (node: Node) => !node.status?.declaredFeatures?.includes(feature);
  const spec = request.object!.spec as ResourceSliceSpec;
  const devices = (spec.devices ?? []).filter(
    (device) => Object.keys(device.nodeAllocatableResources ?? {}).length > 0,
  );
  let unsupported: Node[] | undefined;
  // Bound: a slice has at most 128 devices, and the nodes are listed once.
  for (const device of spec.perDeviceNodeSelection ? devices : devices.slice(0, 1)) {
    const { nodeName, nodeSelector } = spec.perDeviceNodeSelection ? device : spec;
    let node: Node | undefined;
    if (nodeName) {
      node = (await objects.find("", "nodes", "", nodeName))?.decodeSparsely() as Node | undefined;
      if (node === undefined) throw deny(request, `node "${nodeName}" not found for device "${device.name}"`);
    } else {
      const terms = nodeSelector?.nodeSelectorTerms?.map(matcherOf);
      unsupported ??= await nodesThat(lacksFeature, objects);
      node = unsupported.find((one) => terms?.some((matches) => matches(one)) ?? true);
    }
    if (node !== undefined && lacksFeature(node)) {
      throw deny(request, `node "${node.metadata.name}" does not support ${feature} feature`);
    }
  }
}

async function nodesThat(test: (node: Node) => boolean, objects: ObjectLookup): Promise<Node[]> {
  const nodes: Node[] = [];
  for await (const stored of timeSliced(await objects.listStored("", "nodes"))) {
    const node = stored.decodeSparsely() as Node;
    if (test(node)) nodes.push(node);
  }
  return nodes;
}

/** An empty term matches no node. */
function matcherOf(term: NodeSelectorTerm, index: number): (node: Node) => boolean {
  const { matchExpressions = [], matchFields = [] } = term;
  if (matchExpressions.length + matchFields.length === 0) return () => false;
  for (const [at, { operator, values: [value = ""] = [] }] of matchExpressions.entries()) {
    if ((operator !== "Gt" && operator !== "Lt") || /^[+-]?\d+$/.test(value)) continue;
    const field = `nodeSelectorTerms[${index}].matchExpressions[${at}].values[0]`;
    const error = invalid(field, value, "for 'Gt', 'Lt' operators, the value must be an integer");
    throw badRequest(`failed to create node selector: ${textOf(error)}`);
  }
  const [labels, fields] = [selectorOf(matchExpressions), selectorOf(matchFields)];
  return ({ metadata }) =>
    labels.matches(metadata.labels) && fields.matches({ "metadata.name": metadata.name ?? "" });
}

function selectorOf(requirements: readonly NodeSelectorRequirement[]): LabelSelector {
  return new LabelSelector(
    requirements.map(({ key = "", operator, values = [] }) => ({
      key,
      operator: OPERATORS[operator as keyof typeof OPERATORS],
      values,
    })),
  );
}
