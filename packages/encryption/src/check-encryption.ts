/** Validates an EncryptionConfiguration as kube-apiserver does, field by field. */
import {
  type FieldError,
  hasField,
  invalid,
  type JsonObject,
  numberIn,
  objectIn,
  objectsIn,
  omitted,
  parseDuration,
  required,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { ANY, type GroupResource, parseGroupResource } from "./group-resource.ts";

const PROVIDERS = ["kms", "aesgcm", "aescbc", "secretbox", "identity"] as const;
const NO_PROVIDER =
  "provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity";
const SEVERAL_PROVIDERS =
  "more than one provider specified in a single element, should split into different list elements";
const KMS_TIMEOUT_MS = 3_000;
const NS_PER_MS = 1e6;
const AES_BYTES = [16, 24, 32];
const SECRETBOX_BYTES = [32];
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;
const WITHOUT_API: ReadonlySet<string> = new Set([
  "apiserveripinfo",
  "serviceipallocations",
  "servicenodeportallocations",
]);

/** All field errors, in the order of the file. */
export function checkEncryption(given: JsonObject, isReloaded: boolean): FieldError[] {
  const entries = objectsIn(given, "resources");
  if (entries.length === 0) return [required("resources", "at least one resources is required")];
  const kmsNames = new Set<string>();
  return entries.flatMap((entry, index) => {
    const at = `resources[${index}]`;
    const resources = stringsIn(entry, "resources");
    const providers = objectsIn(entry, "providers");
    return [
      ...atLeastOne(resources, `${at}.resources`),
      ...checkOverlap(resources, `${at}.resources`),
      ...resources.flatMap((resource, place) => checkName(resource, `${at}.resources[${place}]`)),
      ...atLeastOne(providers, `${at}.providers`),
      ...providers.flatMap((provider, place) =>
        checkProvider(provider, `${at}.providers[${place}]`, kmsNames, isReloaded),
      ),
    ];
  });
}

function atLeastOne(list: readonly unknown[], field: string): FieldError[] {
  return list.length > 0 ? [] : [required(field, `at least one ${field} is required`)];
}

function checkOverlap(resources: readonly string[], field: string): FieldError[] {
  const errors: FieldError[] = [];
  if (new Set(resources.map((resource) => resource.replace(/\.$/, ""))).size < resources.length) {
    errors.push(invalid(field, resources, "the same resource cannot be specified multiple times"));
  }
  const all = resources.map(parseGroupResource);
  const masks = ({ group, resource }: GroupResource, index: number): boolean =>
    all.some((other, place) => {
      if (place === index || (other.group === group && other.resource === resource)) return false;
      if (group === ANY && resource === ANY) return true;
      return other.group === group && resource === ANY;
    });
  if (all.some(masks)) {
    const why =
      "using overlapping resources such as 'secrets' and '*.' in the same resource list is not allowed " +
      "as they will be masked";
    errors.push(invalid(field, resources, why));
  }
  return errors;
}

function checkName(name: string, field: string): FieldError[] {
  const { group, resource } = parseGroupResource(name);
  const why =
    name !== name.toLowerCase()
      ? "resource name should not contain capital letters"
      : name === ANY
        ? "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources"
        : WITHOUT_API.has(name)
          ? "resources which do not have REST API/s cannot be encrypted"
          : group === "events.k8s.io"
            ? "'*.events.k8s.io' objects are stored using the 'events' API group in etcd. Use 'events' " +
              "instead in the config file"
            : group === "extensions"
              ? "'extensions' group has been removed and cannot be used for encryption"
              : group === ANY && resource !== ANY
                ? "encrypting the same resource across groups is not supported"
                : "";
  return why === "" ? [] : [invalid(field, name, why)];
}

function checkProvider(
  provider: JsonObject,
  field: string,
  kmsNames: Set<string>,
  isReloaded: boolean,
): FieldError[] {
  const given = PROVIDERS.filter((kind) => hasField(provider, kind));
  // The value holds secrets.
  if (given.length === 0) return [invalid(field, omitted, NO_PROVIDER)];
  const errors = given.length > 1 ? [invalid(field, omitted, SEVERAL_PROVIDERS)] : [];
  const kind = given[0]!;
  if (kind === "kms")
    return [...errors, ...checkKms(objectIn(provider, kind), `${field}.kms`, kmsNames, isReloaded)];
  if (kind === "identity") return errors;
  const sizes = kind === "secretbox" ? SECRETBOX_BYTES : AES_BYTES;
  return [...errors, ...checkKeys(objectsIn(provider[kind], "keys"), `${field}.${kind}.keys`, sizes)];
}

function checkKeys(keys: readonly JsonObject[], field: string, sizes: readonly number[]): FieldError[] {
  if (keys.length === 0) return [required(field, "at least one keys is required")];
  return keys.flatMap((key, index) => {
    const at = `${field}[${index}]`;
    const isNamed = stringIn(key, "name") !== "";
    const errors = isNamed ? [] : [required(`${at}.name`, "name is a mandatory field for a key")];
    return [...errors, ...checkSecret(stringIn(key, "secret"), `${at}.secret`, sizes)];
  });
}

function checkSecret(secret: string, field: string, sizes: readonly number[]): FieldError[] {
  if (secret === "") return [required(field, "secret is a mandatory field for a key")];
  // Go's decoder skips line ends.
  const text = secret.replace(/[\r\n]/g, "");
  if (!BASE64.test(text)) return [invalid(field, "REDACTED", "secrets must be base64 encoded")];
  const { length } = Buffer.from(text, "base64");
  if (sizes.includes(length)) return [];
  const why = `secret is not of the expected length, got ${length}, expected one of [${sizes.join(" ")}]`;
  return [invalid(field, "REDACTED", why)];
}

function checkKms(kms: JsonObject, field: string, names: Set<string>, isReloaded: boolean): FieldError[] {
  const errors: FieldError[] = [];
  const name = stringIn(kms, "name");
  const apiVersion = stringIn(kms, "apiVersion") || "v1";
  const isFirst = apiVersion === "v1";
  if (name === "") errors.push(required(`${field}.name`, "name is a mandatory field for a provider"));
  if (!isFirst && name.includes(":")) {
    errors.push(invalid(`${field}.name`, name, `invalid KMS provider name ${name}, must not contain ':'`));
  }
  if ((isReloaded || !isFirst) && names.has(name)) {
    const why = `duplicate KMS provider name ${name}, names must be unique`;
    errors.push(invalid(`${field}.name`, name, why));
  }
  names.add(name);
  if (!(kmsTimeoutMs(kms) > 0)) {
    errors.push(invalid(`${field}.timeout`, stringIn(kms, "timeout"), "timeout should be a positive value"));
  }
  errors.push(...checkEndpoint(stringIn(kms, "endpoint"), `${field}.endpoint`));
  if (hasField(kms, "cachesize")) {
    const size = numberIn(kms, "cachesize");
    if (!isFirst) errors.push(invalid(`${field}.cachesize`, size, "cachesize is not supported in v2"));
    else if (size === 0) {
      const why = "cachesize should be a positive value, or negative to disable";
      errors.push(invalid(`${field}.cachesize`, size, why));
    }
  }
  if (!isFirst && apiVersion !== "v2") {
    const why = "unsupported apiVersion apiVersion for KMS provider, only v1 and v2 are supported";
    errors.push(invalid(`${field}.apiVersion`, apiVersion, why));
  }
  return errors;
}

function checkEndpoint(endpoint: string, field: string): FieldError[] {
  if (endpoint === "") return [invalid(field, "", "endpoint is a mandatory field for a kms")];
  const scheme = /^([a-zA-Z][a-zA-Z0-9+.-]*):/.exec(endpoint)?.[1]?.toLowerCase() ?? "";
  if (scheme !== "unix") {
    const why = `unsupported scheme ${JSON.stringify(scheme)} for KMS provider, only unix is supported`;
    return [invalid(field, endpoint, why)];
  }
  if (URL.canParse(endpoint)) return [];
  return [invalid(field, endpoint, "invalid endpoint for kms provider, error: it is no URL")];
}

/** How long a plugin may take to respond; NaN where that is no duration. */
export function kmsTimeoutMs(kms: JsonObject): number {
  const text = stringIn(kms, "timeout");
  return text === "" ? KMS_TIMEOUT_MS : parseDuration(text) / NS_PER_MS;
}
