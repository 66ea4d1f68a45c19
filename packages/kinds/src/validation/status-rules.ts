/** What the status of an object may say, for kinds of which there is little to say. */

import { lookupTable } from "@quorate/base";
import {
  checkDns1123Subdomain,
  checkIp,
  checkQualifiedName,
  type FieldError,
  hasField,
  type JsonObject,
  JsonSet,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  parseIp,
  Quantity,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { Findings, IMMUTABLE } from "@quorate/schema";
import { validateConditions } from "./condition-rules.ts";
import { validateQuotaName } from "./config-rules.ts";
import { validateAmount } from "./resource-rules.ts";

/** Findings of a status that takes the place of another. */
export type StatusRule = (next: KubernetesObject, current: KubernetesObject) => FieldError[];

/** The numbers of a workload's status that can't exceed another one, with the words for it. */
type Bounds = readonly (readonly [key: string, other: string, text: string])[];

const OF_REPLICAS = "cannot be greater than status.replicas";
const OF_READY: Bounds[number] = [
  "availableReplicas",
  "readyReplicas",
  "cannot be greater than readyReplicas",
];

/** No count is negative, none exceeds what it is a part of, and collisions only add up. */
function countsOf(keys: readonly string[], bounds: Bounds): StatusRule {
  return (next, current) => {
    const findings = new Findings();
    const { status } = next;
    for (const key of keys) findings.nonNegative(status, key, "status");
    for (const [key, other, text] of bounds) {
      const count = numberIn(status, key);
      if (count > numberIn(status, other)) findings.invalid(`status.${key}`, count, text);
    }
    const collisions = numberIn(status, "collisionCount");
    if (
      hasField(current.status, "collisionCount") &&
      collisions < numberIn(current.status, "collisionCount")
    ) {
      findings.invalid("status.collisionCount", collisions, "cannot be decremented");
    }
    return findings.list;
  };
}

const DAEMON_SET = countsOf(
  [
    ...["currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady"],
    ...["observedGeneration", "updatedNumberScheduled", "numberAvailable", "numberUnavailable"],
    "collisionCount",
  ],
  [],
);
const STATEFUL_SET = countsOf(
  [
    ...["replicas", "readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"],
    ...["observedGeneration", "collisionCount"],
  ],
  [
    ["readyReplicas", "replicas", OF_REPLICAS],
    ["currentReplicas", "replicas", OF_REPLICAS],
    ["updatedReplicas", "replicas", OF_REPLICAS],
    ["availableReplicas", "replicas", OF_REPLICAS],
    ["availableReplicas", "readyReplicas", "cannot be greater than status.readyReplicas"],
  ],
);
const DEPLOYMENT = countsOf(
  [
    ...["observedGeneration", "replicas", "updatedReplicas", "readyReplicas", "availableReplicas"],
    ...["unavailableReplicas", "terminatingReplicas", "collisionCount"],
  ],
  [
    ["updatedReplicas", "replicas", OF_REPLICAS],
    ["readyReplicas", "replicas", OF_REPLICAS],
    ["availableReplicas", "replicas", OF_REPLICAS],
    OF_READY,
  ],
);
/** Replication controllers have no pods that end. */
const REPLICA_SET = countsOf(
  [
    ...["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration"],
    "terminatingReplicas",
  ],
  [
    ["fullyLabeledReplicas", "replicas", OF_REPLICAS],
    ["readyReplicas", "replicas", OF_REPLICAS],
    ["availableReplicas", "replicas", OF_REPLICAS],
    OF_READY,
  ],
);

/** Addresses that were there before are not looked at again. */
export function validateNewIps(
  ips: readonly (readonly [field: string, ip: string])[],
  before: JsonSet,
  findings: Findings,
): void {
  for (const [field, ip] of ips) if (!before.has(ip)) findings.text(field, ip, checkIp);
}

const BALANCED = "status.loadBalancer.ingress";

function validateBalancer(next: KubernetesObject, current: KubernetesObject, findings: Findings): void {
  const ingressOf = ({ status }: KubernetesObject) => objectsIn(objectIn(status, "loadBalancer"), "ingress");
  const before = new JsonSet(ingressOf(current).map((ingress) => stringIn(ingress, "ip")));
  ingressOf(next).forEach((ingress, index) => {
    const at = `${BALANCED}[${index}]`;
    const ip = stringIn(ingress, "ip");
    if (ip !== "") validateNewIps([[`${at}.ip`, ip]], before, findings);
    if (next.kind === "Service") validateIpMode(ingress, at, findings);
    const hostname = stringIn(ingress, "hostname");
    if (hostname === "") return;
    findings.text(`${at}.hostname`, hostname, checkDns1123Subdomain);
    if (parseIp(hostname) !== undefined) {
      findings.invalid(`${at}.hostname`, hostname, "must be a DNS name, not an IP address");
    }
  });
}

function validateIpMode(ingress: JsonObject, field: string, findings: Findings): void {
  const at = `${field}.ipMode`;
  const hasIp = stringIn(ingress, "ip") !== "";
  const mode = stringIn(ingress, "ipMode");
  if (!hasField(ingress, "ipMode")) {
    if (hasIp) findings.required(at, "must be specified when `ip` is set");
  } else if (!hasIp) findings.forbidden(at, "may not be specified when `ip` is not set");
  else if (mode !== "VIP" && mode !== "Proxy") findings.notSupported(at, mode, ["Proxy", "VIP"]);
}

const ingress: StatusRule = (next, current) => {
  const findings = new Findings();
  validateBalancer(next, current, findings);
  return findings.list;
};

const service: StatusRule = (next, current) => {
  const balanced = objectsIn(objectIn(next.status, "loadBalancer"), "ingress");
  if (stringIn(next.spec, "type") === "LoadBalancer" || balanced.length === 0) return ingress(next, current);
  const findings = new Findings();
  findings.forbidden(BALANCED, "may only be used when `spec.type` is 'LoadBalancer'");
  return findings.list;
};

const quota: StatusRule = (next) => {
  const findings = new Findings();
  for (const part of ["hard", "used"]) {
    for (const [name, value] of Object.entries(objectIn(next.status, part))) {
      const at = `status.${part}[${name}]`;
      validateQuotaName(name, at, findings);
      validateAmount(name, value, at, findings);
    }
  }
  return findings.list;
};

const RESIZES = [
  ...["ControllerResizeInProgress", "ControllerResizeInfeasible", "NodeResizeInProgress"],
  ...["NodeResizeInfeasible", "NodeResizePending"],
].sort();

const claim: StatusRule = (next) => {
  const findings = new Findings();
  const { status } = next;
  const notNegative = (value: unknown, at: string) => {
    const amount = Quantity.parse(value as string);
    if (amount.sign >= 0) return true;
    findings.invalid(at, Number(amount.value()), "must be a valid resource quantity");
    return false;
  };
  for (const [name, value] of Object.entries(objectIn(status, "capacity"))) {
    notNegative(value, `status.capacity[${name}]`);
  }
  const statuses = "status.allocatedResourceStatuses";
  for (const [name, state] of Object.entries(stringMapIn(status, "allocatedResourceStatuses"))) {
    validateClaimResource(name, statuses, findings);
    // Compat: the finding shows the resource where the state belongs.
    if (!RESIZES.includes(state)) findings.notSupported(statuses, name, RESIZES);
  }
  const allocated = "status.allocatedResources";
  for (const [name, value] of Object.entries(objectIn(status, "allocatedResources"))) {
    if (!validateClaimResource(name, allocated, findings)) continue;
    const at = `${allocated}[${name}]`;
    if (notNegative(value, at)) validateAmount("storage", value, at, findings);
  }
  return findings.list;
};

function validateClaimResource(name: string, field: string, findings: Findings): boolean {
  const before = findings.list.length;
  findings.text(field, name, checkQualifiedName);
  const isNative = !name.includes("/") || name.includes("kubernetes.io/");
  if (findings.list.length === before && isNative && name !== "storage") {
    findings.notSupported(field, name, ["storage"]);
  }
  return findings.list.length === before;
}

const budget: StatusRule = ({ status }) => {
  const findings = new Findings();
  validateConditions(status ?? {}, "status", findings);
  for (const key of ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"]) {
    findings.nonNegative(status, key, "status");
  }
  return findings.list;
};

const autoscaler: StatusRule = ({ status }) => {
  const findings = new Findings();
  objectsIn(status, "conditions").forEach((condition, index) => {
    findings.nonNegative(condition, "observedGeneration", `status.conditions[${index}]`);
  });
  for (const key of ["currentReplicas", "desiredReplicas"]) findings.nonNegative(status, key, "status");
  return findings.list;
};

/** Conditions of one type each. */
const flow: StatusRule = ({ status }) => {
  const findings = new Findings();
  const types = new Set<string>();
  objectsIn(status, "conditions").forEach((condition, index) => {
    const at = `status.conditions[${index}].type`;
    const type = stringIn(condition, "type");
    if (types.has(type)) findings.duplicate(at, type);
    types.add(type);
    if (type === "") findings.required(at);
  });
  return findings.list;
};

const apiService: StatusRule = ({ status }) => {
  const findings = new Findings();
  objectsIn(status, "conditions").forEach((condition, index) => {
    const value = stringIn(condition, "status");
    const known = ["True", "False", "Unknown"];
    if (!known.includes(value)) findings.notSupported(`status.conditions[${index}].status`, value, known);
  });
  return findings.list;
};

const policy: StatusRule = ({ status }) => {
  const findings = new Findings();
  objectsIn(objectIn(status, "typeChecking"), "expressionWarnings").forEach((warning, index) => {
    const at = `status.typeChecking.expressionWarnings[${index}]`;
    for (const key of ["warning", "fieldRef"]) findings.requiredText(warning, key, at);
  });
  validateConditions(status ?? {}, "status", findings);
  return findings.list;
};

const TAINT_CONDITIONS_MAX = 8;

const taintRule: StatusRule = ({ status }) => {
  const findings = new Findings();
  validateConditions(status ?? {}, "status", findings);
  const count = objectsIn(status, "conditions").length;
  if (count > TAINT_CONDITIONS_MAX) findings.tooMany("status.conditions", count, TAINT_CONDITIONS_MAX);
  return findings.list;
};

const migration: StatusRule = (next, current) => {
  const findings = new Findings();
  const version = stringIn(next.status, "resourceVersion");
  const before = stringIn(current.status, "resourceVersion");
  const at = "status.resourceVersion";
  if (version !== "" && !/^[1-9]\d*$/.test(version)) {
    findings.invalid(at, version, `resource version is not well formed: ${version}`);
  }
  validateConditions(next.status ?? {}, "status", findings);
  if (before !== "" && version !== before) findings.invalid(at, version, IMMUTABLE);
  const isTrue = ({ status }: KubernetesObject, type: string) =>
    objectsIn(status, "conditions").some((item) => item.type === type && item.status === "True");
  const say = (text: string) =>
    findings.invalid("status.conditions", objectsIn(next.status, "conditions"), text);
  if (isTrue(next, "Succeeded") && isTrue(next, "Failed")) {
    say("Both success and failed conditions cannot be true at the same time");
  }
  for (const [type, name] of [["Succeeded", "Success"] as const, ["Failed", "Failed"] as const]) {
    if (isTrue(current, type) && !isTrue(next, type)) {
      say(`${name} condition cannot be set to false once it is true`);
    }
  }
  return findings.list;
};

/** Drivers report on devices that the claim has. */
function validateDevices(status: JsonObject, findings: Findings): void {
  const idOf = (device: JsonObject) =>
    ["driver", "pool", "device", "shareID"].map((key) => stringIn(device, key));
  const results = objectsIn(objectIn(objectIn(status, "allocation"), "devices"), "results");
  const allocated = new JsonSet(results.map(idOf));
  const seen = new Set<string>();
  objectsIn(status, "devices").forEach((device, index) => {
    const at = `status.devices[${index}]`;
    const id = idOf(device);
    const [Driver, Pool, Device, ShareID] = id;
    const shown = { Driver, Pool, Device, ShareID };
    if (!allocated.has(id)) {
      findings.invalid(at, shown, "must be an allocated device in the claim");
    }
    if (seen.has(id.join("/"))) findings.duplicate(at, shown);
    seen.add(id.join("/"));
    validateConditions(device, at, findings);
  });
}

const RESERVED_MAX = 256;

const resourceClaim: StatusRule = (next, current) => {
  const findings = new Findings();
  const { status } = next;
  const at = "status.reservedFor";
  const consumers = objectsIn(status, "reservedFor");
  const seen = new Set<string>();
  if (consumers.length > RESERVED_MAX) findings.tooMany(at, consumers.length, RESERVED_MAX);
  consumers.forEach((consumer, index) => {
    for (const key of ["resource", "name", "uid"]) findings.requiredText(consumer, key, `${at}[${index}]`);
    const uid = stringIn(consumer, "uid");
    if (seen.has(uid)) findings.duplicate(`${at}[${index}]`, uid);
    seen.add(uid);
  });
  validateDevices(status ?? {}, findings);
  const before = new JsonSet(objectsIn(current.status, "reservedFor"));
  const isNew = consumers.some((consumer) => !before.has(consumer));
  if (consumers.length > 0 && !hasField(status, "allocation")) {
    findings.forbidden(at, "may not be specified when `allocated` is not set");
  } else if (isNew && next.metadata.deletionTimestamp) {
    const when = "while `deallocationRequested` or `deletionTimestamp` are set";
    findings.forbidden(at, `new entries may not be added ${when}`);
  }
  if (hasField(status, "allocation") && hasField(current.status, "allocation")) {
    findings.immutable(status?.allocation, current.status?.allocation, "status.allocation");
  }
  return findings.list;
};

/** By `group/Kind`; those of jobs, pods and certificate requests stand in files of their own. */
export const statusRules: Readonly<Record<string, StatusRule>> = lookupTable({
  "/PersistentVolumeClaim": claim,
  "/ReplicationController": REPLICA_SET,
  "/ResourceQuota": quota,
  "/Service": service,
  "apiregistration.k8s.io/APIService": apiService,
  "apps/DaemonSet": DAEMON_SET,
  "apps/Deployment": DEPLOYMENT,
  "apps/ReplicaSet": REPLICA_SET,
  "apps/StatefulSet": STATEFUL_SET,
  "autoscaling/HorizontalPodAutoscaler": autoscaler,
  "networking.k8s.io/Ingress": ingress,
  "policy/PodDisruptionBudget": budget,
  "admissionregistration.k8s.io/ValidatingAdmissionPolicy": policy,
  "resource.k8s.io/DeviceTaintRule": taintRule,
  "resource.k8s.io/ResourceClaim": resourceClaim,
  "flowcontrol.apiserver.k8s.io/FlowSchema": flow,
  "flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration": flow,
  "storagemigration.k8s.io/StorageVersionMigration": migration,
});
