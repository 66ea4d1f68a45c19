/** The checks that the level `restricted` adds to `baseline`. */
import {
  fieldOf,
  hasField,
  type JsonObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { isBadProfile, seccompBaseline, uses } from "./baseline-checks.ts";
import { containersText, counted, distinct, type PodCheck, quoted, settersText } from "./pod-under-check.ts";

const VOLUMES_ALLOWED = [
  ...["configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image", "persistentVolumeClaim"],
  ...["projected", "secret"],
];
const VOLUMES_KNOWN = [
  ...["hostPath", "gcePersistentDisk", "awsElasticBlockStore", "gitRepo", "nfs", "iscsi", "glusterfs", "rbd"],
  ...[
    "flexVolume",
    "cinder",
    "cephfs",
    "flocker",
    "fc",
    "azureFile",
    "vsphereVolume",
    "quobyte",
    "azureDisk",
  ],
  ...["photonPersistentDisk", "portworxVolume", "scaleIO", "storageos"],
];

/** The fields of a volume that the checks tell apart. */
export const VOLUME_TYPES: readonly string[] = [...VOLUMES_ALLOWED, ...VOLUMES_KNOWN];

/** Skips Windows pods, which can't set the checked fields. */
export function exceptOnWindows(check: PodCheck): PodCheck {
  return (pod) => (pod.isWindows ? undefined : check(pod));
}

/** Skips pods in a user namespace. */
export function exceptInUserNamespace(check: PodCheck): PodCheck {
  return (pod) => (pod.hasUserNamespace ? undefined : check(pod));
}

/** allowPrivilegeEscalation must be false. */
export const privilegeEscalation: PodCheck = (pod) => {
  const names = pod.namesWhere((security) => fieldOf(security, "allowPrivilegeEscalation") !== false);
  if (names.length === 0) return undefined;
  const detail = `${containersText(names)} must set securityContext.allowPrivilegeEscalation=false`;
  return { reason: "allowPrivilegeEscalation != false", detail };
};

/** All capabilities are dropped; only NET_BIND_SERVICE may be added. */
export const capabilitiesRestricted: PodCheck = (pod) => {
  const listIn = (security: JsonObject, key: string) => stringsIn(objectIn(security, "capabilities"), key);
  const added = (security: JsonObject) =>
    listIn(security, "add").filter((name) => name !== "NET_BIND_SERVICE");
  const keeping = pod.namesWhere((security) => !listIn(security, "drop").includes("ALL"));
  const adding = pod.namesWhere((security) => added(security).length > 0);
  const details: string[] = [];
  if (keeping.length > 0) {
    details.push(`${containersText(keeping)} must set securityContext.capabilities.drop=["ALL"]`);
  }
  if (adding.length > 0) {
    const all = distinct(pod.containers.flatMap((item) => added(objectIn(item, "securityContext"))));
    const where = "in securityContext.capabilities.add";
    details.push(`${containersText(adding)} must not include ${quoted(all)} ${where}`);
  }
  if (details.length === 0) return undefined;
  return { reason: "unrestricted capabilities", detail: details.join("; ") };
};

/** Only the allowed volume types. */
export const restrictedVolumes: PodCheck = ({ spec }) => {
  const bad = objectsIn(spec, "volumes").filter(
    (volume) => !VOLUMES_ALLOWED.some((type) => hasField(volume, type)),
  );
  if (bad.length === 0) return undefined;
  const names = bad.map((volume) => stringIn(volume, "name"));
  const types = distinct(
    bad.map((volume) => VOLUMES_KNOWN.find((type) => hasField(volume, type)) ?? "unknown"),
  );
  const what = `${uses(names)} ${counted(types.length, "restricted volume type")} ${quoted(types)}`;
  const detail = `${counted(names.length, "volume")} ${quoted(names)} ${what}`;
  return { reason: "restricted volume types", detail };
};

/** runAsNonRoot must be true for every container. */
export const runAsNonRoot: PodCheck = (pod) => {
  const reason = "runAsNonRoot != true";
  const isRoot = (security: JsonObject) => fieldOf(security, "runAsNonRoot") === false;
  const who = settersText(isRoot(pod.security), pod.namesWhere(isRoot));
  if (who !== "") return { reason, detail: `${who} must not set securityContext.runAsNonRoot=false` };
  if (fieldOf(pod.security, "runAsNonRoot") === true) return undefined;
  const silent = pod.namesWhere((security) => !hasField(security, "runAsNonRoot"));
  if (silent.length === 0) return undefined;
  return { reason, detail: `pod or ${containersText(silent)} must set securityContext.runAsNonRoot=true` };
};

/** runAsUser must not be 0. */
export const runAsUser: PodCheck = (pod) => {
  const isRoot = (security: JsonObject) => fieldOf(security, "runAsUser") === 0;
  const who = settersText(isRoot(pod.security), pod.namesWhere(isRoot));
  return who === "" ? undefined : { reason: "runAsUser=0", detail: `${who} must not set runAsUser=0` };
};

/** Every container must have a seccomp profile. */
export const seccompRestricted: PodCheck = (pod) => {
  const bad = seccompBaseline(pod);
  if (bad !== undefined) return bad;
  const key = "seccompProfile";
  if (hasField(pod.security, key) && !isBadProfile(pod.security, key)) return undefined;
  const silent = pod.namesWhere((security) => !hasField(security, key));
  if (silent.length === 0) return undefined;
  const what = 'must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"';
  return { reason: key, detail: `pod or ${containersText(silent)} ${what}` };
};
