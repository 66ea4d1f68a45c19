/** Printer columns of ResourceQuotas. */
import { ownField } from "@quorate/object";
import type { ResourceQuota } from "@quorate/schema/api/core/v1";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";

/** Limits (`limits.…`) have a column of their own. */
export const resourceQuotaCells: CellPrinter<ResourceQuota> = (quota, nowMs) => {
  const { hard = {}, used = {} } = quota.status ?? {};
  const requests: string[] = [];
  const limits: string[] = [];
  for (const name of Object.keys(hard).sort()) {
    const text = `${name}: ${ownField(used, name) ?? 0}/${hard[name]}`;
    (name.startsWith("limits.") ? limits : requests).push(text);
  }
  return [nameOf(quota), requests.join(", "), limits.join(", "), ageCell(quota, nowMs)];
};
