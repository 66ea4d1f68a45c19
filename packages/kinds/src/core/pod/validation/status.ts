/** What a pod's status may say: kubelets and schedulers write it, and some of it never goes back. */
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
import { Findings } from "@quorate/schema";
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

/** Findings of a pod's new status. */
export function validatePodStatus(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const status = next.status ?? {};
  const before = current.status ?? {};
  validateConditions(status, findings);
  validateNomination(next, current, findings);
  const generation = numberIn(status, "observedGeneration");
  if (generation < 0) findings.invalid("status.observedGeneration", generation, GENERATION);
  findings.immutable(fieldOf(status, "qosClass"), fieldOf(before, "qosClass"), "status.qosClass");
  validateRestarts(status, before, next.spec ?? {}, findings);
  validateClaims(status, next.spec ?? {}, findings);
  validateIps(status, before, ["podIP", "podIPs"], findings);
  validateIps(status, before, ["hostIP", "hostIPs"], findings);
  validateUsers(status, stringIn(objectIn(next.spec, "os"), "name") || "linux", findings);
  validateAllocated(status, next.spec ?? {}, findings);
  return findings.list;
}

function validateConditions(status: JsonObject, findings: Findings): void {
  objectsIn(status, "conditions").forEach((condition, index) => {
    const at = `status.conditions[${index}]`;
    const generation = numberIn(condition, "observedGeneration");
    if (generation < 0) findings.invalid(`${at}.observedGeneration`, generation, GENERATION);
    const type = stringIn(condition, "type");
    if (!SYSTEM_CONDITIONS.includes(type)) findings.text(`${at}.Type`, type, checkQualifiedName);
  });
}

/** A node that is kept free for the pod: another one may be named until the pod has its own. */
function validateNomination(next: KubernetesObject, current: KubernetesObject, findings: Findings): void {
  const at = "status.nominatedNodeName";
  const name = stringIn(next.status, "nominatedNodeName");
  if (name === "" || name === stringIn(current.status, "nominatedNodeName")) return;
  findings.text(at, name, checkDns1123Subdomain);
  if (stringIn(current.spec, "nodeName") !== "") {
    findings.forbidden(at, "may not be set on pods that are already bound to a node");
  }
}

/** A container that has ended runs again only where its policy says so. */
function validateRestarts(
  status: JsonObject,
  before: JsonObject,
  spec: JsonObject,
  findings: Findings,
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
      findings.forbidden(`status.${list}[${index}].state`, why);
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

function validateClaims(status: JsonObject, spec: JsonObject, findings: Findings): void {
  const known = firstByName(objectsIn(spec, "resourceClaims"));
  const seen = new Set<string>();
  objectsIn(status, "resourceClaimStatuses").forEach((claim, index) => {
    const at = `status.resourceClaimStatuses[${index}]`;
    const name = stringIn(claim, "name");
    if (!known.has(name)) {
      findings.invalid(`${at}.name`, name, "must match the name of an entry in `spec.resourceClaims`");
    }
    if (seen.has(name)) findings.duplicate(`${at}.name`, name);
    seen.add(name);
    findings.pointedText(claim, "resourceClaimName", at, checkDns1123Subdomain);
  });
}

/** One address of each family, the first also by itself. */
function validateIps(
  status: JsonObject,
  before: JsonObject,
  [one, all]: readonly [string, string],
  findings: Findings,
): void {
  const at = `status.${all}`;
  const isPod = one === "podIP";
  const ipsOf = (holder: JsonObject) => objectsIn(holder, all).map((item) => stringIn(item, "ip"));
  const ips = ipsOf(status);
  const single = stringIn(status, one);
  const checkFirst = () => {
    const first = ips[0];
    if (first !== undefined && first !== single) {
      findings.invalid(`${at}[0].ip`, first, `must be equal to \`${one}\``);
    }
  };
  if (!isPod) checkFirst();
  validateNewIps(
    ips.map((ip, index) => [`${at}[${index}]`, ip]),
    new JsonSet(ipsOf(before)),
    findings,
  );
  const families = new Set(ips.map((ip) => parseIp(ip)?.length));
  if (ips.length > 1 && (families.size !== 2 || ips.length > 2)) {
    findings.invalid(at, objectsIn(status, all), "may specify no more than one IP for each IP family");
  }
  if (!isPod) return;
  if ((single !== "") !== ips.length > 0) {
    const why = "podIP and podIPs must either both be set or both be unset";
    findings.invalid(at, objectsIn(status, all), why);
  } else checkFirst();
}

function validateUsers(status: JsonObject, os: string, findings: Findings): void {
  for (const list of Object.keys(STATUS_LISTS)) {
    objectsIn(status, list).forEach((container, index) => {
      const user = objectIn(container, "user");
      if (!hasField(user, "linux")) return;
      const at = `status.${list}[${index}].user.linux`;
      const linux = objectIn(user, "linux");
      if (os === "windows") findings.forbidden(at, "cannot be set for a windows pod");
      else if (os === "linux") {
        validateId(`${at}.uid`, numberIn(linux, "uid"), UID_MAX, findings);
        validateId(`${at}.gid`, numberIn(linux, "gid"), GID_MAX, findings);
        listIn(linux, "supplementalGroups").forEach((gid, place) => {
          validateId(`${at}.supplementalGroups[${place}]`, Number(gid), GID_MAX, findings);
        });
      }
    });
  }
}

function validateId(field: string, id: number, max: number, findings: Findings): void {
  if (id < 0 || id > max) findings.invalid(field, id, `must be between 0 and ${max}, inclusive`);
}

/** Devices that a container has, with their health. */
function validateAllocated(status: JsonObject, spec: JsonObject, findings: Findings): void {
  for (const [list, containers] of Object.entries(STATUS_LISTS)) {
    let specs: Map<string, JsonObject> | undefined;
    objectsIn(status, list).forEach((item, index) => {
      const allocated = objectsIn(item, "allocatedResourcesStatus");
      if (allocated.length === 0) return;
      const at = `status.${list}[${index}].allocatedResourcesStatus`;
      if (containers === "ephemeralContainers") {
        findings.forbidden(at, "must not be specified in container status");
        return;
      }
      specs ??= firstByName(objectsIn(spec, containers));
      const container = specs.get(stringIn(item, "name"));
      allocated.forEach((resource, place) => {
        const name = stringIn(resource, "name");
        const isKnown = name.startsWith("claim:") || hasField(requestsOf(container), name);
        if (container !== undefined && !isKnown) {
          const why = "must match one of the container's resource requests";
          findings.invalid(`${at}[${place}].name`, name, why);
        }
        validateHealth(resource, `${at}[${place}].resources`, findings);
      });
    });
  }
}

function requestsOf(container: JsonObject | undefined): JsonObject {
  return objectIn(objectIn(container, "resources"), "requests");
}

function validateHealth(resource: JsonObject, field: string, findings: Findings): void {
  const seen = new Set<string>();
  objectsIn(resource, "resources").forEach((device, index) => {
    const at = `${field}[${index}]`;
    const health = stringIn(device, "health");
    const id = stringIn(device, "resourceID");
    if (!HEALTH.includes(health)) findings.notSupported(`${at}.health`, health, HEALTH);
    if (seen.has(id)) findings.duplicate(`${at}.resourceID`, id);
    seen.add(id);
  });
}
