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
import { Findings } from "@quorate/schema";
import { PROTOCOLS } from "../core/service/validation.ts";

const ENDPOINTS_MAX = 1000;
const ADDRESSES_MAX = 100;
const PORTS_MAX = 20_000;

export function validateEndpointSlice(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const type = stringIn(object, "addressType");
  if (type === "") findings.required("addressType");
  else if (!["FQDN", "IPv4", "IPv6"].includes(type)) {
    findings.notSupported("addressType", type, ["FQDN", "IPv4", "IPv6"]);
  }
  validateSlicePorts(objectsIn(object, "ports"), findings);
  const endpoints = objectsIn(object, "endpoints");
  if (endpoints.length > ENDPOINTS_MAX) findings.tooMany("endpoints", endpoints.length, ENDPOINTS_MAX);
  endpoints.forEach((endpoint, index) => {
    const at = `endpoints[${index}]`;
    const addresses = stringsIn(endpoint, "addresses");
    if (addresses.length === 0) findings.required(`${at}.addresses`);
    if (addresses.length > ADDRESSES_MAX)
      findings.tooMany(`${at}.addresses`, addresses.length, ADDRESSES_MAX);
    addresses.forEach((address, addressIndex) => {
      validateSliceAddress(address, type, `${at}.addresses[${addressIndex}]`, findings);
    });
    findings.pointedText(endpoint, "nodeName", at, checkDns1123Subdomain);
    findings.pointedText(endpoint, "hostname", at, checkDns1123Label);
    validateHints(objectIn(endpoint, "hints"), `${at}.hints`, findings);
  });
  return findings.list;
}

const HINTS_MAX = 8;

/** Zones are labels' values, nodes are names; each stands once. */
function validateHints(hints: JsonObject, field: string, findings: Findings): void {
  for (const [key, check] of [
    ["forZones", checkLabelValue],
    ["forNodes", checkDns1123Subdomain],
  ] as const) {
    const list = objectsIn(hints, key);
    const path = `${field}.${key}`;
    if (list.length > HINTS_MAX) {
      findings.tooMany(path, list.length, HINTS_MAX);
      continue;
    }
    const names = new Set<string>();
    list.forEach((hint, index) => {
      const name = stringIn(hint, "name");
      if (names.has(name)) findings.duplicate(`${path}[${index}].name`, name);
      names.add(name);
      findings.text(`${path}[${index}].name`, name, check);
    });
  }
}

function validateSliceAddress(address: string, type: string, field: string, findings: Findings): void {
  if (type === "FQDN") findings.subdomain(field, address);
  if (type !== "IPv4" && type !== "IPv6") return;
  const found = type === "IPv4" ? checkIp(address) : checkCanonicalIp(address);
  for (const text of found) findings.invalid(field, address, text);
  if (found.length > 0) return;
  const isFitting = type === "IPv4" ? isIpv4(address) : isIpv6(address);
  // Compat: this finding names the list, not the address in it.
  if (!isFitting)
    findings.invalid(field.slice(0, field.lastIndexOf("[")), address, `must be an ${type} address`);
  findings.text(field, address, checkEndpointIp);
}

function validateSlicePorts(ports: readonly JsonObject[], findings: Findings): void {
  if (ports.length > PORTS_MAX) findings.tooMany("ports", ports.length, PORTS_MAX);
  const names = new Set<string>();
  ports.forEach((port, index) => {
    const at = `ports[${index}]`;
    const name = stringIn(port, "name");
    if (name !== "") findings.label(`${at}.name`, name);
    if (names.has(name)) findings.duplicate(`${at}.name`, name);
    names.add(name);
    findings.oneOf(port, "protocol", at, PROTOCOLS, { pointer: true });
    findings.pointedText(port, "appProtocol", at, checkQualifiedName);
  });
}

export function validateEndpointSliceUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  findings.immutable(stringIn(next, "addressType"), stringIn(current, "addressType"), "addressType");
  return [...validateEndpointSlice(next), ...findings.list];
}
