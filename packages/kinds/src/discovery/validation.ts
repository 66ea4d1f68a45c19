/** Validation of EndpointSlices. The strategy has dropped deprecatedTopology from endpoints that changed. */
import {
  checkCanonicalIp,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkEndpointIp,
  checkLabelValue,
  checkQualifiedName,
  type FieldError,
  isIpv6,
  semanticEqual,
} from "@quorate/object";
import { collectErrors, FieldErrors } from "@quorate/schema";
import type { EndpointHints, EndpointPort, EndpointSlice } from "@quorate/schema/api/discovery/v1";
import { PROTOCOLS } from "../core/service/validation.ts";
import { type Gated, legacyIpCheck } from "../generic/validation.ts";

const ADDRESS_TYPES = ["FQDN", "IPv4", "IPv6"];
const ENDPOINTS_MAX = 1000;
const ADDRESSES_MAX = 100;
const PORTS_MAX = 20_000;
const HINTS_MAX = 8;

/** A new EndpointSlice. */
export function validateEndpointSlice(slice: EndpointSlice, context: Gated): FieldError[] {
  return [...typeAndPortErrors(slice, context).list, ...endpointErrors(slice, context)];
}

/** As on create; the address type is immutable, and unchanged endpoints may be invalid. */
export function validateEndpointSliceUpdate(
  next: EndpointSlice,
  current: EndpointSlice,
  context: Gated,
): FieldError[] {
  const errors = typeAndPortErrors(next, context);
  const found = collectErrors(() => endpointErrors(next, context));
  if (found.length > 0 && !semanticEqual(next.endpoints, current.endpoints)) errors.addAll(found);
  if (!context.gates.hasChange("HandWrittenTwinsRemoved"))
    errors.immutable(next.addressType, current.addressType, "addressType");
  return errors.list;
}

function typeAndPortErrors({ addressType, ports }: EndpointSlice, { gates }: Gated): FieldErrors {
  const errors = new FieldErrors();
  if (!gates.hasChange("HandWrittenTwinsRemoved")) {
    if (!addressType) errors.required("addressType");
    else if (!ADDRESS_TYPES.includes(addressType))
      errors.notSupported("addressType", addressType, ADDRESS_TYPES);
  }
  if (ports && ports.length > PORTS_MAX) errors.tooMany("ports", ports.length, PORTS_MAX);
  else validatePorts(ports ?? [], errors);
  return errors;
}

function validatePorts(ports: readonly EndpointPort[], errors: FieldErrors): void {
  const names = new Set<string>();
  ports.forEach((port, index) => {
    const at = `ports[${index}]`;
    const { name = "" } = port;
    errors.optionalString(port, "name", at, checkDns1123Label);
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    errors.oneOf(port, "protocol", at, PROTOCOLS, { pointer: true });
    errors.pointerString(port, "appProtocol", at, checkQualifiedName);
  });
}

function endpointErrors({ addressType, endpoints }: EndpointSlice, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  if (endpoints && endpoints.length > ENDPOINTS_MAX) {
    errors.tooMany("endpoints", endpoints.length, ENDPOINTS_MAX);
    return errors.list;
  }
  const checkIp = addressType === "IPv4" ? legacyIpCheck(context) : checkCanonicalIp;
  endpoints?.forEach((endpoint, index) => {
    const at = `endpoints[${index}]`;
    const field = `${at}.addresses`;
    const addresses = endpoint.addresses ?? [];
    if (addresses.length === 0) errors.required(field, "must contain at least 1 address");
    if (addresses.length > ADDRESSES_MAX) errors.tooMany(field, addresses.length, ADDRESSES_MAX);
    addresses.forEach((address, position) => {
      const own = `${field}[${position}]`;
      if (addressType === "FQDN") validateDomainName(address, own, errors);
      if (addressType !== "IPv4" && addressType !== "IPv6") return;
      const before = errors.list.length;
      errors.string(own, address, checkIp);
      if (errors.list.length > before) return;
      // Compat: this error names the list, not the address in it.
      if (isIpv6(address) !== (addressType === "IPv6"))
        errors.invalid(field, address, `must be an ${addressType} address`);
      errors.string(own, address, checkEndpointIp);
    });
    errors.pointerString(endpoint, "nodeName", at, checkDns1123Subdomain);
    errors.pointerString(endpoint, "hostname", at, checkDns1123Label);
    if (endpoint.hints) validateHints(endpoint.hints, `${at}.hints`, errors);
  });
  return errors.list;
}

/** At least two labels, and maybe a dot at the end. */
function validateDomainName(address: string, field: string, errors: FieldErrors): void {
  const name = address.replace(/\.$/, "");
  const found = checkDns1123Subdomain(name);
  if (address === "") errors.required(field);
  else if (found.length > 0) errors.invalid(field, name, found.join(","));
  else if (!name.includes(".")) {
    errors.invalid(field, name, "should be a domain with at least two segments separated by dots");
  } else {
    const label = name.split(".").find((part) => checkDns1123Label(part).length > 0);
    if (label) errors.invalid(field, label, checkDns1123Label(label).join(","));
  }
}

/** Zones are label values and nodes are node names; neither may repeat. */
function validateHints(hints: EndpointHints, field: string, errors: FieldErrors): void {
  for (const [key, check] of [
    ["forZones", checkLabelValue],
    ["forNodes", checkDns1123Subdomain],
  ] as const) {
    const list = hints[key] ?? [];
    if (list.length > HINTS_MAX) {
      errors.tooMany(`${field}.${key}`, list.length, HINTS_MAX);
      return;
    }
    const names = new Set<string>();
    list.forEach(({ name }, index) => {
      const at = `${field}.${key}[${index}].name`;
      if (names.has(name)) errors.duplicate(at, name);
      names.add(name);
      errors.string(at, name, check);
    });
  }
}
