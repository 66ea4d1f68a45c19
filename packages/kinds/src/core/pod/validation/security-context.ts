/** Validation of the security contexts of pods and containers. */
import { type FieldErrors, POINTER } from "@quorate/schema";
import type {
  AppArmorProfile,
  PodSecurityContext,
  PodSpec,
  SeccompProfile,
  SecurityContext,
} from "@quorate/schema/api/core/v1";
import { someContainer } from "../containers.ts";
import { checkDescendingPath, validateId } from "./files.ts";
import type { PodOptions } from "./options.ts";
import { shownProfile, shownSecurityContext } from "./shown-values.ts";
import { validateWindowsOptions } from "./windows.ts";

const PROFILE_TYPES = ["Localhost", "RuntimeDefault", "Unconfined"];
const PROFILE_BYTES_MAX = 4095;
const SYSCTL_BYTES_MAX = 253;
const SYSCTL_TEXT = "^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
const SYSCTL = new RegExp(SYSCTL_TEXT);
const NET_SYSCTL = /^net[./]/;
const IPC_SYSCTL =
  /^(?:kernel[./](?:sem|shm(?:all|max|mni|_rmid_forced)?|msg(?:max|mnb|mni)?)(?:\*|$)|fs\.mqueue\.|fs\/mqueue\/)/;
const PADDING = /^\p{White_Space}|\p{White_Space}$/u;

/** Whether Go's `strings.TrimSpace` would change it. */
export function isPadded(text: string): boolean {
  return PADDING.test(text);
}

function validateSeccomp(profile: SeccompProfile | undefined, field: string, errors: FieldErrors): void {
  if (profile === undefined) return;
  const { type, localhostProfile: name } = profile;
  const at = `${field}.seccompProfile`;
  if (type === "") errors.required(`${at}.type`, "type is required when seccompProfile is set");
  else errors.oneOf(profile, "type", at, PROFILE_TYPES);
  const path = `${at}.localhostProfile`;
  if (type !== "Localhost") {
    if (name !== undefined)
      errors.invalid(path, shownProfile(profile), "can only be set when seccomp type is Localhost");
  } else if (name === undefined) errors.required(path, "must be set when seccomp type is Localhost");
  else errors.string(path, name, checkDescendingPath);
}

/** Of the security context at `field`. */
export function validateAppArmor(
  profile: AppArmorProfile | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (profile === undefined) return;
  const { type, localhostProfile: name } = profile;
  const at = `${field}.appArmorProfile`;
  const path = `${at}.localhostProfile`;
  if (type === "") errors.required(`${at}.type`, "type is required when appArmorProfile is set");
  else if (!PROFILE_TYPES.includes(type)) errors.notSupported(`${at}.type`, type, PROFILE_TYPES);
  else if (type !== "Localhost") {
    if (name !== undefined) errors.invalid(path, name, "can only be set when AppArmor type is Localhost");
  } else if (!name) errors.required(path, "must be set when AppArmor type is Localhost");
  else {
    if (isPadded(name)) errors.invalid(path, name, "must not be padded with whitespace");
    if (Buffer.byteLength(name) > PROFILE_BYTES_MAX) errors.tooLong(path, PROFILE_BYTES_MAX);
  }
}

/** The field by which the pod shares the sysctl's namespace with the host, if it does. */
function sharedNamespace(name: string, spec: PodSpec): string | undefined {
  if (spec.hostNetwork && NET_SYSCTL.test(name)) return "hostNetwork";
  return spec.hostIPC && IPC_SYSCTL.test(name) ? "hostIPC" : undefined;
}

function hasHostSysctl(spec: PodSpec): boolean {
  return spec.securityContext?.sysctls?.some(({ name }) => sharedNamespace(name, spec)) === true;
}

function validateSysctls(spec: PodSpec, field: string, errors: FieldErrors, options: PodOptions): void {
  const names = new Set<string>();
  spec.securityContext?.sysctls?.forEach(({ name }, index) => {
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
    const shared = sharedNamespace(name, spec);
    if (shared && !options.oldHas(hasHostSysctl)) {
      errors.invalid(at, name, `may not be specified when '${shared}' is true`);
    }
  });
}

/** `context` is that of `spec`. */
export function validatePodSecurity(
  context: PodSecurityContext,
  spec: PodSpec,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  validateId(context.fsGroup, field, ".fsGroup", errors);
  validateId(context.runAsUser, field, ".runAsUser", errors);
  validateId(context.runAsGroup, field, ".runAsGroup", errors);
  context.supplementalGroups?.forEach((group, index) => {
    validateId(group, field, `.supplementalGroups[${index}]`, errors);
  });
  if (context.sysctls) validateSysctls(spec, field, errors, options);
  errors.oneOf(context, "fsGroupChangePolicy", field, ["Always", "OnRootMismatch"], POINTER);
  validateSeccomp(context.seccompProfile, field, errors);
  validateWindowsOptions(context.windowsOptions, field, errors);
  validateAppArmor(context.appArmorProfile, field, errors);
  errors.oneOf(context, "supplementalGroupsPolicy", field, ["Merge", "Strict"], POINTER);
  if (context.seLinuxChangePolicy === undefined) return;
  const canMount =
    options.gates.isEnabled("SELinuxMount") ||
    options.old?.spec.securityContext?.seLinuxChangePolicy !== undefined;
  errors.oneOf(
    context,
    "seLinuxChangePolicy",
    field,
    canMount ? ["MountOption", "Recursive"] : ["Recursive"],
    POINTER,
  );
}

function hasSysAdminWithoutEscalation(spec: PodSpec): boolean {
  return someContainer(
    spec,
    ({ securityContext: context }) =>
      !context?.allowPrivilegeEscalation && context?.capabilities?.add?.includes("CAP_SYS_ADMIN") === true,
  );
}

/** `context` is that of a container of `spec`. */
export function validateContainerSecurity(
  context: SecurityContext,
  spec: PodSpec,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  validateId(context.runAsUser, field, ".runAsUser", errors);
  validateId(context.runAsGroup, field, ".runAsGroup", errors);
  errors.oneOf(context, "procMount", field, ["Default", "Unmasked"], POINTER);
  if (context.procMount === "Unmasked" && spec.hostUsers !== false) {
    errors.invalid(`${field}.procMount`, "Unmasked", "`hostUsers` must be false to use `Unmasked`");
  }
  validateSeccomp(context.seccompProfile, field, errors);
  if (context.allowPrivilegeEscalation === false) {
    const reject = (what: string) =>
      errors.invalid(
        field,
        shownSecurityContext(context),
        `cannot set \`allowPrivilegeEscalation\` to false and ${what}`,
      );
    if (context.privileged) reject("`privileged` to true");
    if (
      context.capabilities?.add?.includes("CAP_SYS_ADMIN") &&
      !options.oldHas(hasSysAdminWithoutEscalation)
    ) {
      reject("`capabilities.Add` CAP_SYS_ADMIN");
    }
  }
  validateWindowsOptions(context.windowsOptions, field, errors);
  validateAppArmor(context.appArmorProfile, field, errors);
}
