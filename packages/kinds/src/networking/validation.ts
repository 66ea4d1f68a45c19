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
import { FieldErrors, IMMUTABLE, POINTER } from "@quorate/schema";
import { validateSelectorIn, withoutExistingValues } from "../generic/validation.ts";

/** The name of an IPAddress is the address, so that each exists once. */
export function addressName(name: string): string[] {
  return checkCanonicalIp(name);
}

/** An IPAddress must have a parentRef. */
export function validateIpAddress({ spec }: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  if (!hasField(spec, "parentRef")) {
    errors.required("spec.parentRef");
    return errors.list;
  }
  const parent = objectIn(spec, "parentRef");
  errors.optionalString(parent, "group", "spec.parentRef", checkDns1123Subdomain);
  for (const key of ["resource", "name"]) {
    if (stringIn(parent, key) === "") errors.required(`spec.parentRef.${key}`);
    else errors.string(`spec.parentRef.${key}`, stringIn(parent, key), checkPathSegment);
  }
  errors.optionalString(parent, "namespace", "spec.parentRef", checkPathSegment);
  return errors.list;
}

/** The parentRef is immutable. */
export function validateIpAddressUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(fieldOf(next.spec, "parentRef"), fieldOf(current.spec, "parentRef"), "spec.parentRef");
  const missing = validateIpAddress(next).filter(({ type }) => type === "Required");
  return [...missing, ...errors.list];
}

const CIDRS = "spec.cidrs";

/** One canonical CIDR of each IP family. */
export function validateServiceCidr({ spec }: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const cidrs = stringsIn(spec, "cidrs");
  if (cidrs.length === 0) errors.required(CIDRS, "at least one CIDR required");
  else if (cidrs.length > 2) errors.invalid(CIDRS, spec, "may only hold up to 2 values");
  else {
    cidrs.forEach((cidr, index) => {
      errors.string(`${CIDRS}[${index}]`, cidr, checkCanonicalCidr);
    });
    if (isTwiceTheSame(cidrs)) {
      const text = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
      errors.invalid(CIDRS, cidrs, text);
    }
  }
  return errors.list;
}

function isTwiceTheSame(cidrs: readonly string[]): boolean {
  if (cidrs.length !== 2 || cidrs.some((cidr) => checkCanonicalCidr(cidr).length > 0)) return false;
  const [first, second] = cidrs.map((cidr) => isIpv6(cidr.slice(0, cidr.indexOf("/"))));
  return first === second;
}

/** Existing CIDRs are immutable; a second IP family may be added. */
export function validateServiceCidrUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const cidrs = stringsIn(next.spec, "cidrs");
  const before = stringsIn(current.spec, "cidrs");
  const comes = before.length === 1 && cidrs.length === 2;
  if (before.length !== cidrs.length && !comes) errors.invalid(CIDRS, cidrs, IMMUTABLE);
  else {
    before.forEach((cidr, index) => {
      if (cidrs[index] !== cidr) errors.invalid(`${CIDRS}[${index}]`, cidrs[index], IMMUTABLE);
    });
  }
  return comes ? [...errors.list, ...validateServiceCidr(next)] : errors.list;
}

const CLASS_ANNOTATION = "kubernetes.io/ingress.class";

export function validateIngress(object: KubernetesObject): FieldError[] {
  const errors = validateIngressSpec(object);
  const annotation = object.metadata.annotations?.[CLASS_ANNOTATION];
  const name = stringIn(object.spec, "ingressClassName");
  if (annotation !== undefined && hasField(object.spec, "ingressClassName") && annotation !== name) {
    const text = "must match `ingressClassName` when both are specified";
    errors.invalid(`metadata.annotations[${CLASS_ANNOTATION}]`, annotation, text);
  }
  return errors.list;
}

export function validateIngressUpdate(next: KubernetesObject): FieldError[] {
  return validateIngressSpec(next).list;
}

function validateIngressSpec(object: KubernetesObject): FieldErrors {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  const rules = objectsIn(spec, "rules");
  if (rules.length === 0 && !hasField(spec, "defaultBackend")) {
    const value = fieldOf(spec, "rules") ?? null;
    errors.invalid("spec", value, "either `defaultBackend` or `rules` must be specified");
  }
  if (hasField(spec, "defaultBackend")) {
    validateBackend(objectIn(spec, "defaultBackend"), "spec.defaultBackend", errors);
  }
  rules.forEach((rule, index) => {
    validateIngressRule(rule, `spec.rules[${index}]`, errors);
  });
  objectsIn(spec, "tls").forEach((tls, index) => {
    const at = `spec.tls[${index}]`;
    stringsIn(tls, "hosts").forEach((host, hostIndex) => {
      validateHost(host, `${at}.hosts[${hostIndex}]`, errors);
    });
    errors.optionalString(tls, "secretName", at, checkDns1123Subdomain);
  });
  errors.pointerString(spec, "ingressClassName", "spec", checkDns1123Subdomain);
  return errors;
}

