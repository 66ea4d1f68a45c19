/** Printer columns of CustomResourceDefinitions (CRDs). */

import { objectIn, objectsIn, stringIn, stringsIn } from "@quorate/object";
import { type CellPrinter, createdAtCell, hasTrueCondition, nameOf } from "../generic/columns.ts";

/** All that the cells read: not the schemas, which are most of a CRD. */
export const CRD_PRINTED_FIELDS = {
  metadata: { name: true, creationTimestamp: true },
  spec: { group: true, names: true, scope: true, versions: { name: true, served: true, storage: true } },
  status: { conditions: { type: true, status: true } },
} as const;

/** The cells of a CustomResourceDefinition, in the order of its columns. */
export const customResourceDefinitionCells: CellPrinter = (object) => {
  const { spec } = object;
  const names = objectIn(spec, "names");
  const versions = objectsIn(spec, "versions")
    .filter((version) => version.served === true)
    .map((version) => `${stringIn(version, "name")}${version.storage === true ? "(storage)" : ""}`)
    .sort();
  return [
    nameOf(object),
    stringIn(spec, "scope"),
    versions.join(","),
    createdAtCell(object),
    stringIn(spec, "group"),
    stringIn(names, "kind"),
    stringsIn(names, "shortNames").join(","),
    hasTrueCondition(object, "Established"),
  ];
};
