/** Printer columns of ReplicationControllers. */

import { objectIn, stringMapIn } from "@quorate/object";
import { type CellPrinter, containerCells, formatLabels } from "../../generic/columns.ts";
import { podSpecOf, replicaCounts } from "../../generic/workload/columns.ts";

/** The cells of a ReplicationController, in the order of its columns. */
export const replicationControllerCells: CellPrinter = (object, nowMs) => [
  ...replicaCounts(object, nowMs),
  ...containerCells(podSpecOf(objectIn(object.spec, "template"))),
  formatLabels(stringMapIn(object.spec, "selector")),
];
