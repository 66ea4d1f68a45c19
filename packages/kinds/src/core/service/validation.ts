/** Validation of Services: types, ports, cluster IPs, what belongs to load balancers only. */
import {
  checkCidr,
  checkDns1123Subdomain,
  checkEndpointIp,
  checkIp,
  checkQualifiedName,
  type FieldError,
  fieldOf,
  hasField,
  isIpv6,
  type JsonObject,
  JsonSet,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  parseIp,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import { type StatusValidator, validateNewIps, withoutExistingValues } from "../../generic/validation.ts";
import { isExternallyAccessible } from "./strategy.ts";

const TYPES = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
/** The protocols of a port. */
export const PROTOCOLS = ["SCTP", "TCP", "UDP"];
const TRAFFIC = ["Cluster", "Local"];
const DISTRIBUTIONS = ["PreferClose", "PreferSameZone", "PreferSameNode"];

function isHeadless(spec: JsonObject): boolean {
  return stringsIn(spec, "clusterIPs")[0] === "None" || stringIn(spec, "clusterIP") === "None";
}

export function validateService(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  const type = stringIn(spec, "type");
  const ports = objectsIn(spec, "ports");
  if (ports.length === 0 && !isHeadless(spec) && type !== "ExternalName") errors.required("spec.ports");
  validateTypeRules(spec, type, errors);
  validatePorts(spec, errors);
  errors.labels(stringMapIn(spec, "selector"), "spec.selector");
  validateAffinity(spec, errors);
  validateClusterIps(spec, errors);
  stringsIn(spec, "externalIPs").forEach((ip, index) => {
    const at = `spec.externalIPs[${index}]`;
    const before = errors.list.length;
    errors.string(at, ip, checkIp);
    if (errors.list.length === before) errors.string(at, ip, checkEndpointIp);
  });
  errors.oneOf(spec, "type", "spec", TYPES);
  validateNodePorts(ports, type, errors);
  validateLoadBalancer(spec, type, errors);
  validateRangesAnnotation(object, type, errors);
  validateTraffic(spec, errors);
  return errors.list;
}

function validateTypeRules(spec: JsonObject, type: string, errors: FieldErrors): void {
  if ((type === "LoadBalancer" || type === "NodePort") && isHeadless(spec)) {
    const text = `may not be set to 'None' for ${type} services`;
    errors.invalid("spec.clusterIPs[0]", "None", text);
  }
  if (type !== "ExternalName") return;
  for (const key of ["clusterIPs", "ipFamilies", "ipFamilyPolicy"]) {
    if (hasField(spec, key)) errors.forbidden(`spec.${key}`, "may not be set for ExternalName services");
  }
  const name = stringIn(spec, "externalName").replace(/\.$/, "");
  if (name === "") errors.required("spec.externalName");
  else errors.subdomain("spec.externalName", name);
}

function validatePorts(spec: JsonObject, errors: FieldErrors): void {
  const ports = objectsIn(spec, "ports");
  const names = new Set<string>();
  ports.forEach((port, index) => {
    const at = `spec.ports[${index}]`;
    const name = stringIn(port, "name");
    if (name === "") {
      if (ports.length > 1) errors.required(`${at}.name`);
    } else {
      errors.label(`${at}.name`, name);
      if (names.has(name)) errors.duplicate(`${at}.name`, name);
      names.add(name);
    }
    errors.portNumber(`${at}.port`, numberIn(port, "port"));
    errors.oneOf(port, "protocol", at, PROTOCOLS);
    errors.portNumberOrName(`${at}.targetPort`, fieldOf(port, "targetPort"));
    errors.pointerString(port, "appProtocol", at, checkQualifiedName);
  });
}

function validateAffinity(spec: JsonObject, errors: FieldErrors): void {
  const affinity = stringIn(spec, "sessionAffinity");
  errors.oneOf(spec, "sessionAffinity", "spec", ["ClientIP", "None"]);
  const path = "spec.sessionAffinityConfig";
  if (affinity === "None" && hasField(spec, "sessionAffinityConfig")) {
    errors.forbidden(path, "must not be set when session affinity is None");
  }
  if (affinity !== "ClientIP") return;
  const client = objectIn(objectIn(spec, "sessionAffinityConfig"), "clientIP");
  const seconds = numberIn(client, "timeoutSeconds");
  if (!hasField(spec, "sessionAffinityConfig")) {
    errors.required(path, "when session affinity type is ClientIP");
  } else if (seconds <= 0 || seconds > 86_400) {
    const text = "must be greater than 0 and less than 86400";
    errors.invalid(`${path}.clientIP.timeoutSeconds`, seconds, text);
  }
}

function validateClusterIps(spec: JsonObject, errors: FieldErrors): void {
  if (stringIn(spec, "type") === "ExternalName") return;
  const path = "spec.clusterIPs";
  const ip = stringIn(spec, "clusterIP");
  const ips = stringsIn(spec, "clusterIPs");
  if (ip === "") {
    if (ips.length > 0) errors.invalid(path, ips, "must be empty when `clusterIP` is not specified");
  } else if (ips.length === 0) errors.required(path);
  else if (ips[0] !== ip) errors.invalid(path, ips, "first value must match `clusterIP`");
  const seen = new Set<string>();
  stringsIn(spec, "ipFamilies").forEach((family, index) => {
    const at = `spec.ipFamilies[${index}]`;
    if (family !== "IPv4" && family !== "IPv6") errors.notSupported(at, family, ["IPv4", "IPv6"]);
    if (seen.has(family)) errors.duplicate(at, family);
    seen.add(family);
  });
  const policies = ["PreferDualStack", "RequireDualStack", "SingleStack"];
  errors.oneOf(spec, "ipFamilyPolicy", "spec", policies, POINTER);
  ips.forEach((value, index) => {
    if (index === 0 && value === "None") {
      if (ips.length > 1) errors.invalid(path, ips, "'None' must be the first and only value");
    } else errors.string(`${path}[${index}]`, value, checkIp);
  });
  if (ips.length > 2) errors.invalid(path, ips, "may only hold up to 2 values");
  if (ips.length === 2 && isIpv6(ips[0]!) === isIpv6(ips[1]!)) {
    errors.invalid(path, ips, "may specify no more than one IP for each IP family");
  }
}

function validateNodePorts(ports: readonly JsonObject[], type: string, errors: FieldErrors): void {
  const nodePorts = new Set<string>();
  const numbers = new Set<string>();
  ports.forEach((port, index) => {
    const nodePort = numberIn(port, "nodePort");
    const path = `spec.ports[${index}].nodePort`;
    if (nodePort !== 0 && type === "ClusterIP") {
      errors.forbidden(path, "may not be used when `type` is 'ClusterIP'");
    }
  });
  ports.forEach((port, index) => {
    const nodePort = numberIn(port, "nodePort");
    const key = `${stringIn(port, "protocol")}/${nodePort}`;
    if (nodePort !== 0 && nodePorts.has(key)) errors.duplicate(`spec.ports[${index}].nodePort`, nodePort);
    nodePorts.add(key);
  });
  ports.forEach((port, index) => {
    const protocol = stringIn(port, "protocol");
    const number = numberIn(port, "port");
    const key = `${protocol}/${number}`;
    if (numbers.has(key)) {
      // Compat: kube-apiserver prints its internal type here, with only protocol and port filled in.
      const found = {
        Name: "",
        Protocol: protocol,
        AppProtocol: null,
        Port: number,
        TargetPort: 0,
        NodePort: 0,
      };
      errors.duplicate(`spec.ports[${index}]`, found);
    }
    numbers.add(key);
  });
}

function validateLoadBalancer(spec: JsonObject, type: string, errors: FieldErrors): void {
  const only = "may only be used when `type` is 'LoadBalancer'";
  const ranges = stringsIn(spec, "loadBalancerSourceRanges");
  const path = "spec.LoadBalancerSourceRanges";
  if (ranges.length > 0 && type !== "LoadBalancer") errors.forbidden(path, only);
  ranges.forEach((range, index) => {
    errors.string(`${path}[${index}]`, range.trim(), checkCidr);
  });
  if (hasField(spec, "allocateLoadBalancerNodePorts") && type !== "LoadBalancer") {
    errors.forbidden("spec.allocateLoadBalancerNodePorts", only);
  }
  if (!hasField(spec, "loadBalancerClass")) return;
  if (type === "LoadBalancer") {
    errors.qualifiedName("spec.loadBalancerClass", stringIn(spec, "loadBalancerClass"));
  } else errors.forbidden("spec.loadBalancerClass", only);
}

const SOURCE_RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";

/** The legacy annotation for source ranges, which applies if the field is empty. */
function validateRangesAnnotation(
  { metadata, spec }: KubernetesObject,
  type: string,
  errors: FieldErrors,
): void {
  const annotation = metadata.annotations?.[SOURCE_RANGES];
  if (annotation === undefined || stringsIn(spec, "loadBalancerSourceRanges").length > 0) return;
  const path = `metadata.annotations[${SOURCE_RANGES}]`;
  if (type !== "LoadBalancer") errors.forbidden(path, "may only be used when `type` is 'LoadBalancer'");
  if (annotation.trim() === "") return;
  for (const range of annotation.split(",")) errors.string(path, range.trim(), checkCidr);
}

/** Load balancers with local traffic are probed on a node port. */
function needsHealthCheck(spec: JsonObject): boolean {
  return stringIn(spec, "type") === "LoadBalancer" && stringIn(spec, "externalTrafficPolicy") === "Local";
}

function validateTraffic(spec: JsonObject, errors: FieldErrors): void {
  const policy = stringIn(spec, "externalTrafficPolicy");
  if (isExternallyAccessible(spec)) errors.oneOf(spec, "externalTrafficPolicy", "spec", TRAFFIC);
  else if (policy !== "") {
    const text = "may only be set for externally-accessible services";
    errors.invalid("spec.externalTrafficPolicy", policy, text);
  }
  const port = numberIn(spec, "healthCheckNodePort");
  if (needsHealthCheck(spec)) {
    if (port !== 0) errors.portNumber("spec.healthCheckNodePort", port);
  } else if (port !== 0) {
    const text = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.invalid("spec.healthCheckNodePort", port, text);
  }
  errors.oneOf(spec, "internalTrafficPolicy", "spec", TRAFFIC, POINTER);
  errors.oneOf(spec, "trafficDistribution", "spec", DISTRIBUTIONS, POINTER);
}

export function validateServiceUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = next.spec ?? {};
  const old = current.spec ?? {};
  if (stringIn(spec, "type") !== "ExternalName" && stringIn(old, "type") !== "ExternalName") {
    validateIpsUpdate(spec, old, errors);
  }
  const bothBalance = stringIn(spec, "type") === "LoadBalancer" && stringIn(old, "type") === "LoadBalancer";
  if (bothBalance && !jsonEqual(fieldOf(spec, "loadBalancerClass"), fieldOf(old, "loadBalancerClass"))) {
    const value = fieldOf(spec, "loadBalancerClass") ?? null;
    errors.invalid("spec.loadBalancerClass", value, "may not change once set");
  }
  const bothChecked = needsHealthCheck(spec) && needsHealthCheck(old);
  if (bothChecked && numberIn(spec, "healthCheckNodePort") !== numberIn(old, "healthCheckNodePort")) {
    errors.forbidden("spec.healthCheckNodePort", "field is immutable");
  }
  const { metadata } = next;
  const isOldAnnotation =
    metadata.annotations?.[SOURCE_RANGES] === current.metadata.annotations?.[SOURCE_RANGES];
  const kept = new Set([
    ...stringsIn(old, "externalIPs"),
    // Whether a service may have no address is up to its type.
    ...stringsIn(old, "clusterIPs").filter((ip) => ip !== "None"),
    ...stringsIn(old, "loadBalancerSourceRanges").map((range) => range.trim()),
    ...(isOldAnnotation
      ? (metadata.annotations?.[SOURCE_RANGES] ?? "").split(",").map((one) => one.trim())
      : []),
  ]);
  return [...errors.list, ...withoutExistingValues(validateService(next), kept)];
}

