/** Validation of signer names (`example.com/name`), for all kinds that have one. */

import { checkDns1123Label, checkDns1123Subdomain, objectJson } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";

const DOMAIN_BYTES_MAX = 253;
/** Room for a namespace and a name in the path. */
const SIGNER_BYTES_MAX = DOMAIN_BYTES_MAX + 1 + 253 + 63 + 1;
const FORM = "must be a fully qualified domain and path of the form 'example.com/signer-name'";

/** A domain of at least two labels, a slash, a path of subdomains. */
export function validateSignerName(signer: string, field: string, errors: FieldErrors): void {
  if (signer === "") {
    errors.required(field);
    return;
  }
  const [domain = "", path = "", ...more] = signer.split("/");
  if (!signer.includes("/") || more.length > 0) {
    errors.invalid(field, signer, FORM);
    return;
  }
  if (Buffer.byteLength(domain) > DOMAIN_BYTES_MAX) errors.tooLong(field, DOMAIN_BYTES_MAX);
  validateSegments(domain, checkDns1123Label, field, errors);
  if (!domain.includes(".")) {
    errors.invalid(field, domain, "should be a domain with at least two segments separated by dots");
  }
  validateSegments(path, checkDns1123Subdomain, field, errors);
  if (Buffer.byteLength(signer) > SIGNER_BYTES_MAX) errors.tooLong(field, SIGNER_BYTES_MAX);
}

/** Reports only the first invalid segment. */
function validateSegments(
  text: string,
  check: (segment: string) => string[],
  field: string,
  errors: FieldErrors,
): void {
  for (const segment of text.split(".")) {
    const bad = check(segment);
    for (const detail of bad) {
      errors.invalid(field, text, `validating label ${objectJson(segment)}: ${detail}`);
    }
    if (bad.length > 0) return;
  }
}
