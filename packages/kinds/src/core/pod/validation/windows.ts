/**
 * Validation of a pod's operating system and of Windows options. Safety: the Pod Security Standards are
 * relaxed for Windows pods, because these rules keep Linux options out of them.
 */
import { checkDns1123Subdomain } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type {
  PodSecurityContext,
  PodSpec,
  SecurityContext,
  WindowsSecurityContextOptions,
} from "@quorate/schema/api/core/v1";
import { forEachContainer, someContainer } from "../containers.ts";

const CREDENTIAL_KIB_MAX = 64;
const DOMAIN_BYTES_LIMIT = 256;
const USER_BYTES_MAX = 104;
const NETBIOS_NAME = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/u;
const DNS_LABEL = /^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;
const ASCII_CONTROL = /[^ -~\u0080-\uffff]/;

function checkCredentialSpec(text: string): string[] {
  if (text === "") return ["gmsaCredentialSpec cannot be an empty string"];
  const isTooLong = Buffer.byteLength(text) > CREDENTIAL_KIB_MAX * 1024;
  return isTooLong ? [`gmsaCredentialSpec size must be under ${CREDENTIAL_KIB_MAX} KiB`] : [];
}

/** `user` or `domain\user`. */
function checkUserName(name: string): string[] {
  if (name === "") return ["runAsUserName cannot be an empty string"];
  if (ASCII_CONTROL.test(name)) return ["runAsUserName cannot contain control characters"];
  const parts = name.split("\\", 3);
  if (parts.length > 2) return ["runAsUserName cannot contain more than one backslash"];
  const [user = "", domain] = parts.reverse();
  const found: string[] = [];
  if (domain !== undefined) {
    if (Buffer.byteLength(domain) >= DOMAIN_BYTES_LIMIT) {
      found.push(`Domain length must be under ${DOMAIN_BYTES_LIMIT} characters`);
    }
    if (!NETBIOS_NAME.test(domain) && !domain.split(".").every((label) => DNS_LABEL.test(label))) {
      found.push("Domain doesn't match the NetBios nor the DNS format");
    }
  }
  if (user === "") found.push("User cannot be empty");
  if (Buffer.byteLength(user) > USER_BYTES_MAX) {
    found.push(`User length must not be longer than ${USER_BYTES_MAX} characters`);
  }
  if (/^[. ]+$/.test(user)) found.push("User cannot contain only periods or spaces");
  if (/["/\\:;|=,+*?<>@[\]]/.test(user)) {
    found.push('User cannot contain the following characters: "/\\:;|=,+*?<>@[]');
  }
  return found.map((text) => `runAsUserName's ${text}`);
}

/** Of the security context at `field`. */
export function validateWindowsOptions(
  options: WindowsSecurityContextOptions | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (options === undefined) return;
  const at = `${field}.windowsOptions`;
  errors.pointerString(options, "gmsaCredentialSpecName", at, checkDns1123Subdomain);
  errors.pointerString(options, "gmsaCredentialSpec", at, checkCredentialSpec);
  errors.pointerString(options, "runAsUserName", at, checkUserName);
}

/** All containers are HostProcess containers or none is, and they use the host's network. */
export function validateHostProcess(spec: PodSpec, field: string, errors: FieldErrors): void {
  const ofPod = spec.securityContext?.windowsOptions?.hostProcess;
  if (ofPod === undefined && !someContainer(spec, (one) => one.securityContext?.windowsOptions !== undefined))
    return;
  const values = new Set<boolean>();
  forEachContainer(spec, field, ({ securityContext }, at) => {
    const own = securityContext?.windowsOptions?.hostProcess ?? ofPod;
    values.add(own ?? false);
    if (ofPod === undefined || own === ofPod) return;
    const why = `pod hostProcess value must be identical if both are specified, was ${ofPod}`;
    errors.invalid(`${at}.securityContext.windowsOptions.hostProcess`, own, why);
  });
  if (!values.has(true)) return;
  if (values.has(false)) {
    const why =
      "If pod contains any hostProcess containers then all containers must be HostProcess containers";
    errors.invalid(field, "", why);
  }
  if (!spec.hostNetwork) {
    errors.invalid(
      `${field}.hostNetwork`,
      false,
      "hostNetwork must be true if pod contains any hostProcess containers",
    );
  }
}

/** The fields that a pod of one system can't have. */
interface Foreign {
  readonly why: string;
  readonly context: readonly (keyof PodSecurityContext)[];
  readonly spec: readonly (keyof PodSpec)[];
  readonly container: readonly (keyof SecurityContext)[];
}

const PROFILES = ["appArmorProfile", "seLinuxOptions", "seccompProfile"] as const;
const FOREIGN: Readonly<Record<"linux" | "windows", Foreign>> = {
  windows: {
    why: "cannot be set for a windows pod",
    context: [
      ...PROFILES,
      ...(["fsGroup", "fsGroupChangePolicy", "sysctls", "runAsUser", "runAsGroup"] as const),
      ...(["supplementalGroups", "supplementalGroupsPolicy", "seLinuxChangePolicy"] as const),
    ],
    spec: ["hostUsers", "hostPID", "hostIPC", "shareProcessNamespace"],
    container: [
      ...PROFILES,
      ...(["capabilities", "readOnlyRootFilesystem", "privileged", "allowPrivilegeEscalation"] as const),
      ...(["procMount", "runAsUser", "runAsGroup"] as const),
    ],
  },
  linux: {
    why: "windows options cannot be set for a linux pod",
    context: ["windowsOptions"],
    spec: [],
    container: ["windowsOptions"],
  },
};

/** A pod that names its system has no options of the other one. */
export function validateOs(spec: PodSpec, field: string, errors: FieldErrors): void {
  const name = spec.os?.name;
  if (name !== "linux" && name !== "windows") {
    if (name === "") errors.required(`${field}.os.name`);
    else if (name !== undefined) errors.notSupported(`${field}.os`, name, ["linux", "windows"]);
    return;
  }
  const foreign = FOREIGN[name];
  const forbid = <Holder>(
    holder: Holder | undefined,
    at: string,
    keys: readonly (keyof Holder & string)[],
  ) => {
    for (const key of keys) if (holder?.[key] !== undefined) errors.forbidden(`${at}.${key}`, foreign.why);
  };
  forbid(spec.securityContext, `${field}.securityContext`, foreign.context);
  forbid(spec, field, foreign.spec);
  forEachContainer(spec, field, (container, at) =>
    forbid(container.securityContext, `${at}.securityContext`, foreign.container),
  );
}