function validateHost(host: string, field: string, errors: FieldErrors): void {
  errors.string(field, host, host.includes("*") ? checkWildcardSubdomain : checkDns1123Subdomain);
}

function validateIngressRule(rule: JsonObject, field: string, errors: FieldErrors): void {
  const host = stringIn(rule, "host");
  if (host !== "") {
    if (parseIp(host)) errors.invalid(`${field}.host`, host, "must be a DNS name, not an IP address");
    validateHost(host, `${field}.host`, errors);
  }
  if (!hasField(rule, "http")) return;
  const paths = objectsIn(objectIn(rule, "http"), "paths");
  if (paths.length === 0) errors.required(`${field}.http.paths`);
  paths.forEach((path, index) => {
    validatePath(path, `${field}.http.paths[${index}]`, errors);
  });
}

const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const BAD_SEQUENCES = ["//", "/./", "/../", "%2f", "%2F"];
const BAD_SUFFIXES = ["/..", "/."];

function validatePath(item: JsonObject, field: string, errors: FieldErrors): void {
  const type = stringIn(item, "pathType");
  const path = stringIn(item, "path");
  const absolute = "must be an absolute path";
  if (!hasField(item, "pathType")) {
    errors.required(`${field}.pathType`, "pathType must be specified");
    return;
  }
  if (type === "Exact" || type === "Prefix") {
    if (!path.startsWith("/")) errors.invalid(`${field}.path`, path, absolute);
    for (const bad of BAD_SEQUENCES) {
      if (path.includes(bad)) errors.invalid(`${field}.path`, path, `must not contain '${bad}'`);
    }
    for (const bad of BAD_SUFFIXES) {
      if (path.endsWith(bad)) errors.invalid(`${field}.path`, path, `cannot end with '${bad}'`);
    }
  } else if (type === "ImplementationSpecific") {
    if (path !== "" && !path.startsWith("/")) errors.invalid(`${field}.path`, path, absolute);
  } else errors.notSupported(`${field}.pathType`, type, PATH_TYPES);
  validateBackend(objectIn(item, "backend"), `${field}.backend`, errors);
}

function validateBackend(backend: JsonObject, field: string, errors: FieldErrors): void {
  const byService = hasField(backend, "service");
  const byResource = hasField(backend, "resource");
  if (byService && byResource) {
    errors.invalid(field, "", "cannot set both resource and service backends");
  } else if (byResource) {
    const resource = objectIn(backend, "resource");
    errors.pointerString(resource, "apiGroup", `${field}.resource`, checkDns1123Subdomain);
    errors.requiredString(resource, "kind", `${field}.resource`, checkPathSegment);
    errors.requiredString(resource, "name", `${field}.resource`, checkPathSegment);
  } else if (byService) {
    const service = objectIn(backend, "service");
    const port = objectIn(service, "port");
    const name = stringIn(service, "name");
    if (name === "") errors.required(`${field}.service.name`);
    else errors.label(`${field}.service.name`, name);
    const portName = stringIn(port, "name");
    const number = numberIn(port, "number");
    if (portName !== "" && number !== 0) {
      errors.invalid(field, "", "cannot set both port name & port number");
    } else if (portName !== "") errors.string(`${field}.service.port.name`, portName, checkPortName);
    else if (number !== 0) errors.portNumber(`${field}.service.port.number`, number);
    else errors.required(field, "port name or number is required");
  } else errors.invalid(field, "", "resource or service backend is required");
}

const CONTROLLER_MAX = 250;

export function validateIngressClass(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const controller = stringIn(object.spec, "controller");
  if (controller.length > CONTROLLER_MAX) errors.tooLong("spec.controller", CONTROLLER_MAX);
  if (controller === "") errors.required("spec.controller");
  else if (!/^[^/]+\/.+$/.test(controller)) {
    const text = 'must be a domain-prefixed path (such as "acme.io/foo")';
    errors.invalid("spec.controller", controller, text);
  } else errors.subdomain("spec.controller", controller.slice(0, controller.indexOf("/")));
  if (!hasField(object.spec, "parameters")) return errors.list;
  const parameters = objectIn(object.spec, "parameters");
  const path = "spec.parameters";
  errors.pointerString(parameters, "apiGroup", path, checkDns1123Subdomain);
  errors.requiredString(parameters, "kind", path, checkPathSegment);
  errors.requiredString(parameters, "name", path, checkPathSegment);
  const scope = stringIn(parameters, "scope");
  errors.oneOf(parameters, "scope", path, ["Cluster", "Namespace"], { pointer: true });
  const hasNamespace = hasField(parameters, "namespace");
  if (scope === "Namespace" && !hasNamespace) {
    errors.required(`${path}.namespace`, "`parameters.scope` is set to 'Namespace'");
  }
  if (scope === "Namespace") errors.pointerString(parameters, "namespace", path, checkDns1123Label);
  if (scope === "Cluster" && hasNamespace) {
    errors.forbidden(`${path}.namespace`, "`parameters.scope` is set to 'Cluster'");
  }
  return errors.list;
}

