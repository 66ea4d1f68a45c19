/** Validation of ConfigMaps and Secrets. */

import { lookupTable } from "@quorate/base";
import {
  checkConfigKey,
  type FieldError,
  fieldOf,
  isTrueIn,
  jsonEqual,
  type KubernetesObject,
  parseJson,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";

/** Bound: all values of a ConfigMap or Secret together. */
const DATA_BYTES_MAX = 1024 * 1024;

/** The decoded length of a base64 string, without decoding it. */
function decodedLength(base64: string): number {
  const padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
  return Math.floor((base64.length * 3) / 4) - padding;
}

export function validateConfigMap(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const data = stringMapIn(object, "data");
  const binary = stringMapIn(object, "binaryData");
  let bytes = 0;
  for (const [key, value] of Object.entries(data)) {
    errors.string(`data[${key}]`, key, checkConfigKey);
    if (Object.hasOwn(binary, key)) {
      errors.invalid(`data[${key}]`, key, "duplicate of key present in binaryData");
    }
    bytes += Buffer.byteLength(value);
  }
  for (const [key, value] of Object.entries(binary)) {
    errors.string(`binaryData[${key}]`, key, checkConfigKey);
    bytes += decodedLength(value);
  }
  if (bytes > DATA_BYTES_MAX) errors.tooLong("", DATA_BYTES_MAX);
  return errors.list;
}

/** Once `immutable` is true, neither it nor the data may change. */
function validateImmutable(
  next: KubernetesObject,
  current: KubernetesObject,
  keys: readonly string[],
  errors: FieldErrors,
): void {
  if (!isTrueIn(current, "immutable")) return;
  const text = "field is immutable when `immutable` is set";
  if (!isTrueIn(next, "immutable")) errors.forbidden("immutable", text);
  for (const key of keys) {
    if (!jsonEqual(fieldOf(next, key), fieldOf(current, key))) errors.forbidden(key, text);
  }
}

export function validateConfigMapUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateImmutable(next, current, ["data", "binaryData"], errors);
  return [...errors.list, ...validateConfigMap(next)];
}

const SERVICE_ACCOUNT_NAME = "kubernetes.io/service-account.name";

/** The keys that a type of Secret must have. */
const SECRET_KEYS: Readonly<Record<string, readonly string[]>> = lookupTable({
  "kubernetes.io/dockercfg": [".dockercfg"],
  "kubernetes.io/dockerconfigjson": [".dockerconfigjson"],
  "kubernetes.io/ssh-auth": ["ssh-privatekey"],
  "kubernetes.io/tls": ["tls.crt", "tls.key"],
});

export function validateSecret(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const data = stringMapIn(object, "data");
  let bytes = 0;
  for (const [key, value] of Object.entries(data)) {
    errors.string(`data[${key}]`, key, checkConfigKey);
    bytes += decodedLength(value);
  }
  if (bytes > DATA_BYTES_MAX) errors.tooLong("data", DATA_BYTES_MAX);
  const type = stringIn(object, "type");
  if (type === "kubernetes.io/service-account-token") {
    if (!object.metadata.annotations?.[SERVICE_ACCOUNT_NAME]) {
      errors.required(`metadata.annotations[${SERVICE_ACCOUNT_NAME}]`);
    }
  } else if (type === "kubernetes.io/basic-auth") {
    if (!Object.hasOwn(data, "username") && !Object.hasOwn(data, "password")) {
      errors.required("data[username]");
      errors.required("data[password]");
    }
  } else {
    for (const key of SECRET_KEYS[type] ?? []) {
      const isEmptyKey = type === "kubernetes.io/ssh-auth" && data[key] === "";
      if (!Object.hasOwn(data, key) || isEmptyKey) errors.required(`data[${key}]`);
      else if (type.startsWith("kubernetes.io/dockerc")) validateDockerConfig(data[key]!, key, errors);
    }
  }
  return errors.list;
}

function validateDockerConfig(base64: string, key: string, errors: FieldErrors): void {
  try {
    const value: unknown = parseJson(Buffer.from(base64, "base64").toString("utf8"));
    if (typeof value === "object" && value !== null && !Array.isArray(value)) return;
  } catch {
    // Falls through: the text of kube-apiserver's JSON parser is all that is missing.
  }
  errors.invalid(`data[${key}]`, "<secret contents redacted>", "must be a JSON object");
}

export function validateSecretUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(stringIn(next, "type"), stringIn(current, "type"), "type");
  validateImmutable(next, current, ["data"], errors);
  return [...errors.list, ...validateSecret(next)];
}
