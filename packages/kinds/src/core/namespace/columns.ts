/** Printer columns of Namespaces. */
import type { Namespace } from "@quorate/schema/api/core/v1";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";

/** The cells of a Namespace, in the order of its columns. */
export const namespaceCells: CellPrinter<Namespace> = (namespace, nowMs) => [
  nameOf(namespace),
  namespace.status?.phase ?? "",
  ageCell(namespace, nowMs),
];
