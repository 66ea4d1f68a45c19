/** Validation of Ingresses, IngressClasses, NetworkPolicies, IPAddresses and ServiceCIDRs. */
import {
  checkCanonicalCidr,
  checkCanonicalIp,
  checkCidr,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkPathSegment,
  checkPortName,
  checkWildcardSubdomain,
  type FieldError,
  fieldOf,
  hasField,
  isIpv6,
  isStrictSubnet,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  parseCidr,
  parseIp,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { Findings, IMMUTABLE, POINTER } from "@quorate/schema";
import { validateSelectorIn, withoutExistingValues } from "../generic/validation.ts";

/** The name of an IPAddress is the address, so that each exists once. */
export function addressName(name: string): string[] {
  return checkCanonicalIp(name);
}

/** Whom the address belongs to must be said. */
export function validateIpAddress({ spec }: KubernetesObject): FieldError[] {
  const findings = new Findings();
  if (!hasField(spec, "parentRef")) {
    findings.required("spec.parentRef");
    return findings.list;
  }
  const parent = objectIn(spec, "parentRef");
  findings.optionalText(parent, "group", "spec.parentRef", checkDns1123Subdomain);
  for (const key of ["resource", "name"]) {
    if (stringIn(parent, key) === "") findings.required(`spec.parentRef.${key}`);
    else findings.text(`spec.parentRef.${key}`, stringIn(parent, key), checkPathSegment);
  }
  findings.optionalText(parent, "namespace", "spec.parentRef", checkPathSegment);
  return findings.list;
}

/** An address never changes hands. */
export function validateIpAddressUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  findings.immutable(fieldOf(next.spec, "parentRef"), fieldOf(current.spec, "parentRef"), "spec.parentRef");
  const missing = validateIpAddress(next).filter(({ type }) => type === "Required");
  return [...missing, ...findings.list];
}

const CIDRS = "spec.cidrs";

/** One canonical network of each family. */
export function validateServiceCidr({ spec }: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const cidrs = stringsIn(spec, "cidrs");
  if (cidrs.length === 0) findings.required(CIDRS, "at least one CIDR required");
  else if (cidrs.length > 2) findings.invalid(CIDRS, spec, "may only hold up to 2 values");
  else {
    cidrs.forEach((cidr, index) => {
      findings.text(`${CIDRS}[${index}]`, cidr, checkCanonicalCidr);
    });
    if (isTwiceTheSame(cidrs)) {
      const text = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
      findings.invalid(CIDRS, cidrs, text);
    }
  }
  return findings.list;
}

function isTwiceTheSame(cidrs: readonly string[]): boolean {
  if (cidrs.length !== 2 || cidrs.some((cidr) => checkCanonicalCidr(cidr).length > 0)) return false;
  const [first, second] = cidrs.map((cidr) => isIpv6(cidr.slice(0, cidr.indexOf("/"))));
  return first === second;
}

/** What is there stays; a second family may come. */
export function validateServiceCidrUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const cidrs = stringsIn(next.spec, "cidrs");
  const before = stringsIn(current.spec, "cidrs");
  const comes = before.length === 1 && cidrs.length === 2;
  if (before.length !== cidrs.length && !comes) findings.invalid(CIDRS, cidrs, IMMUTABLE);
  else {
    before.forEach((cidr, index) => {
      if (cidrs[index] !== cidr) findings.invalid(`${CIDRS}[${index}]`, cidrs[index], IMMUTABLE);
    });
  }
  return comes ? [...findings.list, ...validateServiceCidr(next)] : findings.list;
}

const CLASS_ANNOTATION = "kubernetes.io/ingress.class";

export function validateIngress(object: KubernetesObject): FieldError[] {
  const findings = validateIngressSpec(object);
  const annotation = object.metadata.annotations?.[CLASS_ANNOTATION];
  const name = stringIn(object.spec, "ingressClassName");
  if (annotation !== undefined && hasField(object.spec, "ingressClassName") && annotation !== name) {
    const text = "must match `ingressClassName` when both are specified";
    findings.invalid(`metadata.annotations[${CLASS_ANNOTATION}]`, annotation, text);
  }
  return findings.list;
}

export function validateIngressUpdate(next: KubernetesObject): FieldError[] {
  return validateIngressSpec(next).list;
}

function validateIngressSpec(object: KubernetesObject): Findings {
  const findings = new Findings();
  const spec = object.spec ?? {};
  const rules = objectsIn(spec, "rules");
  if (rules.length === 0 && !hasField(spec, "defaultBackend")) {
    const value = fieldOf(spec, "rules") ?? null;
    findings.invalid("spec", value, "either `defaultBackend` or `rules` must be specified");
  }
  if (hasField(spec, "defaultBackend")) {
    validateBackend(objectIn(spec, "defaultBackend"), "spec.defaultBackend", findings);
  }
  rules.forEach((rule, index) => {
    validateIngressRule(rule, `spec.rules[${index}]`, findings);
  });
  objectsIn(spec, "tls").forEach((tls, index) => {
    const at = `spec.tls[${index}]`;
    stringsIn(tls, "hosts").forEach((host, hostIndex) => {
      validateHost(host, `${at}.hosts[${hostIndex}]`, findings);
    });
    findings.optionalText(tls, "secretName", at, checkDns1123Subdomain);
  });
  findings.pointedText(spec, "ingressClassName", "spec", checkDns1123Subdomain);
  return findings;
}

