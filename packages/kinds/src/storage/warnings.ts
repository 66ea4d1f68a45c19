/** Warnings of StorageClasses, CSIDrivers and CSIStorageCapacities. */
import { semanticEqual } from "@quorate/object";
import type { CSIDriver, CSIStorageCapacity, StorageClass } from "@quorate/schema/api/storage/v1";
import { nodeLabelMessage, nodeLabelSelectorWarnings } from "../core/node/deprecated-labels.ts";
import type { Warnings } from "../generic/warnings.ts";

/** Warns of new token requests whose tokens would be passed in volume attributes. */
export const csiDriverWarnings: Warnings<CSIDriver> = ({ spec }, current, { gates }) => {
  if (!gates.hasChange("TokenInSecretsWarning")) return [];
  if (!spec.tokenRequests?.length || spec.serviceAccountTokenInSecrets !== undefined) return [];
  if (semanticEqual(spec.tokenRequests, current?.spec.tokenRequests)) return [];
  return [
    "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible " +
      "logging of tokens in volume attributes",
  ];
};

/** Warns of deprecated node labels in allowedTopologies. */
export function storageClassWarnings({ allowedTopologies = [] }: StorageClass): string[] {
  return allowedTopologies.flatMap(({ matchLabelExpressions = [] }, index) =>
    matchLabelExpressions.flatMap(({ key }, position) => {
      const message = nodeLabelMessage(key);
      return message
        ? [`allowedTopologies[${index}].matchLabelExpressions[${position}].key: ${message}`]
        : [];
    }),
  );
}

/** Warns of deprecated node labels in nodeTopology. */
export function storageCapacityWarnings({ nodeTopology = {} }: CSIStorageCapacity): string[] {
  return nodeLabelSelectorWarnings(nodeTopology, "nodeTopology");
}
