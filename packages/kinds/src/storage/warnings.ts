/** Warnings of StorageClasses and CSIDrivers. */

import { fieldOf, hasField, jsonEqual, objectsIn, stringIn } from "@quorate/object";
import { nodeLabelMessage } from "../core/node/deprecated-labels.ts";
import type { Warnings } from "../generic/warnings.ts";

/** Warns of token requests whose tokens would be passed in volume attributes. */
export const csiDriverWarnings: Warnings = ({ spec }, current) => {
  const requests = fieldOf(spec, "tokenRequests");
  const isNews = !current || !jsonEqual(requests ?? [], fieldOf(current.spec, "tokenRequests") ?? []);
  if (!isNews || objectsIn(spec, "tokenRequests").length === 0) return [];
  if (hasField(spec, "serviceAccountTokenInSecrets")) return [];
  return [
    "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible " +
      "logging of tokens in volume attributes",
  ];
};

/** Warns of deprecated node labels in allowedTopologies. */
export const storageClassWarnings: Warnings = (object) =>
  objectsIn(object, "allowedTopologies").flatMap((topology, i) =>
    objectsIn(topology, "matchLabelExpressions").flatMap((expression, j) => {
      const message = nodeLabelMessage(stringIn(expression, "key"));
      return message === undefined
        ? []
        : [`allowedTopologies[${i}].matchLabelExpressions[${j}].key: ${message}`];
    }),
  );