function validateHost(host: string, field: string, findings: Findings): void {
  findings.text(field, host, host.includes("*") ? checkWildcardSubdomain : checkDns1123Subdomain);
}

function validateIngressRule(rule: JsonObject, field: string, findings: Findings): void {
  const host = stringIn(rule, "host");
  if (host !== "") {
    if (parseIp(host)) findings.invalid(`${field}.host`, host, "must be a DNS name, not an IP address");
    validateHost(host, `${field}.host`, findings);
  }
  if (!hasField(rule, "http")) return;
  const paths = objectsIn(objectIn(rule, "http"), "paths");
  if (paths.length === 0) findings.required(`${field}.http.paths`);
  paths.forEach((path, index) => {
    validatePath(path, `${field}.http.paths[${index}]`, findings);
  });
}

const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const BAD_SEQUENCES = ["//", "/./", "/../", "%2f", "%2F"];
const BAD_SUFFIXES = ["/..", "/."];

function validatePath(item: JsonObject, field: string, findings: Findings): void {
  const type = stringIn(item, "pathType");
  const path = stringIn(item, "path");
  const absolute = "must be an absolute path";
  if (!hasField(item, "pathType")) {
    findings.required(`${field}.pathType`, "pathType must be specified");
    return;
  }
  if (type === "Exact" || type === "Prefix") {
    if (!path.startsWith("/")) findings.invalid(`${field}.path`, path, absolute);
    for (const bad of BAD_SEQUENCES) {
      if (path.includes(bad)) findings.invalid(`${field}.path`, path, `must not contain '${bad}'`);
    }
    for (const bad of BAD_SUFFIXES) {
      if (path.endsWith(bad)) findings.invalid(`${field}.path`, path, `cannot end with '${bad}'`);
    }
  } else if (type === "ImplementationSpecific") {
    if (path !== "" && !path.startsWith("/")) findings.invalid(`${field}.path`, path, absolute);
  } else findings.notSupported(`${field}.pathType`, type, PATH_TYPES);
  validateBackend(objectIn(item, "backend"), `${field}.backend`, findings);
}

function validateBackend(backend: JsonObject, field: string, findings: Findings): void {
  const byService = hasField(backend, "service");
  const byResource = hasField(backend, "resource");
  if (byService && byResource) {
    findings.invalid(field, "", "cannot set both resource and service backends");
  } else if (byResource) {
    const resource = objectIn(backend, "resource");
    findings.pointedText(resource, "apiGroup", `${field}.resource`, checkDns1123Subdomain);
    findings.requiredText(resource, "kind", `${field}.resource`, checkPathSegment);
    findings.requiredText(resource, "name", `${field}.resource`, checkPathSegment);
  } else if (byService) {
    const service = objectIn(backend, "service");
    const port = objectIn(service, "port");
    const name = stringIn(service, "name");
    if (name === "") findings.required(`${field}.service.name`);
    else findings.label(`${field}.service.name`, name);
    const portName = stringIn(port, "name");
    const number = numberIn(port, "number");
    if (portName !== "" && number !== 0) {
      findings.invalid(field, "", "cannot set both port name & port number");
    } else if (portName !== "") findings.text(`${field}.service.port.name`, portName, checkPortName);
    else if (number !== 0) findings.portNumber(`${field}.service.port.number`, number);
    else findings.required(field, "port name or number is required");
  } else findings.invalid(field, "", "resource or service backend is required");
}

const CONTROLLER_MAX = 250;

export function validateIngressClass(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const controller = stringIn(object.spec, "controller");
  if (controller.length > CONTROLLER_MAX) findings.tooLong("spec.controller", CONTROLLER_MAX);
  if (controller === "") findings.required("spec.controller");
  else if (!/^[^/]+\/.+$/.test(controller)) {
    const text = 'must be a domain-prefixed path (such as "acme.io/foo")';
    findings.invalid("spec.controller", controller, text);
  } else findings.subdomain("spec.controller", controller.slice(0, controller.indexOf("/")));
  if (!hasField(object.spec, "parameters")) return findings.list;
  const parameters = objectIn(object.spec, "parameters");
  const path = "spec.parameters";
  findings.pointedText(parameters, "apiGroup", path, checkDns1123Subdomain);
  findings.requiredText(parameters, "kind", path, checkPathSegment);
  findings.requiredText(parameters, "name", path, checkPathSegment);
  const scope = stringIn(parameters, "scope");
  findings.oneOf(parameters, "scope", path, ["Cluster", "Namespace"], { pointer: true });
  const hasNamespace = hasField(parameters, "namespace");
  if (scope === "Namespace" && !hasNamespace) {
    findings.required(`${path}.namespace`, "`parameters.scope` is set to 'Namespace'");
  }
  if (scope === "Namespace") findings.pointedText(parameters, "namespace", path, checkDns1123Label);
  if (scope === "Cluster" && hasNamespace) {
    findings.forbidden(`${path}.namespace`, "`parameters.scope` is set to 'Cluster'");
  }
  return findings.list;
}

