/** Prepare steps and warnings of the kinds of Dynamic Resource Allocation (DRA). */
import { goQuote, semanticEqual } from "@quorate/object";
import type { StrategyContext } from "@quorate/schema";
import type { DeviceTaintRule, ResourceClaim, ResourceSlice } from "@quorate/schema/api/resource/v1";
import { earlierSelectorOf } from "./taint-rule-conversion.ts";
import { allocatedDevices, deviceIdOf } from "./validation/claim-status.ts";

/** Changing the effect resets timeAdded, unless the client changed that too. */
export function prepareTaintRuleUpdate(
  next: DeviceTaintRule,
  current: DeviceTaintRule,
  { now, gates }: StrategyContext,
): void {
  // These fields of the spec are stored in an annotation.
  if (
    !gates.hasChange("DeviceTaintsRevised") &&
    !semanticEqual(earlierSelectorOf(next), earlierSelectorOf(current))
  ) {
    next.metadata.generation = (current.metadata.generation ?? 0) + 1;
  }
  if (!gates.hasChange("TaintTimeReset")) return;
  const [taint, old] = [next.spec.taint, current.spec.taint];
  if (taint.effect === old.effect || taint.timeAdded !== old.timeAdded) return;
  next.spec = { ...next.spec, taint: { ...taint, timeAdded: now } };
}

/** Drops the statuses of the devices that this write deallocates, which the scheduler does not know about. */
export function dropDeallocatedDevices({ status }: ResourceClaim, current: ResourceClaim): void {
  if (!status.devices) return;
  const [before, after] = [allocatedDevices(current.status), allocatedDevices(status)];
  status.devices = status.devices.filter((one) => after.has(deviceIdOf(one)) || !before.has(deviceIdOf(one)));
  if (status.devices.length === 0) delete status.devices;
}

/** Warns of a driver name with upper-case letters. */
export function sliceWarnings(
  { spec: { driver } }: ResourceSlice,
  _current: unknown,
  { gates }: StrategyContext,
): string[] {
  if (driver === driver.toLowerCase() || !gates.hasChange("DriverCaseWarning")) return [];
  return [`spec.driver: driver names should be lowercase; ${goQuote(driver)} contains uppercase characters`];
}

/** Warns of a selector that is empty, and so matches every device. */
export function taintRuleWarnings(
  { spec: { deviceSelector } }: DeviceTaintRule,
  _current: unknown,
  { gates }: StrategyContext,
): string[] {
  if (!deviceSelector || Object.keys(deviceSelector).length > 0) return [];
  if (!gates.hasChange("EmptyDeviceSelectorWarning")) return [];
  return [
    "spec.deviceSelector: an empty selector matches every device from every driver in the cluster; " +
      "set `all: true` to make this explicit and silence this warning",
  ];
}
