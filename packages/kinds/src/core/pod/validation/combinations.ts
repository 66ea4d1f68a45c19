/**
 * Validation of pod fields that are valid alone but not together. Safety: the Pod Security Standards are
 * relaxed for Windows pods and pods with user namespaces, and quotas trust pod-level resources.
 */
import { hasField, isTrueIn, type JsonObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import { containerResources, resourcesIn } from "../resource-lists.ts";

const PROFILES = ["appArmorProfile", "seLinuxOptions", "seccompProfile"];
/** By pod OS: the fields that its security context, its spec and its containers' contexts can't have. */
const FOREIGN = {
  windows: {
    why: "cannot be set for a windows pod",
    context: [
      ...PROFILES,
      "fsGroup",
      "fsGroupChangePolicy",
      "sysctls",
      "runAsUser",
      "runAsGroup",
      "supplementalGroups",
      "supplementalGroupsPolicy",
      "seLinuxChangePolicy",
    ],
    spec: ["hostUsers", "hostPID", "hostIPC", "shareProcessNamespace"],
    container: [
      ...PROFILES,
      "capabilities",
      "readOnlyRootFilesystem",
      "privileged",
      "allowPrivilegeEscalation",
      "procMount",
      "runAsUser",
      "runAsGroup",
    ],
  },
  linux: {
    why: "windows options cannot be set for a linux pod",
    context: ["windowsOptions"],
    spec: [],
    container: ["windowsOptions"],
  },
};
/** Sysctls that would affect the host if the pod shares this namespace with it. */
const SYSCTLS = Object.entries({
  hostNetwork: /^net[./]/,
  hostIPC: /^(kernel[./](sem|shm(all|max|mni|_rmid_forced)?|msg(max|mnb|mni)?)$|fs[./]mqueue[./])/,
});
/** Compat: kube-apiserver names two of them with a capital. */
const HOST_FIELDS = Object.entries({ hostNetwork: "hostNetwork", hostPID: "HostPID", hostIPC: "HostIPC" });

/** For new pods and templates only: a stored pod can't change these fields, and must be able to terminate. */
export function validateCombinations(spec: JsonObject, field: string, errors: FieldErrors): void {
  if (hasField(spec, "resources")) validateOwnResources(spec, `${field}.resources`, errors);
  objectsIn(spec.securityContext, "sysctls").forEach((sysctl, index) => {
    const name = stringIn(sysctl, "name");
    const [shared] = SYSCTLS.find(([key, names]) => isTrueIn(spec, key) && names.test(name)) ?? [];
    const at = `${field}.securityContext.sysctls[${index}].name`;
    if (shared) errors.invalid(at, name, `may not be specified when '${shared}' is true`);
  });
  if (spec.hostUsers === false) validateOwnUsers(spec, field, errors);
  const system = stringIn(spec.os, "name");
  if (system !== "linux" && system !== "windows") return;
  const foreign = FOREIGN[system];
  const forbid = (holder: unknown, at: string, keys: readonly string[]) => {
    for (const key of keys) if (hasField(holder, key)) errors.forbidden(`${at}.${key}`, foreign.why);
  };
  forbid(spec.securityContext, `${field}.securityContext`, foreign.context);
  forbid(spec, field, foreign.spec);
  for (const [container, at] of containersOf(spec, field)) {
    forbid(container.securityContext, `${at}.securityContext`, foreign.container);
  }
}

function containersOf(spec: JsonObject, field: string): (readonly [JsonObject, string])[] {
  return ["initContainers", "containers"].flatMap((list) =>
    objectsIn(spec, list).map((container, index) => [container, `${field}.${list}[${index}]`] as const),
  );
}

function validateOwnUsers(spec: JsonObject, field: string, errors: FieldErrors): void {
  const why = "when `hostUsers` is false";
  for (const [key, name] of HOST_FIELDS) if (isTrueIn(spec, key)) errors.forbidden(`${field}.${name}`, why);
  for (const [container, at] of containersOf(spec, field)) {
    if (objectsIn(container, "volumeDevices").length > 0) errors.forbidden(`${at}.volumeDevices`, why);
  }
}

function validateOwnResources(spec: JsonObject, field: string, errors: FieldErrors): void {
  if (stringIn(spec.os, "name") === "windows") {
    errors.forbidden(field, "may not be set for a windows pod");
    return;
  }
  if (hasField(objectIn(spec, "resources"), "claims")) {
    errors.forbidden(`${field}.claims`, "claims may not be set for Resources at pod-level");
  }
  const [limits, summed] = [resourcesIn(spec, "limits"), containerResources(spec, "requests")];
  for (const [name, request] of resourcesIn(spec, "requests")) {
    const [limit, sum] = [limits.get(name), summed.get(name)];
    if (limit && request.compare(limit) > 0) {
      const why = `must be less than or equal to ${name} limit of ${limit}`;
      errors.invalid(`${field}.requests`, `${request}`, why);
    }
    if (sum && sum.compare(request) > 0) {
      const why = `must be greater than or equal to aggregate container requests of ${sum}`;
      errors.invalid(`${field}.requests[${name}]`, `${request}`, why);
    }
  }
  objectsIn(spec, "containers").forEach((container, index) => {
    for (const [name, own] of resourcesIn(container, "limits")) {
      const limit = limits.get(name);
      if (limit === undefined || own.compare(limit) <= 0) continue;
      const why = `must be less than or equal to pod limits of ${limit}`;
      errors.invalid(`${field}.containers[${index}][${name}].limits`, `${own}`, why);
    }
  });
}
