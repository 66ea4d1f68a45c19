/** Validation of Services: types, ports, traffic policies, what belongs to load balancers only. */
import {
  checkDns1123Subdomain,
  checkEndpointIp,
  checkQualifiedName,
  type FieldError,
  parseIp,
} from "@quorate/object";
import { FieldErrors, IMMUTABLE, POINTER } from "@quorate/schema";
import type { LoadBalancerIngress, Service, ServicePort, ServiceSpec } from "@quorate/schema/api/core/v1";
import { type Gated, legacyCidrCheck, legacyIpCheck } from "../../generic/validation.ts";
import { clusterIpErrors, validateClusterIpUpdate } from "./cluster-ip-validation.ts";
import { isExternallyAccessible, isHeadless, needsHealthPort, needsNodePort } from "./traits.ts";

const TYPES = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
/** The protocols of a port. */
export const PROTOCOLS = ["SCTP", "TCP", "UDP"];
/** The deprecated annotation for topology-aware routing. */
export const TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";
/** The successor of `TOPOLOGY_HINTS`. */
export const TOPOLOGY_MODE = "service.kubernetes.io/topology-mode";
const SOURCE_RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";
const TRAFFIC = ["Cluster", "Local"];
const DISTRIBUTIONS = ["PreferClose", "PreferSameZone", "PreferSameNode"];
const AFFINITY_SECONDS_MAX = 86_400;
const LOAD_BALANCER_ONLY = "may only be used when `type` is 'LoadBalancer'";

/** A new Service, after its addresses and ports were allocated. */
export function validateService(service: Service, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  validateSpec(service, undefined, context, errors);
  return errors.list;
}

/** As on create; allocated values and the load balancer class are immutable. */
export function validateServiceUpdate(next: Service, current: Service, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  const [spec, old] = [next.spec, current.spec];
  validateClusterIpUpdate(spec, old, errors);
  const staysLoadBalancer = spec.type === "LoadBalancer" && old.type === "LoadBalancer";
  if (staysLoadBalancer && spec.loadBalancerClass !== old.loadBalancerClass) {
    errors.invalid("spec.loadBalancerClass", spec.loadBalancerClass ?? null, "may not change once set");
  }
  if (needsHealthPort(spec) && needsHealthPort(old) && spec.healthCheckNodePort !== old.healthCheckNodePort) {
    errors.forbidden("spec.healthCheckNodePort", IMMUTABLE);
  }
  validateSpec(next, current, context, errors);
  return errors.list;
}

function validateSpec(service: Service, old: Service | undefined, context: Gated, errors: FieldErrors): void {
  const { spec } = service;
  const { [TOPOLOGY_HINTS]: hints, [TOPOLOGY_MODE]: mode } = service.metadata.annotations ?? {};
  if (hints !== undefined && mode !== undefined && hints !== mode) {
    const text = `must match annotations[${TOPOLOGY_HINTS}] when both are specified`;
    errors.invalid(`metadata.annotations[${TOPOLOGY_MODE}]`, mode, text);
  }
  if (!spec.ports?.length && !isHeadless(spec) && spec.type !== "ExternalName") errors.required("spec.ports");
  if (needsNodePort(spec) && isHeadless(spec)) {
    errors.invalid("spec.clusterIPs[0]", "None", `may not be set to 'None' for ${spec.type} services`);
  }
  if (spec.type === "ExternalName") validateExternalName(spec, errors);
  validatePorts(spec.ports ?? [], errors);
  if (spec.selector) errors.labels(spec.selector, "spec.selector");
  validateAffinity(spec, errors);
  errors.addAll(clusterIpErrors(spec, old?.spec, context));
  const checkIp = legacyIpCheck(context, old?.spec.externalIPs);
  spec.externalIPs?.forEach((ip, index) => {
    errors.string(`spec.externalIPs[${index}]`, ip, checkIp(ip).length > 0 ? checkIp : checkEndpointIp);
  });
  errors.oneOf(spec, "type", "spec", TYPES);
  validatePortNumbers(spec, errors);
  validateSourceRanges(service, old, context, errors);
  validateLoadBalancer(spec, errors);
  validateTraffic(spec, context, errors);
}

