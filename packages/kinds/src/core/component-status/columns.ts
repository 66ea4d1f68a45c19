/** Printer columns of ComponentStatuses. */
import type { ComponentStatus } from "@quorate/schema/api/core/v1";
import { type CellPrinter, nameOf } from "../../generic/columns.ts";

/** The cells of a ComponentStatus, in the order of its columns. */
export const componentStatusCells: CellPrinter<ComponentStatus> = (component) => {
  const healthy = component.conditions?.find(({ type }) => type === "Healthy");
  if (!healthy) return [nameOf(component), "Unknown", "", ""];
  const { status, message = "", error = "" } = healthy;
  return [nameOf(component), status === "True" ? "Healthy" : "Unhealthy", message, error];
};
