/** Printer columns of Leases. */

import { stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a Lease, in the order of its columns. */
export const leaseCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object.spec, "holderIdentity"),
  ageCell(object, nowMs),
];

/** The cells of a LeaseCandidate, in the order of its columns. */
export const leaseCandidateCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object.spec, "leaseName"),
  stringIn(object.spec, "binaryVersion"),
  stringIn(object.spec, "emulationVersion"),
  ageCell(object, nowMs),
];