function validateExternalName(spec: ServiceSpec, errors: FieldErrors): void {
  const text = "may not be set for ExternalName services";
  if (spec.clusterIPs?.length) errors.forbidden("spec.clusterIPs", text);
  if (spec.ipFamilies?.length) errors.forbidden("spec.ipFamilies", text);
  if (spec.ipFamilyPolicy !== undefined) errors.forbidden("spec.ipFamilyPolicy", text);
  const name = spec.externalName?.replace(/\.$/, "");
  if (name) errors.subdomain("spec.externalName", name);
  else errors.required("spec.externalName");
}

function validatePorts(ports: readonly ServicePort[], errors: FieldErrors): void {
  const names = new Set<string>();
  ports.forEach((port, index) => {
    const at = `spec.ports[${index}]`;
    if (port.name) {
      errors.label(`${at}.name`, port.name);
      if (names.has(port.name)) errors.duplicate(`${at}.name`, port.name);
      names.add(port.name);
    } else if (ports.length > 1) errors.required(`${at}.name`);
    errors.portNumber(`${at}.port`, port.port);
    errors.oneOf(port, "protocol", at, PROTOCOLS);
    errors.portNumberOrName(`${at}.targetPort`, port.targetPort);
    errors.pointerString(port, "appProtocol", at, checkQualifiedName);
  });
}

/** Defaulting has added or removed the configuration as the affinity needs it. */
function validateAffinity(spec: ServiceSpec, errors: FieldErrors): void {
  errors.oneOf(spec, "sessionAffinity", "spec", ["ClientIP", "None"]);
  if (spec.sessionAffinity !== "ClientIP") return;
  const seconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? 0;
  if (seconds > 0 && seconds <= AFFINITY_SECONDS_MAX) return;
  const text = `must be greater than 0 and less than ${AFFINITY_SECONDS_MAX}`;
  errors.invalid("spec.sessionAffinityConfig.clientIP.timeoutSeconds", seconds, text);
}

/** For each protocol, no port and no node port is used twice. */
function validatePortNumbers({ ports = [], type }: ServiceSpec, errors: FieldErrors): void {
  ports.forEach(({ nodePort }, index) => {
    if (!nodePort || type !== "ClusterIP") return;
    errors.forbidden(`spec.ports[${index}].nodePort`, "may not be used when `type` is 'ClusterIP'");
  });
  const nodePorts = new Set<string>();
  ports.forEach(({ protocol, nodePort }, index) => {
    const key = `${protocol}/${nodePort}`;
    if (nodePort && nodePorts.has(key)) errors.duplicate(`spec.ports[${index}].nodePort`, nodePort);
    nodePorts.add(key);
  });
  const numbers = new Set<string>();
  ports.forEach(({ protocol, port }, index) => {
    const key = `${protocol}/${port}`;
    // Compat: kube-apiserver prints its internal type here, with only protocol and port filled in.
    const shown = { Name: "", Protocol: protocol, AppProtocol: null, Port: port, TargetPort: 0, NodePort: 0 };
    if (numbers.has(key)) errors.duplicate(`spec.ports[${index}]`, shown);
    numbers.add(key);
  });
}

/** The legacy annotation applies only if the field is empty. */
function validateSourceRanges(
  { metadata, spec }: Service,
  old: Service | undefined,
  context: Gated,
  errors: FieldErrors,
): void {
  const annotation = metadata.annotations?.[SOURCE_RANGES];
  if (spec.loadBalancerSourceRanges?.length) {
    const field = "spec.LoadBalancerSourceRanges";
    if (spec.type !== "LoadBalancer") errors.forbidden(field, LOAD_BALANCER_ONLY);
    const existing = old?.spec.loadBalancerSourceRanges?.map((range) => range.trim());
    const checkCidr = legacyCidrCheck(context, existing);
    spec.loadBalancerSourceRanges.forEach((range, index) => {
      errors.string(`${field}[${index}]`, range.trim(), checkCidr);
    });
  } else if (annotation !== undefined) {
    const field = `metadata.annotations[${SOURCE_RANGES}]`;
    if (spec.type !== "LoadBalancer") errors.forbidden(field, LOAD_BALANCER_ONLY);
    if (annotation.trim() === "" || annotation === old?.metadata.annotations?.[SOURCE_RANGES]) return;
    for (const range of annotation.split(",")) errors.string(field, range.trim(), legacyCidrCheck(context));
  }
}

