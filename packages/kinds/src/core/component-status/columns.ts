/** Printer columns of ComponentStatuses. */

import { objectsIn, stringIn } from "@quorate/object";
import { type CellPrinter, nameOf } from "../../generic/columns.ts";

/** The cells of a ComponentStatus, in the order of its columns. */
export const componentStatusCells: CellPrinter = (object) => {
  const healthy = objectsIn(object, "conditions").find((condition) => condition.type === "Healthy");
  if (!healthy) return [nameOf(object), "Unknown", "", ""];
  const status = stringIn(healthy, "status") === "True" ? "Healthy" : "Unhealthy";
  return [nameOf(object), status, stringIn(healthy, "message"), stringIn(healthy, "error")];
};
