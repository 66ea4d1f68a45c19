/** Warnings of ResourceQuotas. */
import { Quantity } from "@quorate/object";
import type { ResourceQuota } from "@quorate/schema/api/core/v1";
import type { Warnings } from "../../generic/warnings.ts";

/** Warns when a new quota allows more requests than limits. `cpu` and `memory` alone mean requests. */
export const resourceQuotaWarnings: Warnings<ResourceQuota> = ({ spec }, current, { gates }) => {
  const hard = spec?.hard;
  if (current || !hard || !gates.hasChange("QuotaRequestsWarning")) return [];
  return ["cpu", "memory", "storage", "ephemeral-storage"].flatMap((resource) => {
    const isShort =
      hard[`requests.${resource}`] === undefined && (resource === "cpu" || resource === "memory");
    const name = isShort ? resource : `requests.${resource}`;
    const [request, limit] = [hard[name], hard[`limits.${resource}`]];
    if (!request || !limit || Quantity.parse(request).compare(Quantity.parse(limit)) <= 0) return [];
    return [`ResourceQuota ${name} (${request}) should be less than limits.${resource} (${limit})`];
  });
};
