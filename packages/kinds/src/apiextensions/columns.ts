/** Printer columns of CustomResourceDefinitions (CRDs). */

import { objectIn, objectsIn, stringIn, stringsIn } from "@quorate/object";
import { type CellPrinter, createdAtCell, hasTrueCondition, nameOf } from "../generic/columns.ts";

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
