/** Printer columns of the kinds of Dynamic Resource Allocation (DRA). */
import { ageOf } from "@quorate/object";
import type { DeviceTaintRule, ResourceClaim, ResourceSlice } from "@quorate/schema/api/resource/v1";
import type { ResourcePoolStatusRequest } from "@quorate/schema/api/resource/v1alpha3";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a ResourceClaim, in the order of its columns. */
export const resourceClaimCells: CellPrinter<ResourceClaim> = (claim, nowMs) => {
  const states = claim.metadata.deletionTimestamp ? ["deleted"] : [];
  if (claim.status.allocation) {
    states.push("allocated");
    if (claim.status.reservedFor?.length) states.push("reserved");
  }
  return [nameOf(claim), states.join(",") || "pending", ageCell(claim, nowMs)];
};

/** The cells of a ResourceSlice, in the order of its columns. */
export const resourceSliceCells: CellPrinter<ResourceSlice> = (slice, nowMs) => {
  const { nodeName = "", driver, pool } = slice.spec;
  return [nameOf(slice), nodeName, driver, pool.name, ageCell(slice, nowMs)];
};

/** The cells of a DeviceTaintRule, in the order of its columns. */
export const deviceTaintRuleCells: CellPrinter<DeviceTaintRule> = (rule, nowMs) => {
  const { key, value = "", effect, timeAdded } = rule.spec.taint;
  return [nameOf(rule), key, value, effect, timeAdded ? ageOf(timeAdded, nowMs) : "", ageCell(rule, nowMs)];
};

const COUNTS = ["totalDevices", "availableDevices", "allocatedDevices", "unavailableDevices"] as const;

/** The cells of a ResourcePoolStatusRequest, in the order of its columns. */
export const poolRequestCells: CellPrinter<ResourcePoolStatusRequest> = (request, nowMs) => {
  const { pools = [], poolCount = 0, conditions } = request.status ?? {};
  const end = conditions?.find(
    ({ type, status }) => status === "True" && ["Complete", "Failed"].includes(type),
  );
  const isComplete = end?.type === "Complete";
  const hasCounts = request.status !== undefined && end?.type !== "Failed";
  const counts = [
    ...COUNTS.map((key) => pools.reduce((sum, pool) => sum + (pool[key] ?? 0), 0)),
    pools.filter((pool) => pool.validationError !== undefined).length,
  ];
  const isCut = isComplete && poolCount > pools.length;
  return [
    nameOf(request),
    request.spec.driver,
    ...counts.map((count) => (hasCounts ? String(count) : "-")),
    poolCount,
    isCut ? `Complete (${pools.length}/${poolCount} pools)` : (end?.type ?? "Pending"),
    isComplete ? ageOf(end.lastTransitionTime, nowMs) : "<none>",
  ];
};
