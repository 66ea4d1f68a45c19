/** Printer columns of RuntimeClasses. */
import type { RuntimeClass } from "@quorate/schema/api/node/v1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a RuntimeClass, in the order of its columns. */
export const runtimeClassCells: CellPrinter<RuntimeClass> = (object, nowMs) => [
  nameOf(object),
  object.handler,
  ageCell(object, nowMs),
];
