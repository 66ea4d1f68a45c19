/** Validation of Endpoints. */
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  checkEndpointIp,
  checkQualifiedName,
  type FieldError,
  semanticEqual,
} from "@quorate/object";
import { collectErrors, FieldErrors } from "@quorate/schema";
import type { EndpointPort, Endpoints } from "@quorate/schema/api/core/v1";
import { type Gated, legacyIpCheck } from "../../generic/validation.ts";
import { PROTOCOLS } from "./validation.ts";

/** Each subset has addresses that can be reached, and valid ports. */
export function validateEndpoints({ subsets }: Endpoints, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  const checkIp = legacyIpCheck(context);
  subsets?.forEach((subset, index) => {
    const field = `subsets[${index}]`;
    if (!subset.addresses?.length && !subset.notReadyAddresses?.length) {
      errors.required(field, "must specify `addresses` or `notReadyAddresses`");
    }
    for (const list of ["addresses", "notReadyAddresses"] as const) {
      subset[list]?.forEach((address, position) => {
        const at = `${field}.${list}[${position}]`;
        errors.string(`${at}.ip`, address.ip, checkIp);
        errors.optionalString(address, "hostname", at, checkDns1123Label);
        errors.pointerString(address, "nodeName", at, checkDns1123Subdomain);
        errors.string(`${at}.ip`, address.ip, checkEndpointIp);
      });
    }
    validatePorts(subset.ports ?? [], `${field}.ports`, errors);
  });
  return errors.list;
}

function validatePorts(ports: readonly EndpointPort[], field: string, errors: FieldErrors): void {
  ports.forEach((port, index) => {
    const at = `${field}[${index}]`;
    if (port.name) errors.label(`${at}.name`, port.name);
    else if (ports.length > 1) errors.required(`${at}.name`);
    errors.portNumber(`${at}.port`, port.port);
    errors.oneOf(port, "protocol", at, PROTOCOLS);
    errors.pointerString(port, "appProtocol", at, checkQualifiedName);
  });
}

/** Unchanged subsets may be invalid. */
export function validateEndpointsUpdate(next: Endpoints, current: Endpoints, context: Gated): FieldError[] {
  const errors = collectErrors(() => validateEndpoints(next, context));
  return errors.length > 0 && semanticEqual(next.subsets, current.subsets) ? [] : errors;
}
