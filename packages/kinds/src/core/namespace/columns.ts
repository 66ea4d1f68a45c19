/** Printer columns of Namespaces. */

import { stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";

/** The cells of a Namespace, in the order of its columns. */
export const namespaceCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object.status, "phase"),
  ageCell(object, nowMs),
];
