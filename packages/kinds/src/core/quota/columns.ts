/** Printer columns of ResourceQuotas and LimitRanges. */

import { fieldOf, objectIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";

/** Limits (`limits.…`) have a column of their own. */
export const resourceQuotaCells: CellPrinter = (object, nowMs) => {
  const hard = objectIn(object.status, "hard");
  const used = objectIn(object.status, "used");
  const requests: string[] = [];
  const limits: string[] = [];
  for (const name of Object.keys(hard).sort()) {
    const text = `${name}: ${fieldOf(used, name) ?? 0}/${hard[name]}`;
    (name.startsWith("limits.") ? limits : requests).push(text);
  }
  return [nameOf(object), requests.join(", "), limits.join(", "), ageCell(object, nowMs)];
};
