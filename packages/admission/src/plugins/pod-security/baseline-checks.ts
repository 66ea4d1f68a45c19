/** The checks of the level `baseline`, which prevent known privilege escalations. */
import {
  goQuote,
  hasField,
  isTrueIn,
  type JsonObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import {
  containersText,
  counted,
  distinct,
  type PodCheck,
  type PodUnderCheck,
  quoted,
  settersText,
} from "./pod-under-check.ts";

const APP_ARMOR = "container.apparmor.security.beta.kubernetes.io/";
const SECCOMP_POD = "seccomp.security.alpha.kubernetes.io/pod";
const SECCOMP_CONTAINER = "container.seccomp.security.alpha.kubernetes.io/";
const PROFILE_TYPES: readonly string[] = ["RuntimeDefault", "Localhost"];
const CAPABILITIES: ReadonlySet<string> = new Set([
  ...["AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE"],
  ...["SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"],
]);

/** Whether any check reads the annotation. */
export function isCheckedAnnotation(key: string): boolean {
  return key.startsWith(APP_ARMOR) || key === SECCOMP_POD || key.startsWith(SECCOMP_CONTAINER);
}

/** The type of a profile (AppArmor, seccomp) in a security context; undefined where none is set. */
function profileType(security: JsonObject, key: string): string | undefined {
  return hasField(security, key) ? stringIn(objectIn(security, key), "type") : undefined;
}

/** Whether the profile in a security context is one that takes protection away. */
export function isBadProfile(security: JsonObject, key: string): boolean {
  const type = profileType(security, key);
  return type !== undefined && !PROFILE_TYPES.includes(type);
}

/** The bad types that a pod and its containers name. */
function badProfileTypes(pod: PodUnderCheck, key: string): string[] {
  const contexts = [pod.security, ...pod.containers.map((item) => objectIn(item, "securityContext"))];
  return distinct(
    contexts.filter((security) => isBadProfile(security, key)).map((security) => profileType(security, key)!),
  );
}

/** AppArmor is left on, by field and by annotation. */
export const appArmorProfile: PodCheck = (pod) => {
  const isWrong = (security: JsonObject) => isBadProfile(security, "appArmorProfile");
  const annotations = Object.entries(pod.annotations)
    .filter(([key, value]) => key.startsWith(APP_ARMOR) && !isAppArmorText(value))
    .map(([key, value]) => `${key}=${goQuote(value)}`)
    .sort();
  const setters = settersText(isWrong(pod.security), pod.namesWhere(isWrong));
  const all = [setters, annotations.length > 0 ? counted(annotations.length, "annotation") : ""];
  const who = all.filter((text) => text !== "").join(" and ");
  if (who === "") return undefined;
  const values = [...badProfileTypes(pod, "appArmorProfile"), ...annotations];
  return {
    reason: counted(values.length, "forbidden AppArmor profile"),
    detail: `${who} must not set AppArmor profile type to ${quoted(values)}`,
  };
};

function isAppArmorText(value: string): boolean {
  return value === "" || value === "runtime/default" || value.startsWith("localhost/");
}

/** No capability beyond those that runtimes give anyway. */
export const capabilitiesBaseline: PodCheck = (pod) => {
  const added = (security: JsonObject) =>
    stringsIn(objectIn(security, "capabilities"), "add").filter((name) => !CAPABILITIES.has(name));
  const names = pod.namesWhere((security) => added(security).length > 0);
  if (names.length === 0) return undefined;
  const all = distinct(pod.containers.flatMap((item) => added(objectIn(item, "securityContext"))));
  return {
    reason: "non-default capabilities",
    detail: `${containersText(names)} must not include ${quoted(all)} in securityContext.capabilities.add`,
  };
};

/** No hostNetwork, hostPID or hostIPC. */
export const hostNamespaces: PodCheck = ({ spec }) => {
  const used = ["hostNetwork", "hostPID", "hostIPC"].filter((key) => isTrueIn(spec, key));
  if (used.length === 0) return undefined;
  return { reason: "host namespaces", detail: used.map((key) => `${key}=true`).join(", ") };
};

/** No hostPath volumes. */
export const hostPathVolumes: PodCheck = ({ spec }) => {
  const names = objectsIn(spec, "volumes")
    .filter((volume) => hasField(volume, "hostPath"))
    .map((volume) => stringIn(volume, "name"));
  if (names.length === 0) return undefined;
  return { reason: "hostPath volumes", detail: `${counted(names.length, "volume")} ${quoted(names)}` };
};

/** No host ports. */
export const hostPorts: PodCheck = (pod) => {
  const portsOf = (container: JsonObject) =>
    objectsIn(container, "ports")
      .map((port) => numberIn(port, "hostPort"))
      .filter((port) => port !== 0);
  const names = pod.namesWhere((_, container) => portsOf(container).length > 0);
  if (names.length === 0) return undefined;
  const ports = distinct(pod.containers.flatMap(portsOf).map(String));
  const what = `${uses(names)} ${counted(ports.length, "hostPort")}`;
  return { reason: "hostPort", detail: `${containersText(names)} ${what} ${ports.join(", ")}` };
};

/** Probes and lifecycle hooks must not set `host`. */
export const hostProbesAndLifecycle: PodCheck = (pod) => {
  const hostsOf = (container: JsonObject) => {
    const lifecycle = objectIn(container, "lifecycle");
    return [
      ...["livenessProbe", "readinessProbe", "startupProbe"].map((key) => objectIn(container, key)),
      ...["postStart", "preStop"].map((key) => objectIn(lifecycle, key)),
    ]
      .flatMap((action) => ["httpGet", "tcpSocket"].map((key) => stringIn(objectIn(action, key), "host")))
      .filter((host) => host !== "");
  };
  const names = distinct(pod.namesWhere((_, container) => hostsOf(container).length > 0));
  if (names.length === 0) return undefined;
  const hosts = distinct(pod.containers.flatMap(hostsOf));
  const what = `${uses(names)} ${counted(hosts.length, "probe or lifecycle host")}`;
  return { reason: "probe or lifecycle host", detail: `${containersText(names)} ${what} ${quoted(hosts)}` };
};

/** "uses" or "use", by the number of names. */
export function uses(names: readonly string[]): string {
  return names.length === 1 ? "uses" : "use";
}

/** No privileged containers. */
export const privileged: PodCheck = (pod) => {
  const names = pod.namesWhere((security) => isTrueIn(security, "privileged"));
  if (names.length === 0) return undefined;
  const detail = `${containersText(names)} must not set securityContext.privileged=true`;
  return { reason: "privileged", detail };
};

/** /proc is masked as usual. */
export const procMount: PodCheck = (pod) => {
  const isWrong = (security: JsonObject) =>
    hasField(security, "procMount") && stringIn(security, "procMount") !== "Default";
  const names = pod.namesWhere(isWrong);
  if (names.length === 0) return undefined;
  const types = distinct(
    pod.containers
      .map((container) => objectIn(container, "securityContext"))
      .filter(isWrong)
      .map((security) => stringIn(security, "procMount")),
  );
  const detail = `${containersText(names)} must not set securityContext.procMount to ${quoted(types)}`;
  return { reason: "procMount", detail };
};

const SELINUX_TYPES: readonly string[] = ["", "container_t", "container_init_t", "container_kvm_t"];

/** `types` are allowed in addition to the default ones. */
export function seLinuxOptions(...types: readonly string[]): PodCheck {
  const isAllowed = (type: string) => SELINUX_TYPES.includes(type) || types.includes(type);
  return (pod) => {
    const optionsOf = (security: JsonObject) => objectIn(security, "seLinuxOptions");
    const isWrong = (security: JsonObject) => {
      const options = optionsOf(security);
      const hasOther = stringIn(options, "user") !== "" || stringIn(options, "role") !== "";
      return hasOther || !isAllowed(stringIn(options, "type"));
    };
    const who = settersText(isWrong(pod.security), pod.namesWhere(isWrong));
    if (who === "") return undefined;
    const all = [pod.security, ...pod.containers.map((item) => objectIn(item, "securityContext"))].map(
      optionsOf,
    );
    const bad = distinct(all.map((options) => stringIn(options, "type")).filter((type) => !isAllowed(type)));
    const what = [
      ...(bad.length > 0 ? [`${counted(bad.length, "type")} ${quoted(bad)}`] : []),
      ...["user", "role"]
        .filter((key) => all.some((options) => stringIn(options, key) !== ""))
        .map((key) => `${key} may not be set`),
    ].join("; ");
    return {
      reason: "seLinuxOptions",
      detail: `${who} set forbidden securityContext.seLinuxOptions: ${what}`,
    };
  };
}

/** Before 1.19 the profile was an annotation. */
export const seccompAnnotations: PodCheck = ({ annotations, containers }) => {
  const keys = [SECCOMP_POD, ...containers.map((item) => `${SECCOMP_CONTAINER}${stringIn(item, "name")}`)];
  const bad = distinct(
    keys
      .filter((key) => annotations[key] !== undefined && !isSeccompText(annotations[key]))
      .map((key) => `${key}=${goQuote(annotations[key]!)}`),
  );
  if (bad.length === 0) return undefined;
  const detail = `forbidden ${counted(bad.length, "annotation")} ${bad.join(", ")}`;
  return { reason: "seccompProfile", detail };
};

function isSeccompText(value: string): boolean {
  return value === "runtime/default" || value === "docker/default" || value.startsWith("localhost/");
}

/** Seccomp is not turned off. */
export const seccompBaseline: PodCheck = (pod) => {
  const isWrong = (security: JsonObject) => isBadProfile(security, "seccompProfile");
  const who = settersText(isWrong(pod.security), pod.namesWhere(isWrong));
  if (who === "") return undefined;
  const types = quoted(badProfileTypes(pod, "seccompProfile"));
  const detail = `${who} must not set securityContext.seccompProfile.type to ${types}`;
  return { reason: "seccompProfile", detail };
};

/** `safe` are the names that may be set. */
export function sysctls(safe: readonly string[]): PodCheck {
  return ({ security }) => {
    const bad = objectsIn(security, "sysctls")
      .map((item) => stringIn(item, "name"))
      .filter((name) => !safe.includes(name));
    return bad.length === 0 ? undefined : { reason: "forbidden sysctls", detail: bad.join(", ") };
  };
}

/** No Windows HostProcess containers. */
export const windowsHostProcess: PodCheck = (pod) => {
  const isWrong = (security: JsonObject) => isTrueIn(objectIn(security, "windowsOptions"), "hostProcess");
  const who = settersText(isWrong(pod.security), pod.namesWhere(isWrong));
  if (who === "") return undefined;
  const detail = `${who} must not set securityContext.windowsOptions.hostProcess=true`;
  return { reason: "hostProcess", detail };
};
