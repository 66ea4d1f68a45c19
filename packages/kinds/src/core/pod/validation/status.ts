/** Validation of a pod's status, which kubelets and schedulers write; some of it can't be reverted. */
import {
  checkDns1123Subdomain,
  checkQualifiedName,
  type FieldError,
  fieldOf,
  firstByName,
  hasField,
  type JsonObject,
  JsonSet,
  type KubernetesObject,
  listIn,
  numberIn,
  objectIn,
  objectsIn,
  parseIp,
  stringIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { validateNewIps } from "../../../generic/validation.ts";

const SYSTEM_CONDITIONS = ["PodScheduled", "Ready", "Initialized"];
const GENERATION = "must be a non-negative integer";
/** The lists of containers in the spec by those of their statuses. */
const STATUS_LISTS = {
  containerStatuses: "containers",
  initContainerStatuses: "initContainers",
  ephemeralContainerStatuses: "ephemeralContainers",
} as const;
const UID_MAX = 2 ** 32 - 1;
const GID_MAX = 2 ** 31 - 1;
const HEALTH = ["Healthy", "Unhealthy", "Unknown"];

/** Field errors of a pod's new status. */
export function validatePodStatus(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const status = next.status ?? {};
  const before = current.status ?? {};
  validateConditions(status, errors);
  validateNomination(next, current, errors);
  const generation = numberIn(status, "observedGeneration");
  if (generation < 0) errors.invalid("status.observedGeneration", generation, GENERATION);
  errors.immutable(fieldOf(status, "qosClass"), fieldOf(before, "qosClass"), "status.qosClass");
  validateRestarts(status, before, next.spec ?? {}, errors);
  validateClaims(status, next.spec ?? {}, errors);
  validateIps(status, before, ["podIP", "podIPs"], errors);
  validateIps(status, before, ["hostIP", "hostIPs"], errors);
  validateUsers(status, stringIn(objectIn(next.spec, "os"), "name") || "linux", errors);
  validateAllocated(status, next.spec ?? {}, errors);
  return errors.list;
}

function validateConditions(status: JsonObject, errors: FieldErrors): void {
  objectsIn(status, "conditions").forEach((condition, index) => {
    const at = `status.conditions[${index}]`;
    const generation = numberIn(condition, "observedGeneration");
    if (generation < 0) errors.invalid(`${at}.observedGeneration`, generation, GENERATION);
    const type = stringIn(condition, "type");
    if (!SYSTEM_CONDITIONS.includes(type)) errors.string(`${at}.Type`, type, checkQualifiedName);
  });
}

/** nominatedNodeName may change until the pod is bound to a node. */
function validateNomination(next: KubernetesObject, current: KubernetesObject, errors: FieldErrors): void {
  const at = "status.nominatedNodeName";
  const name = stringIn(next.status, "nominatedNodeName");
  if (name === "" || name === stringIn(current.status, "nominatedNodeName")) return;
  errors.string(at, name, checkDns1123Subdomain);
  if (stringIn(current.spec, "nodeName") !== "") {
    errors.forbidden(at, "may not be set on pods that are already bound to a node");
  }
}

/** A terminated container may run again only if its restart policy allows it. */
function validateRestarts(
  status: JsonObject,
  before: JsonObject,
  spec: JsonObject,
  errors: FieldErrors,
): void {
  const all = [...objectsIn(spec, "initContainers"), ...objectsIn(spec, "containers")];
  const restartsAll = all
    .flatMap((container) => objectsIn(container, "restartPolicyRules"))
    .some((rule) => rule.action === "RestartAllContainers");
  for (const [list, containers] of Object.entries(STATUS_LISTS)) {
    const isEphemeral = containers === "ephemeralContainers";
    if (restartsAll && !isEphemeral) continue;
    let statuses: Map<string, JsonObject> | undefined;
    let specs: Map<string, JsonObject> | undefined;
    objectsIn(before, list).forEach((old, index) => {
      const ended = objectIn(old, "state");
      if (!hasField(ended, "terminated")) return;
      const name = stringIn(old, "name");
      statuses ??= firstByName(objectsIn(status, list));
      const now = statuses.get(name);
      if (now === undefined || hasField(objectIn(now, "state"), "terminated")) return;
      specs ??= firstByName(objectsIn(spec, containers));
      const container = specs.get(name);
      const exitCode = numberIn(objectIn(ended, "terminated"), "exitCode");
      if (!isEphemeral && container !== undefined && mayRestart(container, spec, exitCode)) return;
      const why = "may not be transitioned to non-terminated state";
      errors.forbidden(`status.${list}[${index}].state`, why);
    });
  }
}

function mayRestart(container: JsonObject, spec: JsonObject, exitCode: number): boolean {
  const own = stringIn(container, "restartPolicy");
  if (own !== "") {
    const rule = objectsIn(container, "restartPolicyRules").find((item) => {
      const codes = objectIn(item, "exitCodes");
      const isListed = listIn(codes, "values").includes(exitCode);
      return codes.operator === "In" ? isListed : codes.operator === "NotIn" && !isListed;
    });
    if (rule?.action === "Restart") return true;
  }
  const policy = own || stringIn(spec, "restartPolicy");
  return policy === "OnFailure" ? exitCode !== 0 : policy !== "Never";
}

function validateClaims(status: JsonObject, spec: JsonObject, errors: FieldErrors): void {
  const known = firstByName(objectsIn(spec, "resourceClaims"));
  const seen = new Set<string>();
  objectsIn(status, "resourceClaimStatuses").forEach((claim, index) => {
    const at = `status.resourceClaimStatuses[${index}]`;
    const name = stringIn(claim, "name");
    if (!known.has(name)) {
      errors.invalid(`${at}.name`, name, "must match the name of an entry in `spec.resourceClaims`");
    }
    if (seen.has(name)) errors.duplicate(`${at}.name`, name);
    seen.add(name);
    errors.pointerString(claim, "resourceClaimName", at, checkDns1123Subdomain);
  });
}

/** At most one IP of each family; the first is also in the single field. */
function validateIps(
  status: JsonObject,
  before: JsonObject,
  [one, all]: readonly [string, string],
  errors: FieldErrors,
): void {
  const at = `status.${all}`;
  const isPod = one === "podIP";
  const ipsOf = (holder: JsonObject) => objectsIn(holder, all).map((item) => stringIn(item, "ip"));
  const ips = ipsOf(status);
  const single = stringIn(status, one);
  const checkFirst = () => {
    const first = ips[0];
    if (first !== undefined && first !== single) {
      errors.invalid(`${at}[0].ip`, first, `must be equal to \`${one}\``);
    }
  };
  if (!isPod) checkFirst();
  validateNewIps(
    ips.map((ip, index) => [`${at}[${index}]`, ip]),
    new JsonSet(ipsOf(before)),
    errors,
  );
  const families = new Set(ips.map((ip) => parseIp(ip)?.length));
  if (ips.length > 1 && (families.size !== 2 || ips.length > 2)) {
    errors.invalid(at, objectsIn(status, all), "may specify no more than one IP for each IP family");
  }
  if (!isPod) return;
  if ((single !== "") !== ips.length > 0) {
    const why = "podIP and podIPs must either both be set or both be unset";
    errors.invalid(at, objectsIn(status, all), why);
  } else checkFirst();
}

function validateUsers(status: JsonObject, os: string, errors: FieldErrors): void {
  for (const list of Object.keys(STATUS_LISTS)) {
    objectsIn(status, list).forEach((container, index) => {
      const user = objectIn(container, "user");
      if (!hasField(user, "linux")) return;
      const at = `status.${list}[${index}].user.linux`;
      const linux = objectIn(user, "linux");
      if (os === "windows") errors.forbidden(at, "cannot be set for a windows pod");
      else if (os === "linux") {
        validateId(`${at}.uid`, numberIn(linux, "uid"), UID_MAX, errors);
        validateId(`${at}.gid`, numberIn(linux, "gid"), GID_MAX, errors);
        listIn(linux, "supplementalGroups").forEach((gid, place) => {
          validateId(`${at}.supplementalGroups[${place}]`, Number(gid), GID_MAX, errors);
        });
      }
    });
  }
}

function validateId(field: string, id: number, max: number, errors: FieldErrors): void {
  if (id < 0 || id > max) errors.invalid(field, id, `must be between 0 and ${max}, inclusive`);
}

/** A container's allocated devices and their health. */
function validateAllocated(status: JsonObject, spec: JsonObject, errors: FieldErrors): void {
  for (const [list, containers] of Object.entries(STATUS_LISTS)) {
    let specs: Map<string, JsonObject> | undefined;
    objectsIn(status, list).forEach((item, index) => {
      const allocated = objectsIn(item, "allocatedResourcesStatus");
      if (allocated.length === 0) return;
      const at = `status.${list}[${index}].allocatedResourcesStatus`;
      if (containers === "ephemeralContainers") {
        errors.forbidden(at, "must not be specified in container status");
        return;
      }
      specs ??= firstByName(objectsIn(spec, containers));
      const container = specs.get(stringIn(item, "name"));
      allocated.forEach((resource, place) => {
        const name = stringIn(resource, "name");
        const isKnown = name.startsWith("claim:") || hasField(requestsOf(container), name);
        if (container !== undefined && !isKnown) {
          const why = "must match one of the container's resource requests";
          errors.invalid(`${at}[${place}].name`, name, why);
        }
        validateHealth(resource, `${at}[${place}].resources`, errors);
      });
    });
  }
}

function requestsOf(container: JsonObject | undefined): JsonObject {
  return objectIn(objectIn(container, "resources"), "requests");
}

function validateHealth(resource: JsonObject, field: string, errors: FieldErrors): void {
  const seen = new Set<string>();
  objectsIn(resource, "resources").forEach((device, index) => {
    const at = `${field}[${index}]`;
    const health = stringIn(device, "health");
    const id = stringIn(device, "resourceID");
    if (!HEALTH.includes(health)) errors.notSupported(`${at}.health`, health, HEALTH);
    if (seen.has(id)) errors.duplicate(`${at}.resourceID`, id);
    seen.add(id);
  });
}
