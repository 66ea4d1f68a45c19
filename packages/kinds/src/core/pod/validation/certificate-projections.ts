/** Rules of certificates that are projected into a pod: trust bundles, and certificates of the pod's own. */

import {
  checkDns1123Subdomain,
  fieldOf,
  hasField,
  type JsonObject,
  numberIn,
  objectIn,
  stringIn,
} from "@quorate/object";
import type { Findings } from "@quorate/schema";
import {
  LIFETIME_SECONDS_MIN,
  lifetimeSecondsMax,
  validateUserAnnotations,
} from "../../../certificates/validation/pod-certificate-request.ts";
import { validateSignerName } from "../../../certificates/validation/signer-name.ts";

const KEY_TYPES = ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];
const PATHS = ["credentialBundlePath", "keyPath", "certificateChainPath"];

/** Checks a path inside of the volume. */
type CheckPath = (path: string, field: string, findings: Findings) => void;

/** A ClusterTrustBundle by its name, or those of a signer. */
export function validateTrustBundleProjection(
  part: JsonObject,
  field: string,
  findings: Findings,
  checkPath: CheckPath,
): void {
  const [name, signer] = [stringIn(part, "name"), stringIn(part, "signerName")];
  const [byName, bySigner] = [hasField(part, "name"), hasField(part, "signerName")];
  if (byName && bySigner) findings.invalid(field, part, "only one of name and signerName may be used");
  else if (byName) {
    if (name === "") findings.required(`${field}.name`, "must be a valid object name");
    for (const why of checkDns1123Subdomain(name.slice(name.lastIndexOf(":") + 1))) {
      findings.invalid(`${field}.name`, name, `not a valid clustertrustbundlename: ${why}`);
    }
    if (hasField(part, "labelSelector")) {
      const selector = objectIn(part, "labelSelector");
      findings.invalid(
        `${field}.labelSelector`,
        selector,
        "labelSelector must be unset if name is specified",
      );
    }
  } else if (bySigner) validateSignerName(signer, `${field}.signerName`, findings);
  else findings.required(field, "either name or signerName must be specified");
  if (stringIn(part, "path") === "") findings.required(`${field}.path`);
  else checkPath(stringIn(part, "path"), `${field}.path`, findings);
}

/** A key and its certificate, which the kubelet gets from a signer. */
export function validatePodCertificateProjection(
  part: JsonObject,
  field: string,
  findings: Findings,
  checkPath: CheckPath,
): void {
  const signer = stringIn(part, "signerName");
  validateSignerName(signer, `${field}.signerName`, findings);
  validateUserAnnotations(objectIn(part, "userAnnotations"), `${field}.userAnnotations`, findings);
  const keyType = stringIn(part, "keyType");
  if (!KEY_TYPES.includes(keyType)) findings.notSupported(`${field}.keyType`, keyType, KEY_TYPES);
  if (hasField(part, "maxExpirationSeconds"))
    validateLife(numberIn(part, "maxExpirationSeconds"), signer, field, findings);
  const paths = PATHS.filter((name) => String(fieldOf(part, name) ?? "") !== "");
  for (const name of paths) checkPath(stringIn(part, name), `${field}.${name}`, findings);
  if (paths.length === 0) {
    findings.required(
      field,
      "specify at least one of credentialBundlePath, keyPath, and certificateChainPath",
    );
  }
}

function validateLife(seconds: number, signer: string, field: string, findings: Findings): void {
  const path = `${field}.maxExpirationSeconds`;
  const most = lifetimeSecondsMax(signer);
  const told = (bound: string) =>
    findings.invalid(path, seconds, `if provided, maxExpirationSeconds must be ${bound}`);
  if (seconds < LIFETIME_SECONDS_MIN) told(`>= ${LIFETIME_SECONDS_MIN}`);
  if (seconds > most) told(`<= ${most}`);
}
