/** Validation of the status of ResourceClaims: the allocation, its consumers and the devices' statuses. */
import { addressText, type FieldError, goQuote, JsonSet, objectJson, parseCidr } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type {
  AllocatedDeviceStatus,
  AllocationResult,
  NetworkDeviceData,
  ResourceClaim,
  ResourceClaimStatus,
} from "@quorate/schema/api/resource/v1";
import { validateNodeSelector } from "../../core/pod/validation/node-selector.ts";
import { type Gated, validateConditions } from "../../generic/validation.ts";
import { RequestNames } from "./claim.ts";
import {
  ITEMS_MAX,
  requiresEffect,
  validateBindingConditions,
  validateCapacityNames,
  validateConfiguration,
  validateList,
  validatePoolName,
  validateRawObject,
  validateSkippedOperations,
  validateTolerations,
} from "./shared-fields.ts";

const RESERVED_MAX = 256;
const CONDITIONS_MAX = 8;
const IPS_MAX = 16;
const INTERFACE_NAME_BYTES_MAX = 256;
const HARDWARE_ADDRESS_BYTES_MAX = 128;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

type DeviceReference = Pick<AllocatedDeviceStatus, "driver" | "pool" | "device" | "shareID">;

/** What identifies a device, or one share of it. */
export function deviceIdOf({ driver, pool, device, shareID = "" }: DeviceReference): string {
  return objectJson([driver, pool, device, shareID]);
}

/** The ids of the devices that a claim has been allocated. */
export function allocatedDevices({ allocation }: ResourceClaimStatus): Set<string> {
  return new Set(allocation?.devices.results?.map(deviceIdOf));
}

/** An allocation is validated when it is set, and is immutable until it is removed. */
export function validateClaimStatus(
  next: ResourceClaim,
  current: ResourceClaim,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors(context.gates);
  const { allocation, reservedFor = [] } = next.status;
  const field = "status.reservedFor";
  validateList(reservedFor, field, errors, {
    max: RESERVED_MAX,
    keyOf: ({ uid }) => uid,
    keyField: "uid",
    each: (consumer, at) => {
      for (const key of ["resource", "name", "uid"] as const) errors.requiredString(consumer, key, at);
    },
  });
  validateDeviceStatuses(next.status, errors);
  if (reservedFor.length > 0 && !allocation) {
    errors.forbidden(field, "may not be specified when `allocated` is not set");
  } else if (next.metadata.deletionTimestamp) {
    const before = new JsonSet(current.status.reservedFor);
    const when = "while `deallocationRequested` or `deletionTimestamp` are set";
    if (reservedFor.some((one) => !before.has(one))) {
      errors.forbidden(field, `new entries may not be added ${when}`);
    }
  }
  if (allocation && current.status.allocation) {
    errors.immutable(allocation, current.status.allocation, "status.allocation");
  } else if (allocation) validateAllocation(allocation, new RequestNames(next.spec.devices), errors);
  return errors.list;
}

function validateDeviceReference(reference: DeviceReference, field: string, errors: FieldErrors): void {
  const { driver, pool, device, shareID } = reference;
  errors.driverName(`${field}.driver`, driver);
  validatePoolName(pool, `${field}.pool`, errors);
  errors.label(`${field}.device`, device);
  if (shareID === undefined || UUID.test(shareID)) return;
  const form = "`xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters";
  errors.invalid(`${field}.shareID`, shareID, `uid must be in RFC 4122 normalized form, ${form}`);
}

function validateAllocation(
  { devices, nodeSelector }: AllocationResult,
  names: RequestNames,
  errors: FieldErrors,
): void {
  validateList(devices.results, "status.allocation.devices.results", errors, {
    max: ITEMS_MAX,
    each: (result, at) => {
      names.validate(result.request, `${at}.request`, errors);
      validateDeviceReference(result, at, errors);
      validateBindingConditions(result, at, errors);
      if (errors.gates.hasChange("ResultTolerationsValidated") || requiresEffect(errors)) {
        validateTolerations(result, at, errors);
      }
      validateSkippedOperations(result, at, errors);
      validateCapacityNames(result.consumedCapacity, `${at}.consumedCapacity`, errors);
    },
  });
  validateList(devices.config, "status.allocation.devices.config", errors, {
    // Those of the class and those of the claim.
    max: 2 * ITEMS_MAX,
    each: (config, at) => {
      errors.oneOf(config, "source", at, ["FromClaim", "FromClass"]);
      names.validateAll(config, at, errors);
      validateConfiguration(config, at, errors);
    },
  });
  if (nodeSelector) validateNodeSelector(nodeSelector, "status.allocation.nodeSelector", errors);
}

function validateDeviceStatuses(status: ResourceClaimStatus, errors: FieldErrors): void {
  const allocated = allocatedDevices(status);
  const seen = new Set<string>();
  status.devices?.forEach((device, index) => {
    const at = `status.devices[${index}]`;
    const id = deviceIdOf(device);
    const { driver: Driver, pool: Pool, device: Device, shareID: ShareID = "" } = device;
    const shown = { Driver, Pool, Device, ShareID };
    validateDeviceReference(device, at, errors);
    if (!allocated.has(id)) errors.invalid(at, shown, "must be an allocated device in the claim");
    const count = device.conditions?.length ?? 0;
    if (count > CONDITIONS_MAX) errors.tooMany(`${at}.conditions`, count, CONDITIONS_MAX);
    validateConditions(device, at, errors);
    if ((device.data ?? null) !== null) validateRawObject(device.data, `${at}.data`, errors);
    if (device.networkData) validateNetworkData(device.networkData, `${at}.networkData`, errors);
    if (seen.has(id))
      errors.duplicate(errors.gates.hasChange("DeclarativeDeviceErrors") ? at : `${at}.deviceID`, shown);
    seen.add(id);
  });
}

function validateNetworkData(
  { interfaceName = "", hardwareAddress = "", ips }: NetworkDeviceData,
  field: string,
  errors: FieldErrors,
): void {
  if (Buffer.byteLength(interfaceName) > INTERFACE_NAME_BYTES_MAX) {
    errors.tooLong(`${field}.interfaceName`, INTERFACE_NAME_BYTES_MAX);
  }
  if (Buffer.byteLength(hardwareAddress) > HARDWARE_ADDRESS_BYTES_MAX) {
    errors.tooLong(`${field}.hardwareAddress`, HARDWARE_ADDRESS_BYTES_MAX);
  }
  validateList(ips, `${field}.ips`, errors, {
    max: IPS_MAX,
    keyOf: String,
    each: (ip, at) => errors.string(at, ip, checkInterfaceAddress),
  });
}

/** An address with the prefix length of its subnet, in canonical form. */
function checkInterfaceAddress(text: string): string[] {
  const address = parseCidr(text);
  if (!address) return ["must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)"];
  const canonical = `${addressText(address.bytes)}/${address.prefix}`;
  return text === canonical ? [] : [`must be in canonical form (${goQuote(canonical)})`];
}
