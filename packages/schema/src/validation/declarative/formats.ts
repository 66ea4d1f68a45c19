/** The string formats of `+k8s:format`, and the checks that `+k8s:customValidation` stands for. */
import { lookupTable } from "@quorate/base";
import {
  checkCIdentifier,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkPathSegment,
  checkQualifiedName,
} from "@quorate/object";
import type { FieldErrors, StringCheck } from "../field-errors.ts";

type Check<T> = (errors: FieldErrors, field: string, value: T) => void;

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const POOL_NAME_BYTES_MAX = 253;
const DOMAIN_BYTES_MAX = 63;
const IDENTIFIER_BYTES_MAX = 32;
/** Eviction responders below this priority are Kubernetes' own. */
const RESPONDER_PRIORITY_MIN = 1000;

/** Compat: declarative validation says "bytes" where the hand-written checks say "characters". */
function inBytes(messages: string[]): string[] {
  return messages.map((text) => text.replace(/^(must be no more than \d+) characters$/, "$1 bytes"));
}

const checkLongName: StringCheck = (value) => inBytes(checkDns1123Subdomain(value));

const checkCaselessName: StringCheck = (value) =>
  checkLongName(value.replace(/[A-Z]/g, "a")).map((text) =>
    text.replace("a lowercase", "an").replace("lower case ", "").replace("'example.com'", "'Example.com'"),
  );

const checkPrefixedKey: StringCheck = (value) => {
  const messages = checkQualifiedName(value);
  if (messages.length > 0 || value.includes("/")) return messages;
  return ["must include a prefix (e.g. 'example.com/key')"];
};

const checkExtendedResource: StringCheck = (value) => {
  const messages: string[] = [];
  if (!value.includes("/")) {
    messages.push("a name must be a domain-prefixed path, such as 'example.com/my-prop'");
  } else if (value.includes("kubernetes.io/")) messages.push('must not have "kubernetes.io/" domain');
  if (value.startsWith("requests.")) messages.push('must not have "requests." prefix');
  return messages.concat(checkQualifiedName(`requests.${value}`));
};

function byMessages(check: StringCheck): Check<string> {
  return (errors, field, value) => errors.string(field, value, check);
}

function validatePoolName(errors: FieldErrors, field: string, name: string): void {
  if (Buffer.byteLength(name) > POOL_NAME_BYTES_MAX) errors.tooLong(field, POOL_NAME_BYTES_MAX);
  name.split("/").forEach((segment, at) => {
    if (segment === "") errors.invalid(field, name, `segment ${at}: must not be empty`);
    else for (const text of checkLongName(segment)) errors.invalid(field, segment, `segment ${at}: ${text}`);
  });
}

function validateIdentifier(errors: FieldErrors, field: string, name: string): void {
  if (Buffer.byteLength(name) > IDENTIFIER_BYTES_MAX) errors.tooLong(field, IDENTIFIER_BYTES_MAX);
  errors.string(field, name, checkCIdentifier);
}

function validateFullyQualifiedName(errors: FieldErrors, field: string, value: string): void {
  const [domain = "", name, more] = value.split("/", 3);
  if (name === undefined) {
    validateIdentifier(errors, field, value);
    errors.invalid(field, value, "a fully qualified name must be a domain and a name separated by a slash");
    return;
  }
  // Compat: kube-apiserver accepts any name with several slashes.
  if (more !== undefined) return;
  if (Buffer.byteLength(domain) > DOMAIN_BYTES_MAX) errors.tooLong(field, DOMAIN_BYTES_MAX);
  if (domain === "") errors.invalid(field, "", "prefix must not be empty");
  else for (const text of checkLongName(domain)) errors.invalid(field, domain, `prefix: ${text}`);
  if (name === "") errors.invalid(field, "", "name must not be empty");
  else validateIdentifier(errors, field, name);
}

/** By the name of the format. */
export const FORMATS: Readonly<Record<string, Check<string>>> = lookupTable({
  "k8s-short-name": byMessages((value) => inBytes(checkDns1123Label(value))),
  "k8s-long-name": byMessages(checkLongName),
  "k8s-long-name-caseless": byMessages(checkCaselessName),
  "k8s-label-key": byMessages(checkQualifiedName),
  "k8s-prefixed-label-key": byMessages(checkPrefixedKey),
  "k8s-path-segment-name": byMessages(checkPathSegment),
  "k8s-extended-resource-name": byMessages(checkExtendedResource),
  "k8s-uuid": byMessages((value) =>
    UUID.test(value) ? [] : ["must be a lowercase UUID in 8-4-4-4-12 format"],
  ),
  "k8s-resource-pool-name": validatePoolName,
  "k8s-resource-fully-qualified-name": validateFullyQualifiedName,
});

function validateUnreservedDomain(errors: FieldErrors, field: string, value: unknown): void {
  const domain = String(value).split("/", 1)[0]!.trim().toLowerCase();
  if (/(^|\.)(k8s|kubernetes)\.io\.*$/.test(domain)) {
    errors.invalid(field, value, "domain names *.k8s.io, *.kubernetes.io are reserved");
  }
}

/** By struct and field. */
export const CUSTOM_CHECKS: Readonly<Record<string, Check<unknown>>> = lookupTable({
  "Condition.lastTransitionTime": (errors: FieldErrors, field: string, time: unknown) => {
    if (!time) errors.required(field);
  },
  "EvictionRequestSpec.requester": validateUnreservedDomain,
  "EvictionResponder.name": validateUnreservedDomain,
  "EvictionResponder.priority": (errors: FieldErrors, field: string, priority: unknown) => {
    if (Number(priority) < 0 || Number(priority) >= RESPONDER_PRIORITY_MIN) return;
    errors.invalid(field, priority, "priorities 0-999 are reserved for responders with *.k8s.io suffix");
  },
});
