/** Validation of the security contexts of pods and containers. */
import {
  hasField,
  isTrueIn,
  type JsonObject,
  listIn,
  numberIn,
  objectIn,
  objectsIn,
  rangeText,
  stringIn,
} from "@quorate/object";
import { type FieldErrors, POINTER } from "@quorate/schema";
import { validateDescendingPath } from "./volumes.ts";

const SYSCTL_BYTES_MAX = 253;
const SYSCTL_TEXT = "^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
const SYSCTL = new RegExp(SYSCTL_TEXT);
const ID_MAX = 2_147_483_647;

function validateId(holder: JsonObject, key: string, field: string, errors: FieldErrors): void {
  if (!hasField(holder, key)) return;
  const id = numberIn(holder, key);
  if (id < 0 || id > ID_MAX) errors.invalid(`${field}.${key}`, id, rangeText(0, ID_MAX));
}

/** localhostProfile is set if, and only if, the type is Localhost. */
function validateSeccomp(context: JsonObject, field: string, errors: FieldErrors): void {
  if (!hasField(context, "seccompProfile")) return;
  const profile = objectIn(context, "seccompProfile");
  const at = `${field}.seccompProfile`;
  const type = stringIn(profile, "type");
  const types = ["Localhost", "RuntimeDefault", "Unconfined"];
  if (type === "") errors.required(`${at}.type`, "type is required when seccompProfile is set");
  else if (!types.includes(type)) errors.notSupported(`${at}.type`, type, types);
  const path = `${at}.localhostProfile`;
  if (type === "Localhost") {
    if (!hasField(profile, "localhostProfile")) {
      errors.required(path, "must be set when seccomp type is Localhost");
    } else validateDescendingPath(stringIn(profile, "localhostProfile"), path, errors);
  } else if (hasField(profile, "localhostProfile")) {
    errors.invalid(path, profile, "can only be set when seccomp type is Localhost");
  }
}

export function validatePodSecurity(context: JsonObject, field: string, errors: FieldErrors): void {
  for (const key of ["fsGroup", "runAsUser", "runAsGroup"]) validateId(context, key, field, errors);
  listIn(context, "supplementalGroups").forEach((group, index) => {
    const id = Number(group);
    if (id < 0 || id > ID_MAX)
      errors.invalid(`${field}.supplementalGroups[${index}]`, id, rangeText(0, ID_MAX));
  });
  validateSeccomp(context, field, errors);
  const names = new Set<string>();
  objectsIn(context, "sysctls").forEach((sysctl, index) => {
    const name = stringIn(sysctl, "name");
    const at = `${field}.sysctls[${index}].name`;
    if (name === "") errors.required(at);
    else if (name.length > SYSCTL_BYTES_MAX || !SYSCTL.test(name)) {
      errors.invalid(
        at,
        name,
        `must have at most ${SYSCTL_BYTES_MAX} characters and match regex ${SYSCTL_TEXT}`,
      );
    } else if (names.has(name)) errors.duplicate(at, name);
    names.add(name);
  });
  errors.oneOf(context, "fsGroupChangePolicy", field, ["Always", "OnRootMismatch"], POINTER);
  errors.oneOf(context, "supplementalGroupsPolicy", field, ["Merge", "Strict"], POINTER);
  errors.oneOf(context, "seLinuxChangePolicy", field, ["MountOption", "Recursive"], POINTER);
}

export function validateContainerSecurity(
  context: JsonObject,
  hostUsers: boolean,
  field: string,
  errors: FieldErrors,
): void {
  for (const key of ["runAsUser", "runAsGroup"]) validateId(context, key, field, errors);
  validateSeccomp(context, field, errors);
  errors.oneOf(context, "procMount", field, ["Default", "Unmasked"], POINTER);
  const unmasked = stringIn(context, "procMount") === "Unmasked";
  if (unmasked && hostUsers) {
    errors.invalid(`${field}.procMount`, "Unmasked", "`hostUsers` must be false to use `Unmasked`");
  }
  if (context.allowPrivilegeEscalation !== false) return;
  if (isTrueIn(context, "privileged")) {
    const text = "cannot set `allowPrivilegeEscalation` to false and `privileged` to true";
    errors.invalid(field, context, text);
  }
}
