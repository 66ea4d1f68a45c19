/** Printer columns of APIServices. */

import { hasField, objectIn, stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, conditionOf, nameOf } from "../generic/columns.ts";

/** The cells of an APIService, in the order of its columns. */
export const apiServiceCells: CellPrinter = (object, nowMs) => {
  const service = objectIn(object.spec, "service");
  const available = conditionOf(object, "Available");
  const status = available ? stringIn(available, "status") : "Unknown";
  const reason = stringIn(available, "reason");
  return [
    nameOf(object),
    hasField(object.spec, "service")
      ? `${stringIn(service, "namespace")}/${stringIn(service, "name")}`
      : "Local",
    status !== "True" && reason !== "" ? `${status} (${reason})` : status,
    ageCell(object, nowMs),
  ];
};
