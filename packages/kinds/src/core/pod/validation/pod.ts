/** Validation of pod specs, pod templates and pod updates. */
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  checkIp,
  checkSubdomainWithUnderscore,
  cloneJson,
  type FieldError,
  fieldOf,
  firstByName,
  goQuote,
  hasField,
  isTrueIn,
  type JsonObject,
  JsonSet,
  jsonEqual,
  type KubernetesObject,
  listIn,
  numberIn,
  objectIn,
  objectsIn,
  rangeText,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors, validateAnnotations } from "@quorate/schema";
import { validateCombinations } from "./combinations.ts";
import { type ContainerScope, validateContainers, validateEphemeralContainers } from "./containers.ts";
import { validateAmount } from "./resources.ts";
import {
  validateAffinity,
  validateSchedulingGates,
  validateTolerations,
  validateTopologySpread,
} from "./scheduling.ts";
import { validatePodSecurity } from "./security-context.ts";
import { validateVolumes } from "./volumes.ts";

const INT32_MAX = 2_147_483_647;
const DNS_POLICIES = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];
const RESTART_POLICIES = ["Always", "OnFailure", "Never"];

/** A pod template of a workload: labels, annotations, spec. */
export function validatePodTemplate(template: JsonObject, field: string, errors: FieldErrors): void {
  const metadata = objectIn(template, "metadata");
  errors.labels(stringMapIn(metadata, "labels"), `${field}.labels`);
  validateAnnotations(stringMapIn(metadata, "annotations"), `${field}.annotations`, errors.list);
  const spec = objectIn(template, "spec");
  validatePodSpec(spec, `${field}.spec`, errors, false);
  validateCombinations(spec, `${field}.spec`, errors);
  if (listIn(spec, "ephemeralContainers").length > 0) {
    errors.forbidden(`${field}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template");
  }
}

/** Validates a PodTemplate object. */
export function validatePodTemplateObject(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validatePodTemplate(objectIn(object, "template"), "template", errors);
  return errors.list;
}

/** `isPod`: the spec is a pod's own, not a template's. */
export function validatePodSpec(spec: JsonObject, field: string, errors: FieldErrors, isPod: boolean): void {
  if (!hasField(spec, "terminationGracePeriodSeconds")) {
    errors.required(`${field}.terminationGracePeriodSeconds`);
  }
  const scope: ContainerScope = {
    volumes: validateVolumes(spec, field, errors),
    claims: new Set(objectsIn(spec, "resourceClaims").map((claim) => stringIn(claim, "name"))),
    grace: hasField(spec, "terminationGracePeriodSeconds")
      ? numberIn(spec, "terminationGracePeriodSeconds")
      : undefined,
    hostUsers: fieldOf(spec, "hostUsers") !== false,
  };
  validateContainers(spec, scope, field, errors);
  validateEphemeralContainers(spec, scope, field, errors);
  if (isTrueIn(spec, "hostNetwork")) validateHostPorts(spec, field, errors, isPod);
  errors.oneOf(spec, "restartPolicy", field, RESTART_POLICIES);
  errors.oneOf(spec, "dnsPolicy", field, DNS_POLICIES);
  errors.labels(stringMapIn(spec, "nodeSelector"), `${field}.nodeSelector`);
  validatePodSecurity(objectIn(spec, "securityContext"), `${field}.securityContext`, errors);
  if (isTrueIn(spec, "shareProcessNamespace") && isTrueIn(spec, "hostPID")) {
    const text = "ShareProcessNamespace and HostPID cannot both be enabled";
    errors.invalid(`${field}.shareProcessNamespace`, true, text);
  }
  validateAffinity(spec, field, errors);
  validateDnsConfig(spec, field, errors);
  validateSchedulingGates(spec, field, errors);
  validateTopologySpread(spec, field, errors);
  validateNames(spec, field, errors);
  if (hasField(spec, "activeDeadlineSeconds")) {
    const seconds = numberIn(spec, "activeDeadlineSeconds");
    if (seconds < 1 || seconds > INT32_MAX) {
      errors.invalid(`${field}.activeDeadlineSeconds`, seconds, rangeText(1, INT32_MAX));
    }
  }
  validateTolerations(spec, field, errors);
  validateHostAliases(spec, field, errors);
  for (const [name, value] of Object.entries(objectIn(spec, "overhead"))) {
    validateAmount(name, value, `${field}.overhead.limits[${name}]`, errors);
  }
  errors.oneOf(spec, "preemptionPolicy", field, ["PreemptLowerPriority", "Never"], { optional: true });
  validateOs(spec, field, errors);
  validateResourceClaims(spec, field, errors);
}

function validateOs(spec: JsonObject, field: string, errors: FieldErrors): void {
  if (!hasField(spec, "os")) return;
  const name = stringIn(objectIn(spec, "os"), "name");
  if (name === "") errors.required(`${field}.os.name`, "cannot be empty");
  else if (name !== "linux" && name !== "windows") {
    errors.notSupported(`${field}.os`, name, ["linux", "windows"]);
  }
}

function validateResourceClaims(spec: JsonObject, field: string, errors: FieldErrors): void {
  const names = new Set<string>();
  objectsIn(spec, "resourceClaims").forEach((claim, index) => {
    const at = `${field}.resourceClaims[${index}]`;
    const name = stringIn(claim, "name");
    if (name === "") errors.required(`${at}.name`);
    else if (names.has(name)) errors.duplicate(`${at}.name`, name);
    else errors.label(`${at}.name`, name);
    names.add(name);
    const count = errors.countSet(claim, ["resourceClaimName", "resourceClaimTemplateName"]);
    if (count === 1) return;
    const which = "`resourceClaimName`, `resourceClaimTemplateName`";
    const text = count === 0 ? `must specify one of: ${which}` : `at most one of ${which} may be specified`;
    errors.invalid(at, claim, text);
  });
}

function validateHostPorts(spec: JsonObject, field: string, errors: FieldErrors, isPod: boolean): void {
  objectsIn(spec, "containers").forEach((container, index) => {
    objectsIn(container, "ports").forEach((port, portIndex) => {
      const hostPort = numberIn(port, "hostPort");
      if ((!isPod && hostPort === 0) || hostPort === numberIn(port, "containerPort")) return;
      const at = `${field}.containers[${index}].ports[${portIndex}].hostPort`;
      errors.invalid(at, hostPort, "must match `containerPort` when `hostNetwork` is true");
    });
  });
}

function validateNames(spec: JsonObject, field: string, errors: FieldErrors): void {
  errors.optionalString(spec, "serviceAccountName", field, checkDns1123Subdomain);
  errors.optionalString(spec, "nodeName", field, checkDns1123Subdomain);
  errors.optionalString(spec, "hostname", field, checkDns1123Label);
  errors.optionalString(spec, "subdomain", field, checkDns1123Label);
  errors.optionalString(spec, "priorityClassName", field, checkDns1123Subdomain);
  errors.optionalString(spec, "runtimeClassName", field, checkDns1123Subdomain);
}

function validateHostAliases(spec: JsonObject, field: string, errors: FieldErrors): void {
  objectsIn(spec, "hostAliases").forEach((alias, index) => {
    const at = `${field}.hostAliases[${index}]`;
    errors.string(`${at}.ip`, stringIn(alias, "ip"), checkIp);
    stringsIn(alias, "hostnames").forEach((name, nameIndex) => {
      errors.subdomain(`${at}.hostnames[${nameIndex}]`, name);
    });
  });
}

const NAMESERVERS_MAX = 3;
const SEARCHES_MAX = 32;

function validateDnsConfig(spec: JsonObject, field: string, errors: FieldErrors): void {
  const path = `${field}.dnsConfig`;
  const config = objectIn(spec, "dnsConfig");
  const servers = stringsIn(config, "nameservers");
  if (stringIn(spec, "dnsPolicy") === "None") {
    if (!hasField(spec, "dnsConfig")) {
      errors.required(path, "must provide `dnsConfig` when `dnsPolicy` is None");
      return;
    }
    if (servers.length === 0) {
      const text = "must provide at least one DNS nameserver when `dnsPolicy` is None";
      errors.required(`${path}.nameservers`, text);
    }
  }
  if (servers.length > NAMESERVERS_MAX) {
    errors.invalid(`${path}.nameservers`, servers, `must not have more than ${NAMESERVERS_MAX} nameservers`);
  }
  servers.forEach((server, index) => {
    errors.string(`${path}.nameservers[${index}]`, server, checkIp);
  });
  const searches = stringsIn(config, "searches");
  if (searches.length > SEARCHES_MAX) {
    errors.invalid(`${path}.searches`, searches, `must not have more than ${SEARCHES_MAX} search paths`);
  }
  searches.forEach((search, index) => {
    if (search === ".") return;
    errors.string(`${path}.searches[${index}]`, search.replace(/\.$/, ""), checkSubdomainWithUnderscore);
  });
  objectsIn(config, "options").forEach((option, index) => {
    if (stringIn(option, "name") === "") errors.required(`${path}.options[${index}]`, "must not be empty");
  });
}

/** Volume checks that apply only to pods, not templates: service account tokens and ephemeral claim names. */
function validateOwnVolumes({ metadata, spec = {} }: KubernetesObject, errors: FieldErrors): void {
  const { name: podName = "" } = metadata;
  objectsIn(spec, "volumes").forEach((volume, index) => {
    const at = `spec.volumes[${index}]`;
    const name = stringIn(volume, "name");
    if (hasField(volume, "ephemeral") && podName !== "" && name !== "") {
      const claim = `${podName}-${name}`;
      for (const text of checkDns1123Subdomain(claim)) {
        errors.invalid(`${at}.name`, name, `PVC name ${goQuote(claim)}: ${text}`);
      }
    }
    if (stringIn(spec, "serviceAccountName") !== "") return;
    objectsIn(objectIn(volume, "projected"), "sources").forEach((source, position) => {
      if (!hasField(source, "serviceAccountToken")) return;
      const field = `${at}.projected.sources[${position}].serviceAccountToken`;
      errors.forbidden(field, "must not be specified when serviceAccountName is not set");
    });
  });
}

/** A pod as it is created. */
export function validatePod(pod: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validatePodSpec(pod.spec ?? {}, "spec", errors, true);
  validateCombinations(pod.spec ?? {}, "spec", errors);
  validateOwnVolumes(pod, errors);
  if (listIn(pod.spec, "ephemeralContainers").length > 0) {
    errors.forbidden("spec.ephemeralContainers", "cannot be set on create");
  }
  const { nodeName, schedulingGates } = pod.spec ?? {};
  if (nodeName && Array.isArray(schedulingGates) && schedulingGates.length > 0) {
    errors.forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared");
  }
  return errors.list;
}

const UPDATABLE = [
  "`spec.containers[*].image`",
  "`spec.initContainers[*].image`",
  "`spec.activeDeadlineSeconds`",
  "`spec.tolerations` (only additions to existing tolerations)",
  "`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)",
];

/** Only images, a shorter deadline, more tolerations and fewer gates may change. */
export function validatePodUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = next.spec ?? {};
  const old = current.spec ?? {};
  validatePodSpec(spec, "spec", errors, true);
  for (const list of ["containers", "initContainers"]) {
    if (!validateContainerUpdates(spec, old, list, errors)) return errors.list;
  }
  validateDeadline(spec, old, errors);
  validateTolerationUpdates(spec, old, errors);
  validateGateUpdates(spec, old, errors);
  if (jsonEqual(spec, old)) return errors.list;
  const munged = mungeSpec(spec, old);
  if (!jsonEqual(munged, old)) {
    const changed = Object.keys({ ...munged, ...old }).filter((key) => !jsonEqual(munged[key], old[key]));
    const text = `pod updates may not change fields other than ${UPDATABLE.join(",")}`;
    errors.forbidden(
      "spec",
      `${text}\nchanged: ${changed
        .sort()
        .map((key) => `spec.${key}`)
        .join(", ")}`,
    );
  }
  return errors.list;
}

