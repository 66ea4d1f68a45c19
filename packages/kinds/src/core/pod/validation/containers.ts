/** Validation of containers, init containers and ephemeral containers. */
import { checkDns1123Label, checkPortName } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { Container, ContainerPort, PodSpec, Volume } from "@quorate/schema/api/core/v1";
import { isSidecar } from "../containers.ts";
import { validateEnv } from "./env.ts";
import { validateDevices, validateMounts } from "./mounts.ts";
import type { PodOptions } from "./options.ts";
import { PROBES, validateHandlers } from "./probes.ts";
import { type ClaimNames, validateResources } from "./resources.ts";
import { validateRestartPolicy } from "./restart-rules.ts";
import { isPadded, validateContainerSecurity } from "./security-context.ts";
import { PULL_POLICIES } from "./volumes.ts";

/** The pod around a container. */
export interface ContainerScope {
  readonly spec: PodSpec;
  /** The valid ones, by name. */
  readonly volumes: ReadonlyMap<string, Volume>;
  readonly claims: ClaimNames;
  readonly options: PodOptions;
}

const PROTOCOLS = ["SCTP", "TCP", "UDP"];
const MESSAGE_POLICIES = ["File", "FallbackToLogsOnError"];
const RESIZE_RESOURCES = ["cpu", "memory"];
const RESIZE_POLICIES = ["NotRequired", "RestartContainer"];
const NOT_IN_INIT = ["lifecycle", ...PROBES] as const;
const NOT_IN_EPHEMERAL = [
  ...(["ports", "resources", "resizePolicy", "restartPolicy", "restartPolicyRules"] as const),
  ...PROBES,
  "lifecycle" as const,
];

/** All three lists of the spec at `field`; no two containers have the same name. */
export function validateContainers(scope: ContainerScope, field: string, errors: FieldErrors): void {
  const { spec, options } = scope;
  const list = `${field}.containers`;
  const containers = spec.containers ?? [];
  if (containers.length === 0) errors.required(list);
  const names = new Set<string>();
  containers.forEach((container, index) => {
    const at = `${list}[${index}]`;
    validateContainer(container, scope, at, errors);
    if (names.has(container.name)) errors.duplicate(`${at}.name`, container.name);
    names.add(container.name);
    validateHandlers(container, spec, at, errors);
    validateRestartPolicy(container, false, at, errors, options);
  });
  validateHostPorts(containers, list, errors);
  spec.initContainers?.forEach((container, index) => {
    validateInitContainer(container, index, names, scope, `${field}.initContainers`, errors);
  });
  if (spec.ephemeralContainers) validateEphemeralContainers(scope, `${field}.ephemeralContainers`, errors);
}

function restartsInitOnResize({ initContainers = [] }: PodSpec): boolean {
  return initContainers.some(
    (one) =>
      !isSidecar(one) && one.resizePolicy?.some((policy) => policy.restartPolicy === "RestartContainer"),
  );
}

function validateInitContainer(
  container: Container,
  index: number,
  names: Set<string>,
  scope: ContainerScope,
  list: string,
  errors: FieldErrors,
): void {
  const at = `${list}[${index}]`;
  const { name } = container;
  validateContainer(container, scope, at, errors);
  validateRestartPolicy(container, true, at, errors, scope.options);
  if (names.has(name)) errors.duplicate(`${at}.name`, name);
  else if (name !== "") names.add(name);
  // Compat: each init container is checked alone, and its errors have the index 0.
  validateHostPorts([container], list, errors);
  if (isSidecar(container)) {
    validateHandlers(container, scope.spec, at, errors);
    return;
  }
  for (const key of NOT_IN_INIT) {
    if (container[key])
      errors.forbidden(`${at}.${key}`, "may not be set for init containers without restartPolicy=Always");
  }
  if (!scope.options.gates.hasChange("InitResizeRestartRejected")) return;
  container.resizePolicy?.forEach(({ restartPolicy }, position) => {
    if (restartPolicy !== "RestartContainer" || scope.options.oldHas(restartsInitOnResize)) return;
    const why = "must not be set to 'RestartContainer' for non-sidecar initContainers";
    errors.invalid(`${at}.resizePolicy[${position}].restartPolicy`, restartPolicy, why);
  });
}

