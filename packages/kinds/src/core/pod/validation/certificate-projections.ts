/** Validation of the clusterTrustBundle and podCertificate sources of projected volumes. */
import { checkDns1123Subdomain } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { ClusterTrustBundleProjection, PodCertificateProjection } from "@quorate/schema/api/core/v1";
import {
  LIFETIME_SECONDS_MIN,
  lifetimeSecondsMax,
  validateUserAnnotations,
} from "../../../certificates/validation/pod-certificate-request.ts";
import { validateSignerName } from "../../../certificates/validation/signer-name.ts";
import { validateLabelSelector } from "../../../generic/validation.ts";
import { checkFilePath, validateFileAccess } from "./files.ts";
import { shownTrustBundle } from "./shown-values.ts";

const KEY_TYPES = ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];
const PATHS = ["credentialBundlePath", "keyPath", "certificateChainPath"] as const;

/** The name begins with that of its signer, in which colons stand for slashes. */
function checkBundleName(name: string): string[] {
  const colon = name.lastIndexOf(":");
  const signer = name.slice(0, Math.max(colon, 0));
  const prefix = `${signer.replaceAll("/", ":")}:`;
  if (colon === 0) return ['ClusterTrustBundle without signer name must not have ":" in its name'];
  if (colon < 0 || name.startsWith(prefix)) return checkDns1123Subdomain(name.slice(colon + 1));
  return [
    `ClusterTrustBundle for signerName ${signer.replaceAll(":", "/")} must be named with prefix ${prefix}`,
  ];
}

/** A ClusterTrustBundle by its name, or those of a signer. */
export function validateTrustBundleProjection(
  bundle: ClusterTrustBundleProjection,
  field: string,
  errors: FieldErrors,
): void {
  const { name, signerName, labelSelector, path } = bundle;
  if (name !== undefined && signerName !== undefined) {
    errors.invalid(field, shownTrustBundle(bundle), "only one of name and signerName may be used");
  } else if (name !== undefined) {
    if (name === "") errors.required(`${field}.name`, "must be a valid object name");
    for (const why of checkBundleName(name)) {
      errors.invalid(`${field}.name`, name, `not a valid clustertrustbundlename: ${why}`);
    }
    if (labelSelector) {
      errors.invalid(
        `${field}.labelSelector`,
        labelSelector,
        "labelSelector must be unset if name is specified",
      );
    }
  } else if (signerName !== undefined) {
    if (signerName === "") errors.required(`${field}.signerName`, "must be a valid signer name");
    validateSignerName(signerName, `${field}.signerName`, errors);
    if (labelSelector) validateLabelSelector(labelSelector, `${field}.labelSelector`, errors);
  } else errors.required(field, "either name or signerName must be specified");
  errors.requiredString(bundle, "path", field);
  validateFileAccess(bundle, field, errors);
  errors.string(`${field}.path`, path, checkFilePath);
}

/** A key and its certificate, which the kubelet gets from a signer; `claim` is called with each path. */
export function validatePodCertificateProjection(
  projection: PodCertificateProjection,
  field: string,
  errors: FieldErrors,
  claim: (path: string) => void,
): void {
  const { signerName = "", keyType = "", userAnnotations, maxExpirationSeconds: seconds } = projection;
  validateSignerName(signerName, `${field}.signerName`, errors);
  if (userAnnotations) validateUserAnnotations(userAnnotations, `${field}.userAnnotations`, errors);
  validateFileAccess(projection, field, errors);
  if (!KEY_TYPES.includes(keyType)) errors.notSupported(`${field}.keyType`, keyType, KEY_TYPES);
  if (seconds !== undefined) {
    const most = lifetimeSecondsMax(signerName);
    const reject = (bound: string) =>
      errors.invalid(
        `${field}.maxExpirationSeconds`,
        seconds,
        `if provided, maxExpirationSeconds must be ${bound}`,
      );
    if (seconds < LIFETIME_SECONDS_MIN) reject(`>= ${LIFETIME_SECONDS_MIN}`);
    if (seconds > most) reject(`<= ${most}`);
  }
  for (const key of PATHS) {
    const path = projection[key];
    if (!path) continue;
    errors.string(`${field}.${key}`, path, checkFilePath);
    claim(path);
  }
  if (!PATHS.some((key) => projection[key])) {
    errors.required(field, "specify at least one of credentialBundlePath, keyPath, and certificateChainPath");
  }
}
