/** Validation of a Service's cluster IPs and IP families, and of how an update may change them. */
import { type FieldError, isIpv6 } from "@quorate/object";
import { collectErrors, FieldErrors, POINTER } from "@quorate/schema";
import type { ServiceSpec } from "@quorate/schema/api/core/v1";
import { type Gated, legacyIpCheck } from "../../generic/validation.ts";
import { isHeadless, needsClusterIp } from "./traits.ts";

const IPS = "spec.clusterIPs";
const FAMILIES = ["IPv4", "IPv6"];
const POLICIES = ["PreferDualStack", "RequireDualStack", "SingleStack"];
const FIXED = "may not change once set";

/** The errors of clusterIP, clusterIPs, ipFamilies and ipFamilyPolicy; the allocator needs them valid. */
export function clusterIpErrors(
  spec: ServiceSpec,
  old: ServiceSpec | undefined,
  context: Gated,
): FieldError[] {
  if (!needsClusterIp(spec)) return [];
  return collectErrors(() => {
    const errors = new FieldErrors();
    const { clusterIP, clusterIPs = [] } = spec;
    if (!clusterIP) {
      if (clusterIPs.length > 0)
        errors.invalid(IPS, clusterIPs, "must be empty when `clusterIP` is not specified");
    } else if (clusterIPs.length === 0) errors.required(IPS);
    else if (clusterIPs[0] !== clusterIP)
      errors.invalid(IPS, clusterIPs, "first value must match `clusterIP`");
    validateFamilies(spec, errors);
    const before = errors.list.length;
    const checkIp = legacyIpCheck(context, old?.clusterIPs);
    clusterIPs.forEach((ip, index) => {
      if (index > 0 || ip !== "None") errors.string(`${IPS}[${index}]`, ip, checkIp);
      else if (clusterIPs.length > 1)
        errors.invalid(IPS, clusterIPs, "'None' must be the first and only value");
    });
    const areAddresses = errors.list.length === before && !isHeadless(spec);
    if (clusterIPs.length > 2) errors.invalid(IPS, clusterIPs, "may only hold up to 2 values");
    if (areAddresses) validateFamiliesOfIps(spec, errors);
    return errors.list;
  });
}

function validateFamilies(spec: ServiceSpec, errors: FieldErrors): void {
  const seen = new Set<string>();
  spec.ipFamilies?.forEach((family, index) => {
    const at = `spec.ipFamilies[${index}]`;
    if (!FAMILIES.includes(family)) errors.notSupported(at, family, FAMILIES);
    if (seen.has(family)) errors.duplicate(at, family);
    seen.add(family);
  });
  errors.oneOf(spec, "ipFamilyPolicy", "spec", POLICIES, POINTER);
}

function validateFamiliesOfIps({ clusterIPs = [], ipFamilies = [] }: ServiceSpec, errors: FieldErrors): void {
  const actual = clusterIPs.map((ip) => (isIpv6(ip) ? "IPv6" : "IPv4"));
  if (actual.length > 1 && new Set(actual).size === 1) {
    errors.invalid(IPS, clusterIPs, "may specify no more than one IP for each IP family");
  }
  actual.forEach((family, index) => {
    const wanted = ipFamilies[index] ?? family;
    if (wanted === family || !FAMILIES.includes(wanted)) return;
    const text = `expected an ${wanted} value as indicated by \`ipFamilies[${index}]\``;
    errors.invalid(`${IPS}[${index}]`, clusterIPs[index], text);
  });
}

/** The primary address and family never change; the secondary ones may be added or released. */
export function validateClusterIpUpdate(spec: ServiceSpec, old: ServiceSpec, errors: FieldErrors): void {
  if (!needsClusterIp(spec) || !needsClusterIp(old) || (isHeadless(spec) && isHeadless(old))) return;
  const { clusterIPs: ips = [], ipFamilies: families = [] } = spec;
  const { clusterIPs: oldIps = [], ipFamilies: oldFamilies = [] } = old;
  if (ips.length === 0 && oldIps.length > 0)
    errors.invalid(`${IPS}[0]`, null, "primary clusterIP can not be unset");
  for (const index of changedPositions(ips, oldIps)) errors.invalid(`${IPS}[${index}]`, ips, FIXED);
  if (ips.length === 1 && oldIps.length > 1) requireSingleStack(spec, "clusterIP", errors);
  if (isHeadless(spec) || isHeadless(old)) return;
  // Compat: where the number of families changes, the error shows the addresses.
  const shown = families.length === oldFamilies.length ? families : ips;
  if (changedPositions(families, oldFamilies).length > 0) errors.invalid("spec.ipFamilies[0]", shown, FIXED);
  if (families.length === 1 && oldFamilies.length > 1) requireSingleStack(spec, "ipFamily", errors);
}

/** Of lists that differ in length, only the first entries are compared. */
function changedPositions(next: readonly string[], old: readonly string[]): number[] {
  const compared = next.length === old.length ? old : old.slice(0, Math.min(1, next.length));
  return compared.flatMap((value, index) => (value === next[index] ? [] : [index]));
}

function requireSingleStack({ ipFamilyPolicy }: ServiceSpec, released: string, errors: FieldErrors): void {
  if (ipFamilyPolicy === "SingleStack") return;
  const text = `must be set to 'SingleStack' when releasing the secondary ${released}`;
  errors.invalid("spec.ipFamilyPolicy", ipFamilyPolicy ?? null, text);
}