export function validateIngressClassUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  findings.immutable(
    stringIn(next.spec, "controller"),
    stringIn(current.spec, "controller"),
    "spec.controller",
  );
  return [...findings.list, ...validateIngressClass(next)];
}

export function validateNetworkPolicy(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const spec = object.spec ?? {};
  validateSelectorIn(spec, "podSelector", "spec", findings);
  for (const [direction, peers] of [
    ["ingress", "from"],
    ["egress", "to"],
  ] as const) {
    objectsIn(spec, direction).forEach((rule, index) => {
      const at = `spec.${direction}[${index}]`;
      objectsIn(rule, "ports").forEach((port, portIndex) => {
        validatePolicyPort(port, `${at}.ports[${portIndex}]`, findings);
      });
      objectsIn(rule, peers).forEach((peer, peerIndex) => {
        validatePeer(peer, `${at}.${peers}[${peerIndex}]`, findings);
      });
    });
  }
  const types = stringsIn(spec, "policyTypes");
  if (types.length > 2) {
    findings.invalid("spec.policyTypes", types, "may not specify more than two policyTypes");
    return findings.list;
  }
  types.forEach((type, index) => {
    if (type === "Ingress" || type === "Egress") return;
    findings.notSupported(`spec.policyTypes[${index}]`, type, ["Ingress", "Egress"]);
  });
  return findings.list;
}

function validatePolicyPort(port: JsonObject, field: string, findings: Findings): void {
  findings.oneOf(port, "protocol", field, ["TCP", "UDP", "SCTP"], POINTER);
  const number = fieldOf(port, "port");
  const end = fieldOf(port, "endPort");
  if (number === undefined) {
    if (end !== undefined) {
      findings.invalid(`${field}.endPort`, end, "may not be specified when `port` is not specified");
    }
    return;
  }
  findings.portNumberOrName(`${field}.port`, number);
  if (end === undefined) return;
  if (typeof number === "string") {
    findings.invalid(`${field}.endPort`, end, "may not be specified when `port` is non-numeric");
    return;
  }
  if (Number(end) < Number(number)) {
    findings.invalid(`${field}.endPort`, end, "must be greater than or equal to `port`");
  }
  findings.portNumber(`${field}.endPort`, Number(end));
}

/** As on create, but that networks which the policy had may stay. */
export function validateNetworkPolicyUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const blocks = ["ingress", "egress"].flatMap((direction) =>
    objectsIn(current.spec, direction).flatMap((rule) =>
      objectsIn(rule, direction === "ingress" ? "from" : "to").map((peer) => objectIn(peer, "ipBlock")),
    ),
  );
  const kept = new Set(blocks.flatMap((block) => [stringIn(block, "cidr"), ...stringsIn(block, "except")]));
  return withoutExistingValues(validateNetworkPolicy(next), kept);
}

function validatePeer(peer: JsonObject, field: string, findings: Findings): void {
  const count = findings.countSet(peer, ["podSelector", "namespaceSelector", "ipBlock"]);
  validateSelectorIn(peer, "podSelector", field, findings);
  validateSelectorIn(peer, "namespaceSelector", field, findings);
  if (hasField(peer, "ipBlock")) validateIpBlock(objectIn(peer, "ipBlock"), `${field}.ipBlock`, findings);
  if (count === 0) findings.required(field, "must specify a peer");
  else if (count > 1 && hasField(peer, "ipBlock")) {
    findings.forbidden(field, "may not specify both ipBlock and another peer");
  }
}

function validateIpBlock(block: JsonObject, field: string, findings: Findings): void {
  const cidr = stringIn(block, "cidr");
  if (cidr === "") {
    findings.required(`${field}.cidr`);
    return;
  }
  findings.text(`${field}.cidr`, cidr, checkCidr);
  const outer = parseCidr(cidr);
  stringsIn(block, "except").forEach((except, index) => {
    const at = `${field}.except[${index}]`;
    findings.text(at, except, checkCidr);
    const inner = parseCidr(except);
    if (outer && inner && !isStrictSubnet(inner, outer)) {
      findings.invalid(at, except, "must be a strict subset of `cidr`");
    }
  });
}
