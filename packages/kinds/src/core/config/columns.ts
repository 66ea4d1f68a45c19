/** Printer columns of ConfigMaps and Secrets. */

import { objectIn, stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";

/** The cells of a Secret, in the order of its columns. */
export const secretCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object, "type"),
  Object.keys(objectIn(object, "data")).length,
  ageCell(object, nowMs),
];

/** The cells of a ConfigMap, in the order of its columns. */
export const configMapCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  Object.keys(objectIn(object, "data")).length + Object.keys(objectIn(object, "binaryData")).length,
  ageCell(object, nowMs),
];
