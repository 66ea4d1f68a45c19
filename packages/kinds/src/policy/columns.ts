/** Printer columns of PodDisruptionBudgets. */
import type { PodDisruptionBudget } from "@quorate/schema/api/policy/v1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a PodDisruptionBudget, in the order of its columns. */
export const disruptionBudgetCells: CellPrinter<PodDisruptionBudget> = (budget, nowMs) => [
  nameOf(budget),
  String(budget.spec.minAvailable ?? "N/A"),
  String(budget.spec.maxUnavailable ?? "N/A"),
  budget.status.disruptionsAllowed,
  ageCell(budget, nowMs),
];
