/** Validation of Ingresses and IngressClasses. */
import {
  checkDns1035Label,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkPathSegment,
  checkPortName,
  checkWildcardSubdomain,
  type FieldError,
  parseIp,
} from "@quorate/object";
import { collectErrors, FieldErrors, type StrategyContext } from "@quorate/schema";
import type {
  HTTPIngressPath,
  Ingress,
  IngressBackend,
  IngressClass,
  IngressClassParametersReference,
  IngressRule,
  IngressServiceBackend,
  IngressSpec,
} from "@quorate/schema/api/networking/v1";

/** The predecessor of spec.ingressClassName. */
export const CLASS_ANNOTATION = "kubernetes.io/ingress.class";
const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const BAD_SEQUENCES = ["//", "/./", "/../", "%2f", "%2F"];
const BAD_SUFFIXES = ["/..", "/."];
const CONTROLLER_BYTES_MAX = 250;
const URL_PATH = String.raw`[A-Za-z0-9/\-._~%!$&'()*+,;=:]+`;
const URL_PATH_PATTERN = new RegExp(`^${URL_PATH}$`);

/** A new Ingress; only then must its class annotation agree with the field. */
export function validateIngress({ metadata, spec }: Ingress, context: StrategyContext): FieldError[] {
  const errors = specErrors(spec, {}, context);
  const annotation = metadata.annotations?.[CLASS_ANNOTATION];
  if (annotation !== undefined && (spec.ingressClassName ?? annotation) !== annotation) {
    const text = "must match `ingressClassName` when both are specified";
    errors.invalid(`annotations.${CLASS_ANNOTATION}`, annotation, text);
  }
  return errors.list;
}

/** An Ingress that was stored with an invalid secret name or wildcard rule may have more of them. */
export function validateIngressUpdate(
  { spec }: Ingress,
  { spec: old }: Ingress,
  context: StrategyContext,
): FieldError[] {
  return specErrors(spec, old, context).list;
}

function specErrors(spec: IngressSpec, old: IngressSpec, { gates }: StrategyContext): FieldErrors {
  const errors = new FieldErrors();
  const oldBackends = [
    old.defaultBackend,
    ...(old.rules ?? []).flatMap(({ http }) => (http?.paths ?? []).map((one) => one.backend)),
  ];
  const isRelaxed =
    gates.isEnabled("RelaxedServiceNameValidation") ||
    oldBackends.some((one) => /^\d/.test(one?.service?.name ?? ""));
  const checkName = isRelaxed ? checkDns1123Label : checkDns1035Label;
  if (spec.defaultBackend) validateBackend(spec.defaultBackend, "spec.defaultBackend", errors, checkName);
  else if (!spec.rules?.length)
    errors.invalid("spec", null, "either `defaultBackend` or `rules` must be specified");
  const skipsWildcards = old.rules?.some(isInvalidWildcardRule);
  spec.rules?.forEach((rule, index) => {
    const at = `spec.rules[${index}]`;
    const { host = "" } = rule;
    if (parseIp(host)) errors.invalid(`${at}.host`, host, "must be a DNS name, not an IP address");
    errors.optionalString(rule, "host", at, checkHost);
    if (!skipsWildcards || !host.includes("*")) validatePaths(rule, at, errors, checkName);
  });
  const skipsSecrets = old.tls?.some(
    ({ secretName }) => secretName && checkDns1123Subdomain(secretName).length > 0,
  );
  spec.tls?.forEach((tls, index) => {
    const at = `spec.tls[${index}]`;
    tls.hosts?.forEach((host, position) => {
      errors.string(`${at}.hosts[${position}]`, host, checkHost);
    });
    if (!skipsSecrets) errors.optionalString(tls, "secretName", at, checkDns1123Subdomain);
  });
  errors.pointerString(spec, "ingressClassName", "spec", checkDns1123Subdomain);
  return errors;
}

type CheckName = (name: string) => string[];

function checkHost(host: string): string[] {
  return host.includes("*") ? checkWildcardSubdomain(host) : checkDns1123Subdomain(host);
}

/** Compat: here a backend's name that starts with a digit is always invalid. */
function isInvalidWildcardRule(rule: IngressRule): boolean {
  if (!rule.host?.includes("*")) return false;
  const found = collectErrors(() => {
    const errors = new FieldErrors();
    validatePaths(rule, "", errors, checkDns1035Label);
    return errors.list;
  });
  return found.length > 0;
}