export function validateIngressClassUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(
    stringIn(next.spec, "controller"),
    stringIn(current.spec, "controller"),
    "spec.controller",
  );
  return [...errors.list, ...validateIngressClass(next)];
}

export function validateNetworkPolicy(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  validateSelectorIn(spec, "podSelector", "spec", errors);
  for (const [direction, peers] of [
    ["ingress", "from"],
    ["egress", "to"],
  ] as const) {
    objectsIn(spec, direction).forEach((rule, index) => {
      const at = `spec.${direction}[${index}]`;
      objectsIn(rule, "ports").forEach((port, portIndex) => {
        validatePolicyPort(port, `${at}.ports[${portIndex}]`, errors);
      });
      objectsIn(rule, peers).forEach((peer, peerIndex) => {
        validatePeer(peer, `${at}.${peers}[${peerIndex}]`, errors);
      });
    });
  }
  const types = stringsIn(spec, "policyTypes");
  if (types.length > 2) {
    errors.invalid("spec.policyTypes", types, "may not specify more than two policyTypes");
    return errors.list;
  }
  types.forEach((type, index) => {
    if (type === "Ingress" || type === "Egress") return;
    errors.notSupported(`spec.policyTypes[${index}]`, type, ["Ingress", "Egress"]);
  });
  return errors.list;
}

function validatePolicyPort(port: JsonObject, field: string, errors: FieldErrors): void {
  errors.oneOf(port, "protocol", field, ["TCP", "UDP", "SCTP"], POINTER);
  const number = fieldOf(port, "port");
  const end = fieldOf(port, "endPort");
  if (number === undefined) {
    if (end !== undefined) {
      errors.invalid(`${field}.endPort`, end, "may not be specified when `port` is not specified");
    }
    return;
  }
  errors.portNumberOrName(`${field}.port`, number);
  if (end === undefined) return;
  if (typeof number === "string") {
    errors.invalid(`${field}.endPort`, end, "may not be specified when `port` is non-numeric");
    return;
  }
  if (Number(end) < Number(number)) {
    errors.invalid(`${field}.endPort`, end, "must be greater than or equal to `port`");
  }
  errors.portNumber(`${field}.endPort`, Number(end));
}

/** As on create, except that CIDRs which the policy already had are accepted. */
export function validateNetworkPolicyUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const blocks = ["ingress", "egress"].flatMap((direction) =>
    objectsIn(current.spec, direction).flatMap((rule) =>
      objectsIn(rule, direction === "ingress" ? "from" : "to").map((peer) => objectIn(peer, "ipBlock")),
    ),
  );
  const kept = new Set(blocks.flatMap((block) => [stringIn(block, "cidr"), ...stringsIn(block, "except")]));
  return withoutExistingValues(validateNetworkPolicy(next), kept);
}

function validatePeer(peer: JsonObject, field: string, errors: FieldErrors): void {
  const count = errors.countSet(peer, ["podSelector", "namespaceSelector", "ipBlock"]);
  validateSelectorIn(peer, "podSelector", field, errors);
  validateSelectorIn(peer, "namespaceSelector", field, errors);
  if (hasField(peer, "ipBlock")) validateIpBlock(objectIn(peer, "ipBlock"), `${field}.ipBlock`, errors);
  if (count === 0) errors.required(field, "must specify a peer");
  else if (count > 1 && hasField(peer, "ipBlock")) {
    errors.forbidden(field, "may not specify both ipBlock and another peer");
  }
}

function validateIpBlock(block: JsonObject, field: string, errors: FieldErrors): void {
  const cidr = stringIn(block, "cidr");
  if (cidr === "") {
    errors.required(`${field}.cidr`);
    return;
  }
  errors.string(`${field}.cidr`, cidr, checkCidr);
  const outer = parseCidr(cidr);
  stringsIn(block, "except").forEach((except, index) => {
    const at = `${field}.except[${index}]`;
    errors.string(at, except, checkCidr);
    const inner = parseCidr(except);
    if (outer && inner && !isStrictSubnet(inner, outer)) {
      errors.invalid(at, except, "must be a strict subset of `cidr`");
    }
  });
}