/** The first address of each family never changes; the second may be added or removed. */
function validateIpsUpdate(spec: JsonObject, old: JsonObject, errors: FieldErrors): void {
  if (isHeadless(old) && isHeadless(spec)) return;
  const ips = stringsIn(spec, "clusterIPs");
  const before = stringsIn(old, "clusterIPs");
  if (before.length > 0 && ips.length === 0) {
    errors.invalid("spec.clusterIPs[0]", ips, "primary clusterIP can not be unset");
    return;
  }
  for (const [index, ip] of before.entries()) {
    if (index >= ips.length) break;
    if (ips[index] !== ip) errors.invalid(`spec.clusterIPs[${index}]`, ips, "may not change once set");
  }
  if (before.length > ips.length && ips.length === 1 && stringIn(spec, "ipFamilyPolicy") !== "SingleStack") {
    const text = "must be set to 'SingleStack' when releasing the secondary clusterIP";
    errors.invalid("spec.ipFamilyPolicy", fieldOf(spec, "ipFamilyPolicy") ?? null, text);
  }
}

export function validateEndpoints(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  objectsIn(object, "subsets").forEach((subset, index) => {
    const at = `subsets[${index}]`;
    const ready = objectsIn(subset, "addresses");
    const notReady = objectsIn(subset, "notReadyAddresses");
    if (ready.length + notReady.length === 0) {
      errors.required(at, "must specify `addresses` or `notReadyAddresses`");
    }
    for (const [key, addresses] of [
      ["addresses", ready],
      ["notReadyAddresses", notReady],
    ] as const) {
      addresses.forEach((address, addressIndex) => {
        const path = `${at}.${key}[${addressIndex}]`;
        const ip = stringIn(address, "ip");
        errors.string(`${path}.ip`, ip, checkIp);
        if (stringIn(address, "hostname")) errors.label(`${path}.hostname`, stringIn(address, "hostname"));
        errors.pointerString(address, "nodeName", path, checkDns1123Subdomain);
        errors.string(`${path}.ip`, ip, checkEndpointIp);
      });
    }
    const ports = objectsIn(subset, "ports");
    ports.forEach((port, portIndex) => {
      const path = `${at}.ports[${portIndex}]`;
      const name = stringIn(port, "name");
      if (name === "") {
        if (ports.length > 1) errors.required(`${path}.name`);
      } else errors.label(`${path}.name`, name);
      errors.portNumber(`${path}.port`, numberIn(port, "port"));
      errors.oneOf(port, "protocol", path, PROTOCOLS);
      errors.pointerString(port, "appProtocol", path, checkQualifiedName);
    });
  });
  return errors.list;
}