function validateContainerUpdates(
  spec: JsonObject,
  old: JsonObject,
  list: string,
  errors: FieldErrors,
): boolean {
  const containers = objectsIn(spec, list);
  if (containers.length !== objectsIn(old, list).length) {
    errors.forbidden(`spec.${list}`, "pod updates may not add or remove containers");
    return false;
  }
  containers.forEach((container, index) => {
    const image = stringIn(container, "image");
    const path = `spec.${list}[${index}].image`;
    if (image === "") errors.required(path);
    if (image.trim() !== image) errors.invalid(path, image, "must not have leading or trailing whitespace");
  });
  return true;
}

function validateDeadline(spec: JsonObject, old: JsonObject, errors: FieldErrors): void {
  const path = "spec.activeDeadlineSeconds";
  if (!hasField(spec, "activeDeadlineSeconds")) {
    if (hasField(old, "activeDeadlineSeconds")) {
      errors.invalid(path, null, "must not update from a positive integer to nil value");
    }
    return;
  }
  const seconds = numberIn(spec, "activeDeadlineSeconds");
  if (hasField(old, "activeDeadlineSeconds") && numberIn(old, "activeDeadlineSeconds") < seconds) {
    errors.invalid(path, seconds, "must be less than or equal to previous value");
  }
}

