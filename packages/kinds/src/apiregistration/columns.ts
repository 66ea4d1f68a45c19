/** Printer columns of APIServices. */
import type { APIService } from "@quorate/schema/api/apiregistration/v1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of an APIService, in the order of its columns. */
export const apiServiceCells: CellPrinter<APIService> = (object, nowMs) => {
  const { service } = object.spec;
  const { status = "Unknown", reason } =
    object.status.conditions?.find(({ type }) => type === "Available") ?? {};
  return [
    nameOf(object),
    service ? `${service.namespace ?? ""}/${service.name ?? ""}` : "Local",
    status !== "True" && reason ? `${status} (${reason})` : status,
    ageCell(object, nowMs),
  ];
};
