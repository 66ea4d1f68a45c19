/** Validation of EndpointSlices. */
import {
  checkCanonicalIp,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkEndpointIp,
  checkIp,
  checkLabelValue,
  checkQualifiedName,
  type FieldError,
  isIpv4,
  isIpv6,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { PROTOCOLS } from "../core/service/validation.ts";

const ENDPOINTS_MAX = 1000;
const ADDRESSES_MAX = 100;
const PORTS_MAX = 20_000;

export function validateEndpointSlice(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const type = stringIn(object, "addressType");
  if (type === "") errors.required("addressType");
  else if (!["FQDN", "IPv4", "IPv6"].includes(type)) {
    errors.notSupported("addressType", type, ["FQDN", "IPv4", "IPv6"]);
  }
  validateSlicePorts(objectsIn(object, "ports"), errors);
  const endpoints = objectsIn(object, "endpoints");
  if (endpoints.length > ENDPOINTS_MAX) errors.tooMany("endpoints", endpoints.length, ENDPOINTS_MAX);
  endpoints.forEach((endpoint, index) => {
    const at = `endpoints[${index}]`;
    const addresses = stringsIn(endpoint, "addresses");
    if (addresses.length === 0) errors.required(`${at}.addresses`);
    if (addresses.length > ADDRESSES_MAX) errors.tooMany(`${at}.addresses`, addresses.length, ADDRESSES_MAX);
    addresses.forEach((address, addressIndex) => {
      validateSliceAddress(address, type, `${at}.addresses[${addressIndex}]`, errors);
    });
    errors.pointerString(endpoint, "nodeName", at, checkDns1123Subdomain);
    errors.pointerString(endpoint, "hostname", at, checkDns1123Label);
    validateHints(objectIn(endpoint, "hints"), `${at}.hints`, errors);
  });
  return errors.list;
}

const HINTS_MAX = 8;

/** Zones are label values and nodes are node names; neither may repeat. */
function validateHints(hints: JsonObject, field: string, errors: FieldErrors): void {
  for (const [key, check] of [
    ["forZones", checkLabelValue],
    ["forNodes", checkDns1123Subdomain],
  ] as const) {
    const list = objectsIn(hints, key);
    const path = `${field}.${key}`;
    if (list.length > HINTS_MAX) {
      errors.tooMany(path, list.length, HINTS_MAX);
      continue;
    }
    const names = new Set<string>();
    list.forEach((hint, index) => {
      const name = stringIn(hint, "name");
      if (names.has(name)) errors.duplicate(`${path}[${index}].name`, name);
      names.add(name);
      errors.string(`${path}[${index}].name`, name, check);
    });
  }
}

function validateSliceAddress(address: string, type: string, field: string, errors: FieldErrors): void {
  if (type === "FQDN") errors.subdomain(field, address);
  if (type !== "IPv4" && type !== "IPv6") return;
  const found = type === "IPv4" ? checkIp(address) : checkCanonicalIp(address);
  for (const text of found) errors.invalid(field, address, text);
  if (found.length > 0) return;
  const isFitting = type === "IPv4" ? isIpv4(address) : isIpv6(address);
  // Compat: this error names the list, not the address in it.
  if (!isFitting)
    errors.invalid(field.slice(0, field.lastIndexOf("[")), address, `must be an ${type} address`);
  errors.string(field, address, checkEndpointIp);
}

function validateSlicePorts(ports: readonly JsonObject[], errors: FieldErrors): void {
  if (ports.length > PORTS_MAX) errors.tooMany("ports", ports.length, PORTS_MAX);
  const names = new Set<string>();
  ports.forEach((port, index) => {
    const at = `ports[${index}]`;
    const name = stringIn(port, "name");
    if (name !== "") errors.label(`${at}.name`, name);
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    errors.oneOf(port, "protocol", at, PROTOCOLS, { pointer: true });
    errors.pointerString(port, "appProtocol", at, checkQualifiedName);
  });
}

export function validateEndpointSliceUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(stringIn(next, "addressType"), stringIn(current, "addressType"), "addressType");
  return [...validateEndpointSlice(next), ...errors.list];
}
