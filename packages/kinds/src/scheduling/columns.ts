/** Printer columns of PriorityClasses. */

import { isTrueIn, numberIn, stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a PriorityClass, in the order of its columns. */
export const priorityClassCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  numberIn(object, "value"),
  isTrueIn(object, "globalDefault"),
  ageCell(object, nowMs),
  stringIn(object, "preemptionPolicy"),
];