const BALANCED = "status.loadBalancer.ingress";

function validateBalancer(next: KubernetesObject, current: KubernetesObject, errors: FieldErrors): void {
  const ingressOf = ({ status }: KubernetesObject) => objectsIn(objectIn(status, "loadBalancer"), "ingress");
  const before = new JsonSet(ingressOf(current).map((ingress) => stringIn(ingress, "ip")));
  ingressOf(next).forEach((ingress, index) => {
    const at = `${BALANCED}[${index}]`;
    const ip = stringIn(ingress, "ip");
    if (ip !== "") validateNewIps([[`${at}.ip`, ip]], before, errors);
    if (next.kind === "Service") validateIpMode(ingress, at, errors);
    const hostname = stringIn(ingress, "hostname");
    if (hostname === "") return;
    errors.string(`${at}.hostname`, hostname, checkDns1123Subdomain);
    if (parseIp(hostname) !== undefined) {
      errors.invalid(`${at}.hostname`, hostname, "must be a DNS name, not an IP address");
    }
  });
}

function validateIpMode(ingress: JsonObject, field: string, errors: FieldErrors): void {
  const at = `${field}.ipMode`;
  const hasIp = stringIn(ingress, "ip") !== "";
  const mode = stringIn(ingress, "ipMode");
  if (!hasField(ingress, "ipMode")) {
    if (hasIp) errors.required(at, "must be specified when `ip` is set");
  } else if (!hasIp) errors.forbidden(at, "may not be specified when `ip` is not set");
  else if (mode !== "VIP" && mode !== "Proxy") errors.notSupported(at, mode, ["Proxy", "VIP"]);
}

/** Validates status.loadBalancer of a Service or an Ingress. */
export const validateLoadBalancerStatus: StatusValidator = (next, current) => {
  const errors = new FieldErrors();
  validateBalancer(next, current, errors);
  return errors.list;
};

/** Only a Service of type LoadBalancer may have load balancer addresses. */
export const validateServiceStatus: StatusValidator = (next, current) => {
  const balanced = objectsIn(objectIn(next.status, "loadBalancer"), "ingress");
  if (stringIn(next.spec, "type") === "LoadBalancer" || balanced.length === 0)
    return validateLoadBalancerStatus(next, current);
  const errors = new FieldErrors();
  errors.forbidden(BALANCED, "may only be used when `spec.type` is 'LoadBalancer'");
  return errors.list;
};
