/** Validation of IPAddresses and ServiceCIDRs. */
import {
  checkCanonicalCidr,
  checkDns1123Subdomain,
  checkPathSegment,
  type FieldError,
  parseCidr,
} from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import type { IPAddress, ServiceCIDR } from "@quorate/schema/api/networking/v1";

const CIDRS = "spec.cidrs";

/** An IPAddress names the object that it was allocated for. */
export function validateIpAddress({ spec: { parentRef } }: IPAddress): FieldError[] {
  const errors = new FieldErrors();
  const field = "spec.parentRef";
  if (parentRef) {
    errors.optionalString(parentRef, "group", field, checkDns1123Subdomain);
    errors.requiredString(parentRef, "resource", field, checkPathSegment);
    errors.requiredString(parentRef, "name", field, checkPathSegment);
    errors.optionalString(parentRef, "namespace", field, checkPathSegment);
  } else errors.required(field);
  return errors.list;
}

/** The parentRef is immutable. */
export function validateIpAddressUpdate(next: IPAddress, current: IPAddress): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(next.spec.parentRef, current.spec.parentRef, "spec.parentRef");
  return [...validateIpAddress(next), ...errors.list];
}

/** One canonical CIDR of each IP family. */
export function validateServiceCidr({ spec: { cidrs = [] } }: ServiceCIDR): FieldError[] {
  const errors = new FieldErrors();
  if (cidrs.length === 0) errors.required(CIDRS, "at least one CIDR required");
  else if (cidrs.length > 2) errors.invalid(CIDRS, { CIDRs: cidrs }, "may only hold up to 2 values");
  else {
    cidrs.forEach((cidr, index) => {
      errors.string(`${CIDRS}[${index}]`, cidr, checkCanonicalCidr);
    });
    const [first, second] = cidrs.map((cidr) => parseCidr(cidr)?.bytes.length);
    if (first !== undefined && first === second) {
      const text = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
      errors.invalid(CIDRS, cidrs, text);
    }
  }
  return errors.list;
}

/** Existing CIDRs are immutable; a second IP family may be added. */
export function validateServiceCidrUpdate(next: ServiceCIDR, current: ServiceCIDR): FieldError[] {
  const errors = new FieldErrors();
  const [cidrs, before] = [next.spec.cidrs ?? [], current.spec.cidrs ?? []];
  const addsFamily = before.length === 1 && cidrs.length === 2;
  if (before.length !== cidrs.length && !addsFamily)
    errors.invalid(CIDRS, next.spec.cidrs ?? null, IMMUTABLE);
  else
    for (const [index, cidr] of before.entries()) errors.immutable(cidrs[index], cidr, `${CIDRS}[${index}]`);
  return addsFamily ? [...errors.list, ...validateServiceCidr(next)] : errors.list;
}
