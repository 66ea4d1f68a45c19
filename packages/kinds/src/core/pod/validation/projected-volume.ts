/** Validation of projected volumes, and of the items that map keys of Secrets and ConfigMaps to files. */
import type { FieldErrors } from "@quorate/schema";
import type {
  KeyToPath,
  PodSpec,
  ProjectedVolumeSource,
  ServiceAccountTokenProjection,
} from "@quorate/schema/api/core/v1";
import {
  validatePodCertificateProjection,
  validateTrustBundleProjection,
} from "./certificate-projections.ts";
import { validateDownwardFile } from "./downward-api.ts";
import { checkFilePath, validateDefaultAccess, validateFileAccess } from "./files.ts";
import type { PodOptions } from "./options.ts";

const TOKEN_SECONDS_MIN = 600;
const TOKEN_SECONDS_MAX = 2 ** 32;
const PROJECTIONS = [
  ...(["secret", "configMap", "downwardAPI", "serviceAccountToken"] as const),
  ...(["clusterTrustBundle", "podCertificate"] as const),
];

/** One item of the source at `field`. */
export function validateKeyToPath(item: KeyToPath, index: number, field: string, errors: FieldErrors): void {
  const at = `${field}.items[${index}]`;
  errors.requiredString(item, "key", at);
  errors.requiredString(item, "path", at, checkFilePath);
  validateFileAccess(item, at, errors);
}

/** Each source is of one type, and no two files but tokens have the same path. */
export function validateProjectedVolume(
  volume: ProjectedVolumeSource,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  validateDefaultAccess(volume, field, errors);
  const paths = new Set<string>();
  const claim = (path: string, shown = path) => {
    if (paths.has(path)) errors.invalid(field, shown, "conflicting duplicate paths");
    paths.add(path);
  };
  volume.sources?.forEach((source, index) => {
    const at = `${field}.sources[${index}]`;
    for (const key of ["secret", "configMap"] as const) {
      const object = source[key];
      if (object === undefined) continue;
      errors.requiredString(object, "name", `${at}.${key}`);
      object.items?.forEach((item, position) => {
        validateKeyToPath(item, position, `${at}.${key}`, errors);
        if (item.path !== "") claim(item.path, object.name ?? "");
      });
    }
    source.downwardAPI?.items?.forEach((file) => {
      validateDownwardFile(file, `${at}.downwardAPI`, errors);
      if (file.path !== "") claim(file.path);
    });
    const { serviceAccountToken: token, clusterTrustBundle: bundle, podCertificate: certificate } = source;
    if (token) validateToken(token, `${at}.serviceAccountToken`, field, errors, options);
    if (bundle) {
      validateTrustBundleProjection(bundle, `${at}.clusterTrustBundle`, errors);
      claim(bundle.path);
    }
    if (certificate) validatePodCertificateProjection(certificate, `${at}.podCertificate`, errors, claim);
    if (errors.countSet(source, PROJECTIONS) > 1) {
      errors.forbidden(at, "may not specify more than 1 volume type per source");
    }
  });
}

function validateToken(
  token: ServiceAccountTokenProjection,
  field: string,
  volumeField: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  const { expirationSeconds: seconds = 0, path } = token;
  const reject = (what: string) =>
    errors.invalid(`${field}.expirationSeconds`, seconds, `may not specify a duration ${what}`);
  if (seconds < TOKEN_SECONDS_MIN) reject("less than 10 minutes");
  if (seconds > TOKEN_SECONDS_MAX) reject("larger than 2^32 seconds");
  // Compat: the path of a token is named without its source.
  if (path === "" || (checkFilePath(path).length > 0 && !options.oldHas(hasNonLocalToken))) {
    errors.requiredString(token, "path", volumeField, checkFilePath);
  }
  validateFileAccess(token, field, errors);
}

function hasNonLocalToken({ volumes = [] }: PodSpec): boolean {
  return volumes.some(({ projected }) =>
    projected?.sources?.some((source) => checkFilePath(source.serviceAccountToken?.path ?? "").length > 0),
  );
}
