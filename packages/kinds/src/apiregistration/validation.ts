/** Validation of APIServices. */
import {
  checkDns1035Label,
  checkPathSegment,
  checkPortNumber,
  type FieldError,
  goQuote,
} from "@quorate/object";
import { FieldErrors, type NameCheck } from "@quorate/schema";
import type { APIService, APIServiceSpec } from "@quorate/schema/api/apiregistration/v1";

/** The name is `<version>.<group>`. */
export function apiServiceName({ spec: { version = "", group = "" } }: APIService): NameCheck {
  const expected = `${version}.${group}`;
  return (name) => {
    const found = checkPathSegment(name);
    if (found.length > 0 || name === expected) return found;
    return [`must be \`spec.version+"."+spec.group\`: ${goQuote(expected)}`];
  };
}

/** Validates the group version, its priorities and the backend. */
export function validateApiService({ spec }: APIService): FieldError[] {
  const errors = new FieldErrors();
  const { group = "", version = "" } = spec;
  if (group !== "") errors.subdomain("spec.group", group);
  else if (version !== "v1") {
    errors.required("spec.group", "only v1 may have an empty group and it better be legacy kube");
  }
  errors.string("spec.version", version, checkDns1035Label);
  for (const [key, max] of [
    ["groupPriorityMinimum", 20_000],
    ["versionPriority", 1000],
  ] as const) {
    if (spec[key] <= 0 || spec[key] > max)
      errors.invalid(`spec.${key}`, spec[key], `must be positive and less than ${max}`);
  }
  validateBackend(spec, errors);
  return errors.list;
}

function validateBackend(
  { service, caBundle, insecureSkipTLSVerify }: APIServiceSpec,
  errors: FieldErrors,
): void {
  const insecure = "spec.insecureSkipTLSVerify";
  if (!service) {
    if (caBundle) {
      const size = `${Buffer.byteLength(caBundle, "base64")} bytes`;
      errors.invalid("spec.caBundle", size, "local APIServices may not have a caBundle");
    }
    if (insecureSkipTLSVerify)
      errors.invalid(insecure, true, "local APIServices may not have insecureSkipTLSVerify");
    return;
  }
  errors.requiredString(service, "namespace", "spec.service");
  errors.requiredString(service, "name", "spec.service");
  const { port = 443 } = service;
  const bad = checkPortNumber(port);
  if (bad.length > 0) errors.invalid("spec.service.port", port, `port is not valid: ${bad.join(", ")}`);
  if (insecureSkipTLSVerify && caBundle)
    errors.invalid(insecure, true, "may not be true if caBundle is present");
}

/** The status of each condition is True, False or Unknown. */
export function validateApiServiceStatus({ status: { conditions } }: APIService): FieldError[] {
  const errors = new FieldErrors();
  const known = ["True", "False", "Unknown"];
  conditions?.forEach(({ status }, index) => {
    if (!known.includes(status)) errors.notSupported(`status.conditions[${index}].status`, status, known);
  });
  return errors.list;
}
