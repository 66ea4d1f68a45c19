/** Validation of containers, init containers and ephemeral containers. */
import {
  checkPortName,
  hasField,
  isTrueIn,
  type JsonObject,
  JsonSet,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { type FieldErrors, POINTER } from "@quorate/schema";
import { validateEnv } from "./env.ts";
import { validateLifecycle, validateProbes } from "./probes.ts";
import { validateResources } from "./resources.ts";
import { validateContainerSecurity } from "./security-context.ts";
import { validateDescendingPath } from "./volumes.ts";

/** What a container may refer to in its pod. */
export interface ContainerScope {
  readonly volumes: ReadonlyMap<string, JsonObject>;
  readonly claims: ReadonlySet<string>;
  /** terminationGracePeriodSeconds. */
  readonly grace: number | undefined;
  readonly hostUsers: boolean;
}

const PROTOCOLS = ["SCTP", "TCP", "UDP"];
const PULL_POLICIES = ["Always", "IfNotPresent", "Never"];
const MESSAGE_POLICIES = ["File", "FallbackToLogsOnError"];
const RESTART_POLICIES = ["Always", "Never", "OnFailure"];

export function validateContainers(
  spec: JsonObject,
  scope: ContainerScope,
  field: string,
  errors: FieldErrors,
): void {
  const path = `${field}.containers`;
  const containers = objectsIn(spec, "containers");
  if (containers.length === 0) errors.required(path);
  const names = new Set<string>();
  containers.forEach((container, index) => {
    const at = `${path}[${index}]`;
    validateContainer(container, scope, at, errors);
    const name = stringIn(container, "name");
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    if (hasField(container, "lifecycle")) {
      validateLifecycle(objectIn(container, "lifecycle"), scope.grace, `${at}.lifecycle`, errors);
    }
    validateProbes(container, scope.grace, at, errors);
    errors.oneOf(container, "restartPolicy", at, RESTART_POLICIES, POINTER);
  });
  checkHostPorts(containers, path, errors);
  validateInitContainers(spec, names, scope, `${field}.initContainers`, errors);
}

const INIT_FORBIDDEN = ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"];

function validateInitContainers(
  spec: JsonObject,
  names: Set<string>,
  scope: ContainerScope,
  field: string,
  errors: FieldErrors,
): void {
  objectsIn(spec, "initContainers").forEach((container, index) => {
    const at = `${field}[${index}]`;
    validateContainer(container, scope, at, errors);
    errors.oneOf(container, "restartPolicy", at, RESTART_POLICIES, POINTER);
    const name = stringIn(container, "name");
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    else if (name !== "") names.add(name);
    checkHostPorts([container], field, errors);
    if (stringIn(container, "restartPolicy") === "Always") {
      if (hasField(container, "lifecycle")) {
        validateLifecycle(objectIn(container, "lifecycle"), scope.grace, `${at}.lifecycle`, errors);
      }
      validateProbes(container, scope.grace, at, errors);
      return;
    }
    for (const key of INIT_FORBIDDEN) {
      if (hasField(container, key)) {
        errors.forbidden(`${at}.${key}`, "may not be set for init containers without restartPolicy=Always");
      }
    }
  });
}

const EPHEMERAL_FORBIDDEN: readonly (readonly [string, string])[] = [
  ["ports", "field is not supported for ephemeral containers"],
  ["livenessProbe", "field is not supported for ephemeral containers"],
  ["readinessProbe", "field is not supported for ephemeral containers"],
  ["startupProbe", "field is not supported for ephemeral containers"],
  ["lifecycle", "field is not supported for ephemeral containers"],
];

export function validateEphemeralContainers(
  spec: JsonObject,
  scope: ContainerScope,
  field: string,
  errors: FieldErrors,
): void {
  const names = new Set<string>();
  const targets = new Set<string>();
  for (const list of ["containers", "initContainers"]) {
    for (const container of objectsIn(spec, list)) {
      names.add(stringIn(container, "name"));
      targets.add(stringIn(container, "name"));
    }
  }
  objectsIn(spec, "ephemeralContainers").forEach((container, index) => {
    const at = `${field}.ephemeralContainers[${index}]`;
    validateContainer(container, scope, at, errors);
    const name = stringIn(container, "name");
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    else if (name !== "") names.add(name);
    const target = stringIn(container, "targetContainerName");
    if (target !== "" && !targets.has(target)) errors.notFound(`${at}.targetContainerName`, target);
    for (const [key, text] of EPHEMERAL_FORBIDDEN) {
      if (hasField(container, key)) errors.forbidden(`${at}.${key}`, text);
    }
    if (Object.keys(objectIn(container, "resources")).length > 0) {
      errors.forbidden(`${at}.resources`, "field is not supported for ephemeral containers");
    }
  });
}

function validateContainer(
  container: JsonObject,
  scope: ContainerScope,
  field: string,
  errors: FieldErrors,
): void {
  const name = stringIn(container, "name");
  if (name === "") errors.required(`${field}.name`);
  else errors.label(`${field}.name`, name);
  if (stringIn(container, "image") === "") errors.required(`${field}.image`);
  errors.oneOf(container, "terminationMessagePolicy", field, MESSAGE_POLICIES);
  validatePorts(container, `${field}.ports`, errors);
  validateEnv(container, field, errors);
  validateMounts(container, scope, `${field}.volumeMounts`, errors);
  validateDevices(container, scope, `${field}.volumeDevices`, errors);
  errors.oneOf(container, "imagePullPolicy", field, PULL_POLICIES);
  validateResources(objectIn(container, "resources"), scope.claims, `${field}.resources`, errors);
  validateResizePolicy(container, `${field}.resizePolicy`, errors);
  if (hasField(container, "securityContext")) {
    const context = objectIn(container, "securityContext");
    validateContainerSecurity(context, scope.hostUsers, `${field}.securityContext`, errors);
  }
}

function validateResizePolicy(container: JsonObject, field: string, errors: FieldErrors): void {
  const seen = new Set<string>();
  objectsIn(container, "resizePolicy").forEach((policy, index) => {
    const resource = stringIn(policy, "resourceName");
    const restart = stringIn(policy, "restartPolicy");
    if (seen.has(resource)) errors.duplicate(`${field}[${index}]`, resource);
    seen.add(resource);
    if (resource === "") errors.required(field);
    else if (resource !== "cpu" && resource !== "memory") {
      errors.notSupported(field, resource, ["cpu", "memory"]);
    }
    if (restart === "") errors.required(field);
    else if (restart !== "NotRequired" && restart !== "RestartContainer") {
      errors.notSupported(field, restart, ["NotRequired", "RestartContainer"]);
    }
  });
}

function validatePorts(container: JsonObject, field: string, errors: FieldErrors): void {
  const names = new Set<string>();
  objectsIn(container, "ports").forEach((port, index) => {
    const at = `${field}[${index}]`;
    const name = stringIn(port, "name");
    if (name !== "") {
      const bad = checkPortName(name);
      for (const text of bad) errors.invalid(`${at}.name`, name, text);
      if (bad.length === 0 && names.has(name)) errors.duplicate(`${at}.name`, name);
      names.add(name);
    }
    const number = numberIn(port, "containerPort");
    if (number === 0) errors.required(`${at}.containerPort`);
    else errors.portNumber(`${at}.containerPort`, number);
    const hostPort = numberIn(port, "hostPort");
    if (hostPort !== 0) errors.portNumber(`${at}.hostPort`, hostPort);
    errors.oneOf(port, "protocol", at, PROTOCOLS);
  });
}

/** Two containers can't use the same hostPort. */
function checkHostPorts(containers: readonly JsonObject[], field: string, errors: FieldErrors): void {
  const taken = new Set<string>();
  containers.forEach((container, index) => {
    objectsIn(container, "ports").forEach((port, portIndex) => {
      const hostPort = numberIn(port, "hostPort");
      if (hostPort === 0) return;
      const key = `${stringIn(port, "protocol")}/${stringIn(port, "hostIP")}/${hostPort}`;
      if (taken.has(key)) errors.duplicate(`${field}[${index}].ports[${portIndex}].hostPort`, key);
      taken.add(key);
    });
  });
}

function validateMounts(
  container: JsonObject,
  scope: ContainerScope,
  field: string,
  errors: FieldErrors,
): void {
  const paths = new Set<string>();
  const devices = objectsIn(container, "volumeDevices");
  const deviceNames = new JsonSet(devices.map((device) => device.name));
  const devicePaths = new JsonSet(devices.map((device) => device.devicePath));
  objectsIn(container, "volumeMounts").forEach((mount, index) => {
    const at = `${field}[${index}]`;
    const name = stringIn(mount, "name");
    const path = stringIn(mount, "mountPath");
    if (name === "") errors.required(`${at}.name`);
    if (!scope.volumes.has(name)) errors.notFound(`${at}.name`, name);
    if (path === "") errors.required(`${at}.mountPath`);
    if (paths.has(path)) errors.invalid(`${at}.mountPath`, path, "must be unique");
    paths.add(path);
    if (deviceNames.has(name)) {
      errors.invalid(`${at}.name`, name, "must not already exist in volumeDevices");
    }
    if (devicePaths.has(path)) {
      errors.invalid(`${at}.mountPath`, path, "must not already exist as a path in volumeDevices");
    }
    validatePropagation(mount, container, `${field}.mountPropagation`, errors);
    const subPath = stringIn(mount, "subPath");
    if (subPath !== "") validateDescendingPath(subPath, `${field}.subPath`, errors);
    const expression = stringIn(mount, "subPathExpr");
    if (expression === "") return;
    if (subPath !== "") {
      errors.invalid(`${at}.subPathExpr`, expression, "subPathExpr and subPath are mutually exclusive");
    }
    validateDescendingPath(expression, `${field}.subPathExpr`, errors);
  });
}

const PROPAGATIONS = ["Bidirectional", "HostToContainer", "None"];

/** Compat: the error names the list, not the mount. */
function validatePropagation(
  mount: JsonObject,
  container: JsonObject,
  field: string,
  errors: FieldErrors,
): void {
  if (!hasField(mount, "mountPropagation")) return;
  const propagation = stringIn(mount, "mountPropagation");
  if (!PROPAGATIONS.includes(propagation)) errors.notSupported(field, propagation, PROPAGATIONS);
  if (propagation !== "Bidirectional" || isTrueIn(objectIn(container, "securityContext"), "privileged")) {
    return;
  }
  const text = "Bidirectional mount propagation is available only to privileged containers";
  errors.forbidden(field, text);
}

function validateDevices(
  container: JsonObject,
  scope: ContainerScope,
  field: string,
  errors: FieldErrors,
): void {
  const paths = new Set<string>();
  const names = new Set<string>();
  objectsIn(container, "volumeDevices").forEach((device, index) => {
    const at = `${field}[${index}]`;
    const name = stringIn(device, "name");
    const path = stringIn(device, "devicePath");
    if (name === "") errors.required(`${at}.name`);
    if (names.has(name)) errors.invalid(`${at}.name`, name, "must be unique");
    if (name !== "" && !scope.volumes.has(name)) errors.notFound(`${at}.name`, name);
    names.add(name);
    if (path === "") errors.required(`${at}.devicePath`);
    if (paths.has(path)) errors.invalid(`${at}.devicePath`, path, "must be unique");
    paths.add(path);
  });
}