function validateEphemeralContainers(scope: ContainerScope, list: string, errors: FieldErrors): void {
  const { containers, initContainers = [], ephemeralContainers = [] } = scope.spec;
  const targets = new Set([...(containers ?? []), ...initContainers].map(({ name }) => name));
  const names = new Set(targets);
  const forbid = (field: string) => errors.forbidden(field, "cannot be set for an Ephemeral Container");
  ephemeralContainers.forEach((container, index) => {
    const at = `${list}[${index}]`;
    const { name, targetContainerName: target } = container;
    validateContainer(container, scope, at, errors);
    validateImagePadding(container, at, errors);
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    if (target && !targets.has(target)) errors.notFound(`${at}.targetContainerName`, target);
    for (const key of NOT_IN_EPHEMERAL) {
      const isSet =
        key === "resources" ? Object.keys(container[key]).length > 0 : container[key] !== undefined;
      if (isSet) forbid(`${at}.${key}`);
    }
    container.volumeMounts?.forEach(({ subPath, subPathExpr }, position) => {
      if (subPath) forbid(`${at}.volumeMounts[${position}].subPath`);
      if (subPathExpr) forbid(`${at}.volumeMounts[${position}].subPathExpr`);
    });
  });
}

/** For pods only: a template's image may be a blank that a controller fills in. */
export function validateImagePadding({ image = "" }: Container, field: string, errors: FieldErrors): void {
  if (isPadded(image))
    errors.invalid(`${field}.image`, image, "must not have leading or trailing whitespace");
}

function validateContainer(
  container: Container,
  scope: ContainerScope,
  field: string,
  errors: FieldErrors,
): void {
  const { spec, volumes, claims, options } = scope;
  errors.requiredString(container, "name", field, checkDns1123Label);
  errors.requiredString(container, "image", field);
  errors.oneOf(container, "terminationMessagePolicy", field, MESSAGE_POLICIES);
  if (container.ports) validatePorts(container.ports, `${field}.ports`, errors);
  validateEnv(container, field, errors, options);
  validateMounts(container, volumes, field, errors);
  validateDevices(container, volumes, field, errors);
  errors.oneOf(container, "imagePullPolicy", field, PULL_POLICIES);
  validateResources(container.resources, claims, `${field}.resources`, errors, options);
  if (container.resizePolicy) validateResizePolicy(container, spec, `${field}.resizePolicy`, errors);
  if (container.securityContext) {
    validateContainerSecurity(container.securityContext, spec, `${field}.securityContext`, errors, options);
  }
}

function validateResizePolicy(container: Container, spec: PodSpec, field: string, errors: FieldErrors): void {
  const seen = new Set<string>();
  const requireOneOf = (value: string, supported: readonly string[]) => {
    if (value === "") errors.required(field);
    else if (!supported.includes(value)) errors.notSupported(field, value, supported);
  };
  container.resizePolicy?.forEach(({ resourceName, restartPolicy }, index) => {
    if (seen.has(resourceName)) errors.duplicate(`${field}[${index}]`, resourceName);
    seen.add(resourceName);
    requireOneOf(resourceName, RESIZE_RESOURCES);
    requireOneOf(restartPolicy, RESIZE_POLICIES);
    if (spec.restartPolicy === "Never" && restartPolicy !== "NotRequired") {
      errors.invalid(field, restartPolicy, "must be 'NotRequired' when pod `restartPolicy` is 'Never'");
    }
  });
}

function validatePorts(ports: readonly ContainerPort[], field: string, errors: FieldErrors): void {
  let names: Set<string> | undefined;
  ports.forEach((port, index) => {
    const at = `${field}[${index}]`;
    const { name, containerPort, hostPort } = port;
    if (name) {
      names ??= new Set();
      const before = errors.list.length;
      errors.string(`${at}.name`, name, checkPortName);
      if (errors.list.length === before && names.has(name)) errors.duplicate(`${at}.name`, name);
      names.add(name);
    }
    if (containerPort === 0) errors.required(`${at}.containerPort`);
    else errors.portNumber(`${at}.containerPort`, containerPort);
    if (hostPort) errors.portNumber(`${at}.hostPort`, hostPort);
    errors.oneOf(port, "protocol", at, PROTOCOLS);
  });
}

/** Two containers can't use the same hostPort. */
function validateHostPorts(containers: readonly Container[], list: string, errors: FieldErrors): void {
  let taken: Set<string> | undefined;
  containers.forEach(({ ports }, index) => {
    ports?.forEach(({ protocol = "", hostIP = "", hostPort }, position) => {
      if (!hostPort) return;
      const key = `${protocol}/${hostIP}/${hostPort}`;
      taken ??= new Set();
      if (taken.has(key)) errors.duplicate(`${list}[${index}].ports[${position}].hostPort`, key);
      taken.add(key);
    });
  });
}
