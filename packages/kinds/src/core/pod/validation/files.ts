/** Validation of the paths, modes and owners of files in volumes. */
import { type Int64, rangeText } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";

const ID_MAX = 2 ** 31 - 1;
const BACKSTEP = /(?:^|\/)\.\.(?:\/|$)/;

/** Whether a part of the path is `..`. */
export function hasBackstep(path: string): boolean {
  return BACKSTEP.test(path);
}

export function checkNoBackstep(path: string): string[] {
  return hasBackstep(path) ? ["must not contain '..'"] : [];
}

/** A path inside a directory: relative, and never up. */
export function checkDescendingPath(path: string): string[] {
  return path.startsWith("/") ? ["must be a relative path", ...checkNoBackstep(path)] : checkNoBackstep(path);
}

/** The path of a file that the kubelet writes: names that begin with two dots are the kubelet's own. */
export function checkFilePath(path: string): string[] {
  const found = checkDescendingPath(path);
  if (path.startsWith("..") && !path.startsWith("../")) found.push("must not start with '..'");
  return found;
}

/** A user or group ID at `${field}${suffix}`. */
export function validateId(id: Int64 | undefined, field: string, suffix: string, errors: FieldErrors): void {
  if (id !== undefined && (id < 0 || id > ID_MAX)) errors.invalid(field + suffix, id, rangeText(0, ID_MAX));
}

function validateMode(mode: number | undefined, field: string, key: string, errors: FieldErrors): void {
  if (mode === undefined || (mode >= 0 && mode <= 0o777)) return;
  errors.invalid(`${field}.${key}`, mode, "must be a number between 0 and 0777 (octal), both inclusive");
}

/** The mode and owner of one file. */
export function validateFileAccess(
  file: { mode?: number; user?: Int64 },
  field: string,
  errors: FieldErrors,
): void {
  validateMode(file.mode, field, "mode", errors);
  validateId(file.user, field, ".user", errors);
}

/** The mode and owner of a volume's files. */
export function validateDefaultAccess(
  source: { defaultMode?: number; defaultUser?: Int64 },
  field: string,
  errors: FieldErrors,
): void {
  validateMode(source.defaultMode, field, "defaultMode", errors);
  validateId(source.defaultUser, field, ".defaultUser", errors);
}