function withoutSeconds(toleration: JsonObject): JsonObject {
  const { tolerationSeconds: _, ...rest } = toleration;
  return rest;
}

function validateTolerationUpdates(spec: JsonObject, old: JsonObject, errors: FieldErrors): void {
  const [tolerations, before] = [objectsIn(spec, "tolerations"), objectsIn(old, "tolerations")];
  if (jsonEqual(tolerations, before)) return;
  const kept = new JsonSet(tolerations.map(withoutSeconds));
  if (before.every((toleration) => kept.has(withoutSeconds(toleration)))) return;
  errors.forbidden(
    "spec.tolerations",
    "existing toleration can not be modified except its tolerationSeconds",
  );
}

function validateGateUpdates(spec: JsonObject, old: JsonObject, errors: FieldErrors): void {
  const known = new Set(objectsIn(old, "schedulingGates").map((gate) => stringIn(gate, "name")));
  objectsIn(spec, "schedulingGates").forEach((gate, index) => {
    const name = stringIn(gate, "name");
    if (known.has(name)) return;
    const text = `only deletion is allowed, but found new scheduling gate '${name}'`;
    errors.forbidden(`spec.schedulingGates[${index}].name`, text);
  });
}

/** The new spec with everything that may change set back; what is left must equal the old one. */
function mungeSpec(spec: JsonObject, old: JsonObject): JsonObject {
  const munged = cloneJson(spec);
  for (const list of ["containers", "initContainers"]) {
    objectsIn(munged, list).forEach((container, index) => {
      container.image = objectsIn(old, list)[index]?.image;
    });
  }
  const free = ["activeDeadlineSeconds", "tolerations", "schedulingGates"];
  const gated = objectsIn(old, "schedulingGates").length > 0;
  if (gated) free.push("nodeSelector", "affinity");
  if (numberIn(old, "terminationGracePeriodSeconds") < 0) free.push("terminationGracePeriodSeconds");
  for (const key of free) {
    if (old[key] === undefined) delete munged[key];
    else munged[key] = old[key];
  }
  return munged;
}

/** Ephemeral containers are only ever added. */
export function validateEphemeralUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validatePodSpec(next.spec ?? {}, "spec", errors, true);
  const path = "spec.ephemeralContainers";
  const containers = firstByName(objectsIn(next.spec, "ephemeralContainers"));
  for (const old of objectsIn(current.spec, "ephemeralContainers")) {
    const same = containers.get(stringIn(old, "name"));
    const name = JSON.stringify(stringIn(old, "name"));
    if (!same) errors.forbidden(path, `existing ephemeral containers ${name} may not be removed\n`);
    else if (!jsonEqual(same, old)) {
      errors.forbidden(path, `existing ephemeral containers ${name} may not be changed\n`);
    }
  }
  return errors.list;
}
