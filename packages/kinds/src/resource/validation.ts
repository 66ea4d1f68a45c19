/** Validation of the kinds of Dynamic Resource Allocation (DRA). */

import { hasField, type JsonObject, JsonSet, objectIn, objectsIn, stringIn } from "@quorate/object";
import { Findings } from "@quorate/schema";
import { type StatusValidator, validateConditions } from "../generic/validation.ts";

const TAINT_CONDITIONS_MAX = 8;

/** Validates the conditions and their number. */
export const validateDeviceTaintRuleStatus: StatusValidator = ({ status }) => {
  const findings = new Findings();
  validateConditions(status ?? {}, "status", findings);
  const count = objectsIn(status, "conditions").length;
  if (count > TAINT_CONDITIONS_MAX) findings.tooMany("status.conditions", count, TAINT_CONDITIONS_MAX);
  return findings.list;
};

/** Drivers report on devices that the claim has. */
function validateDevices(status: JsonObject, findings: Findings): void {
  const idOf = (device: JsonObject) =>
    ["driver", "pool", "device", "shareID"].map((key) => stringIn(device, key));
  const results = objectsIn(objectIn(objectIn(status, "allocation"), "devices"), "results");
  const allocated = new JsonSet(results.map(idOf));
  const seen = new Set<string>();
  objectsIn(status, "devices").forEach((device, index) => {
    const at = `status.devices[${index}]`;
    const id = idOf(device);
    const [Driver, Pool, Device, ShareID] = id;
    const shown = { Driver, Pool, Device, ShareID };
    if (!allocated.has(id)) {
      findings.invalid(at, shown, "must be an allocated device in the claim");
    }
    if (seen.has(id.join("/"))) findings.duplicate(at, shown);
    seen.add(id.join("/"));
    validateConditions(device, at, findings);
  });
}

const RESERVED_MAX = 256;

/** Validates consumers and device statuses; an allocation is immutable while it is set. */
export const validateResourceClaimStatus: StatusValidator = (next, current) => {
  const findings = new Findings();
  const { status } = next;
  const at = "status.reservedFor";
  const consumers = objectsIn(status, "reservedFor");
  const seen = new Set<string>();
  if (consumers.length > RESERVED_MAX) findings.tooMany(at, consumers.length, RESERVED_MAX);
  consumers.forEach((consumer, index) => {
    for (const key of ["resource", "name", "uid"]) findings.requiredText(consumer, key, `${at}[${index}]`);
    const uid = stringIn(consumer, "uid");
    if (seen.has(uid)) findings.duplicate(`${at}[${index}]`, uid);
    seen.add(uid);
  });
  validateDevices(status ?? {}, findings);
  const before = new JsonSet(objectsIn(current.status, "reservedFor"));
  const isNew = consumers.some((consumer) => !before.has(consumer));
  if (consumers.length > 0 && !hasField(status, "allocation")) {
    findings.forbidden(at, "may not be specified when `allocated` is not set");
  } else if (isNew && next.metadata.deletionTimestamp) {
    const when = "while `deallocationRequested` or `deletionTimestamp` are set";
    findings.forbidden(at, `new entries may not be added ${when}`);
  }
  if (hasField(status, "allocation") && hasField(current.status, "allocation")) {
    findings.immutable(status?.allocation, current.status?.allocation, "status.allocation");
  }
  return findings.list;
};
