/** Validation of the kinds of Dynamic Resource Allocation (DRA). */

import { hasField, type JsonObject, JsonSet, objectIn, objectsIn, stringIn } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { type StatusValidator, validateConditions } from "../generic/validation.ts";

const TAINT_CONDITIONS_MAX = 8;

/** Validates the conditions and their number. */
export const validateDeviceTaintRuleStatus: StatusValidator = ({ status }) => {
  const errors = new FieldErrors();
  validateConditions(status ?? {}, "status", errors);
  const count = objectsIn(status, "conditions").length;
  if (count > TAINT_CONDITIONS_MAX) errors.tooMany("status.conditions", count, TAINT_CONDITIONS_MAX);
  return errors.list;
};

/** Drivers report on devices that the claim has. */
function validateDevices(status: JsonObject, errors: FieldErrors): void {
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
      errors.invalid(at, shown, "must be an allocated device in the claim");
    }
    if (seen.has(id.join("/"))) errors.duplicate(at, shown);
    seen.add(id.join("/"));
    validateConditions(device, at, errors);
  });
}

const RESERVED_MAX = 256;

/** Validates consumers and device statuses; an allocation is immutable while it is set. */
export const validateResourceClaimStatus: StatusValidator = (next, current) => {
  const errors = new FieldErrors();
  const { status } = next;
  const at = "status.reservedFor";
  const consumers = objectsIn(status, "reservedFor");
  const seen = new Set<string>();
  if (consumers.length > RESERVED_MAX) errors.tooMany(at, consumers.length, RESERVED_MAX);
  consumers.forEach((consumer, index) => {
    for (const key of ["resource", "name", "uid"]) errors.requiredString(consumer, key, `${at}[${index}]`);
    const uid = stringIn(consumer, "uid");
    if (seen.has(uid)) errors.duplicate(`${at}[${index}]`, uid);
    seen.add(uid);
  });
  validateDevices(status ?? {}, errors);
  const before = new JsonSet(objectsIn(current.status, "reservedFor"));
  const isNew = consumers.some((consumer) => !before.has(consumer));
  if (consumers.length > 0 && !hasField(status, "allocation")) {
    errors.forbidden(at, "may not be specified when `allocated` is not set");
  } else if (isNew && next.metadata.deletionTimestamp) {
    const when = "while `deallocationRequested` or `deletionTimestamp` are set";
    errors.forbidden(at, `new entries may not be added ${when}`);
  }
  if (hasField(status, "allocation") && hasField(current.status, "allocation")) {
    errors.immutable(status?.allocation, current.status?.allocation, "status.allocation");
  }
  return errors.list;
};
