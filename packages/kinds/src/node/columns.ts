/** Printer columns of RuntimeClasses. */

import { stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a RuntimeClass, in the order of its columns. */
export const runtimeClassCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object, "handler"),
  ageCell(object, nowMs),
];