function validatePaths(
  { http }: IngressRule,
  field: string,
  errors: FieldErrors,
  checkName: CheckName,
): void {
  if (http && !http.paths?.length) errors.required(`${field}.http.paths`);
  http?.paths?.forEach((path, index) => {
    validatePath(path, `${field}.http.paths[${index}]`, errors, checkName);
  });
}

function validatePath(
  { path = "", pathType, backend }: HTTPIngressPath,
  field: string,
  errors: FieldErrors,
  checkName: CheckName,
): void {
  const reject = (text: string) => errors.invalid(`${field}.path`, path, text);
  if (typeof pathType !== "string") {
    errors.required(`${field}.pathType`, "pathType must be specified");
    return;
  }
  if (pathType === "Exact" || pathType === "Prefix") {
    if (!path.startsWith("/")) reject("must be an absolute path");
    for (const bad of BAD_SEQUENCES) if (path.includes(bad)) reject(`must not contain '${bad}'`);
    for (const bad of BAD_SUFFIXES) if (path.endsWith(bad)) reject(`cannot end with '${bad}'`);
  } else if (pathType === "ImplementationSpecific") {
    if (path !== "" && !path.startsWith("/")) reject("must be an absolute path");
  } else errors.notSupported(`${field}.pathType`, pathType, PATH_TYPES);
  validateBackend(backend, `${field}.backend`, errors, checkName);
}

function validateBackend(
  { service, resource }: IngressBackend,
  field: string,
  errors: FieldErrors,
  checkName: CheckName,
): void {
  if (service && resource) errors.invalid(field, "", "cannot set both resource and service backends");
  else if (resource) validateReference(resource, `${field}.resource`, errors);
  else if (service) validateServiceBackend(service, field, errors, checkName);
  else errors.invalid(field, "", "resource or service backend is required");
}

function validateServiceBackend(
  service: IngressServiceBackend,
  field: string,
  errors: FieldErrors,
  checkName: CheckName,
): void {
  const { name, number } = service.port ?? {};
  errors.requiredString(service, "name", `${field}.service`, checkName);
  if (name && number) errors.invalid(field, "", "cannot set both port name & port number");
  else if (name) errors.string(`${field}.service.port.name`, name, checkPortName);
  else if (number) errors.portNumber(`${field}.service.port.number`, number);
  else errors.required(field, "port name or number is required");
}

function validateReference(
  reference: { apiGroup?: string | null; kind: string; name: string },
  field: string,
  errors: FieldErrors,
): void {
  errors.pointerString(reference, "apiGroup", field, checkDns1123Subdomain);
  errors.requiredString(reference, "kind", field, checkPathSegment);
  errors.requiredString(reference, "name", field, checkPathSegment);
}

/** The controller is a domain with a URL path. */
export function validateIngressClass({ spec: { controller = "", parameters } }: IngressClass): FieldError[] {
  const errors = new FieldErrors();
  const field = "spec.controller";
  if (Buffer.byteLength(controller) > CONTROLLER_BYTES_MAX) errors.tooLong(field, CONTROLLER_BYTES_MAX);
  errors.domainPath(field, controller);
  const slash = controller.indexOf("/");
  const path = controller.slice(slash + 1);
  if (slash > 0 && path !== "" && !URL_PATH_PATTERN.test(path)) {
    errors.invalid(field, path, `Invalid path (regex used for validation is '${URL_PATH}')`);
  }
  if (parameters) validateParameters(parameters, errors);
  return errors.list;
}

function validateParameters(parameters: IngressClassParametersReference, errors: FieldErrors): void {
  const field = "spec.parameters";
  const { scope, namespace } = parameters;
  validateReference(parameters, field, errors);
  errors.oneOf(parameters, "scope", field, ["Cluster", "Namespace"], { pointer: true });
  const reason = `\`parameters.scope\` is set to '${scope}'`;
  if (scope === "Namespace") {
    if (namespace === undefined) errors.required(`${field}.namespace`, reason);
    else errors.label(`${field}.namespace`, namespace);
  } else if (scope === "Cluster" && namespace !== undefined) errors.forbidden(`${field}.namespace`, reason);
}

/** As on create; the controller is immutable. */
export function validateIngressClassUpdate(next: IngressClass, current: IngressClass): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(next.spec.controller ?? "", current.spec.controller ?? "", "spec.controller");
  return [...errors.list, ...validateIngressClass(next)];
}