function validateLoadBalancer(spec: ServiceSpec, errors: FieldErrors): void {
  if (spec.type === "LoadBalancer") {
    errors.pointerString(spec, "loadBalancerClass", "spec", checkQualifiedName);
    return;
  }
  for (const key of ["allocateLoadBalancerNodePorts", "loadBalancerClass"] as const) {
    if (spec[key] !== undefined) errors.forbidden(`spec.${key}`, LOAD_BALANCER_ONLY);
  }
}

function validateTraffic(spec: ServiceSpec, { gates }: Gated, errors: FieldErrors): void {
  const { externalTrafficPolicy: policy, healthCheckNodePort: port } = spec;
  if (isExternallyAccessible(spec)) errors.oneOf(spec, "externalTrafficPolicy", "spec", TRAFFIC);
  else if (policy) {
    errors.invalid(
      "spec.externalTrafficPolicy",
      policy,
      "may only be set for externally-accessible services",
    );
  }
  if (port && needsHealthPort(spec)) errors.portNumber("spec.healthCheckNodePort", port);
  else if (port) {
    const text = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.invalid("spec.healthCheckNodePort", port, text);
  }
  errors.oneOf(spec, "internalTrafficPolicy", "spec", TRAFFIC, POINTER);
  const distributions = gates.isEnabled("PreferSameTrafficDistribution") ? DISTRIBUTIONS : ["PreferClose"];
  errors.oneOf(spec, "trafficDistribution", "spec", distributions, POINTER);
}

/** What Services and Ingresses have in common: the addresses of their load balancer. */
export interface LoadBalanced {
  readonly status: { readonly loadBalancer: { readonly ingress?: LoadBalancerIngress[] } };
}

const INGRESS = "status.loadBalancer.ingress";

/** Validates status.loadBalancer of a Service or an Ingress; `validateMore` adds rules for each entry. */
export function validateLoadBalancerStatus(
  next: LoadBalanced,
  current: LoadBalanced,
  context: Gated,
  validateMore?: (entry: LoadBalancerIngress, field: string, errors: FieldErrors) => void,
): FieldError[] {
  const errors = new FieldErrors();
  const existing = current.status?.loadBalancer?.ingress?.map(({ ip = "" }) => ip);
  const checkIp = legacyIpCheck(context, existing);
  next.status?.loadBalancer?.ingress?.forEach((entry, index) => {
    const at = `${INGRESS}[${index}]`;
    errors.optionalString(entry, "ip", at, checkIp);
    validateMore?.(entry, at, errors);
    errors.optionalString(entry, "hostname", at, checkDns1123Subdomain);
    if (entry.hostname && parseIp(entry.hostname)) {
      errors.invalid(`${at}.hostname`, entry.hostname, "must be a DNS name, not an IP address");
    }
  });
  return errors.list;
}

function validateIpMode({ ip, ipMode }: LoadBalancerIngress, field: string, errors: FieldErrors): void {
  const at = `${field}.ipMode`;
  if (ipMode === undefined) {
    if (ip) errors.required(at, "must be specified when `ip` is set");
  } else if (!ip) errors.forbidden(at, "may not be specified when `ip` is not set");
  else if (ipMode !== "VIP" && ipMode !== "Proxy") errors.notSupported(at, ipMode, ["Proxy", "VIP"]);
}

/** Only a Service of type LoadBalancer may have load balancer addresses. */
export function validateServiceStatus(next: Service, current: Service, context: Gated): FieldError[] {
  if (next.spec.type === "LoadBalancer")
    return validateLoadBalancerStatus(next, current, context, validateIpMode);
  const errors = new FieldErrors();
  if (next.status?.loadBalancer?.ingress?.length) {
    errors.forbidden(INGRESS, "may only be used when `spec.type` is 'LoadBalancer'");
  }
  return errors.list;
}
