/** Printer columns of PodDisruptionBudgets. */

import { fieldOf, numberIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a PodDisruptionBudget, in the order of its columns. */
export const disruptionBudgetCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  String(fieldOf(object.spec, "minAvailable") ?? "N/A"),
  String(fieldOf(object.spec, "maxUnavailable") ?? "N/A"),
  numberIn(object.status, "disruptionsAllowed"),
  ageCell(object, nowMs),
];
