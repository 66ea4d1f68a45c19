/** Validation of the clusterTrustBundle and podCertificate sources of projected volumes. */

import {
  checkDns1123Subdomain,
  fieldOf,
  hasField,
  type JsonObject,
  numberIn,
  objectIn,
  stringIn,
} from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import {
  LIFETIME_SECONDS_MIN,
  lifetimeSecondsMax,
  validateUserAnnotations,
} from "../../../certificates/validation/pod-certificate-request.ts";
import { validateSignerName } from "../../../certificates/validation/signer-name.ts";

const KEY_TYPES = ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];
const PATHS = ["credentialBundlePath", "keyPath", "certificateChainPath"];

/** Checks a path inside of the volume. */
type CheckPath = (path: string, field: string, errors: FieldErrors) => void;

/** A ClusterTrustBundle by its name, or those of a signer. */
export function validateTrustBundleProjection(
  part: JsonObject,
  field: string,
  errors: FieldErrors,
  checkPath: CheckPath,
): void {
  const [name, signer] = [stringIn(part, "name"), stringIn(part, "signerName")];
  const [byName, bySigner] = [hasField(part, "name"), hasField(part, "signerName")];
  if (byName && bySigner) errors.invalid(field, part, "only one of name and signerName may be used");
  else if (byName) {
    if (name === "") errors.required(`${field}.name`, "must be a valid object name");
    for (const why of checkDns1123Subdomain(name.slice(name.lastIndexOf(":") + 1))) {
      errors.invalid(`${field}.name`, name, `not a valid clustertrustbundlename: ${why}`);
    }
    if (hasField(part, "labelSelector")) {
      const selector = objectIn(part, "labelSelector");
      errors.invalid(`${field}.labelSelector`, selector, "labelSelector must be unset if name is specified");
    }
  } else if (bySigner) validateSignerName(signer, `${field}.signerName`, errors);
  else errors.required(field, "either name or signerName must be specified");
  if (stringIn(part, "path") === "") errors.required(`${field}.path`);
  else checkPath(stringIn(part, "path"), `${field}.path`, errors);
}

/** A key and its certificate, which the kubelet gets from a signer. */
export function validatePodCertificateProjection(
  part: JsonObject,
  field: string,
  errors: FieldErrors,
  checkPath: CheckPath,
): void {
  const signer = stringIn(part, "signerName");
  validateSignerName(signer, `${field}.signerName`, errors);
  validateUserAnnotations(objectIn(part, "userAnnotations"), `${field}.userAnnotations`, errors);
  const keyType = stringIn(part, "keyType");
  if (!KEY_TYPES.includes(keyType)) errors.notSupported(`${field}.keyType`, keyType, KEY_TYPES);
  if (hasField(part, "maxExpirationSeconds"))
    validateLife(numberIn(part, "maxExpirationSeconds"), signer, field, errors);
  const paths = PATHS.filter((name) => String(fieldOf(part, name) ?? "") !== "");
  for (const name of paths) checkPath(stringIn(part, name), `${field}.${name}`, errors);
  if (paths.length === 0) {
    errors.required(field, "specify at least one of credentialBundlePath, keyPath, and certificateChainPath");
  }
}

function validateLife(seconds: number, signer: string, field: string, errors: FieldErrors): void {
  const path = `${field}.maxExpirationSeconds`;
  const most = lifetimeSecondsMax(signer);
  const told = (bound: string) =>
    errors.invalid(path, seconds, `if provided, maxExpirationSeconds must be ${bound}`);
  if (seconds < LIFETIME_SECONDS_MIN) told(`>= ${LIFETIME_SECONDS_MIN}`);
  if (seconds > most) told(`<= ${most}`);
}
