/** Validation of ConfigMaps and Secrets. */
import { checkConfigKey, type FieldError, jsonEqual } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { ConfigMap, Secret } from "@quorate/schema/api/core/v1";
import { type GoShape, readEmbeddedJson } from "../../generic/embedded-json.ts";

/** Bound: all values of a ConfigMap or Secret together. */
const DATA_BYTES_MAX = 1024 * 1024;
const SERVICE_ACCOUNT_NAME = "kubernetes.io/service-account.name";
const ANY_OBJECT: GoShape = { name: "map[string]interface {}", json: "object" };

/** The decoded length of a base64 string, without decoding it. */
function decodedLength(base64: string | null): number {
  return Buffer.byteLength(base64 ?? "", "base64");
}

/** Keys are file names, and none is in both maps. */
export function validateConfigMap({ data = {}, binaryData = {} }: ConfigMap): FieldError[] {
  const errors = new FieldErrors();
  let bytes = 0;
  for (const [key, value] of Object.entries(data)) {
    errors.string(`data[${key}]`, key, checkConfigKey);
    if (Object.hasOwn(binaryData, key))
      errors.invalid(`data[${key}]`, key, "duplicate of key present in binaryData");
    bytes += Buffer.byteLength(value);
  }
  for (const [key, value] of Object.entries(binaryData)) {
    errors.string(`binaryData[${key}]`, key, checkConfigKey);
    bytes += decodedLength(value);
  }
  // Compat: this is how kube-apiserver prints an empty path.
  if (bytes > DATA_BYTES_MAX) errors.tooLong("[]", DATA_BYTES_MAX);
  return errors.list;
}

/** Once `immutable` is true, neither it nor the data may change. */
function validateImmutable<T extends { immutable?: boolean }>(
  next: T,
  current: T,
  keys: readonly (keyof T & string)[],
  errors: FieldErrors,
): void {
  if (!current.immutable) return;
  const text = "field is immutable when `immutable` is set";
  if (!next.immutable) errors.forbidden("immutable", text);
  for (const key of keys) if (!jsonEqual(next[key], current[key])) errors.forbidden(key, text);
}

/** As on create, unless the ConfigMap is immutable. */
export function validateConfigMapUpdate(next: ConfigMap, current: ConfigMap): FieldError[] {
  const errors = new FieldErrors();
  validateImmutable(next, current, ["data", "binaryData"], errors);
  return [...errors.list, ...validateConfigMap(next)];
}

/** Keys are file names, and a well-known type has the keys that its users read. */
export function validateSecret(secret: Secret): FieldError[] {
  const errors = new FieldErrors();
  let bytes = 0;
  for (const [key, value] of Object.entries(secret.data ?? {})) {
    errors.string(`data[${key}]`, key, checkConfigKey);
    bytes += decodedLength(value);
  }
  if (bytes > DATA_BYTES_MAX) errors.tooLong("data", DATA_BYTES_MAX);
  validateKeysOfType(secret, errors);
  return errors.list;
}

function validateKeysOfType({ type, metadata, data = {} }: Secret, errors: FieldErrors): void {
  const requireKeys = (...keys: string[]) => {
    for (const key of keys) if (data[key] === undefined) errors.required(`data[${key}]`);
  };
  switch (type) {
    case "kubernetes.io/service-account-token":
      if (metadata.annotations?.[SERVICE_ACCOUNT_NAME]) return;
      errors.required(`metadata.annotations[${SERVICE_ACCOUNT_NAME}]`);
      return;
    case "kubernetes.io/dockercfg":
    case "kubernetes.io/dockerconfigjson": {
      const key = type.replace("kubernetes.io/", ".");
      requireKeys(key);
      if (data[key] === undefined) return;
      const { error } = readEmbeddedJson(Buffer.from(data[key], "base64").toString("latin1"), ANY_OBJECT);
      if (error) errors.invalid(`data[${key}]`, "<secret contents redacted>", error);
      return;
    }
    case "kubernetes.io/basic-auth":
      if (data.username === undefined && data.password === undefined) requireKeys("username", "password");
      return;
    case "kubernetes.io/ssh-auth":
      if (!data["ssh-privatekey"]) errors.required("data[ssh-privatekey]");
      return;
    case "kubernetes.io/tls":
      requireKeys("tls.crt", "tls.key");
  }
}

/** As on create; the type is immutable, and the data may be. */
export function validateSecretUpdate(next: Secret, current: Secret): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(next.type, current.type, "type");
  validateImmutable(next, current, ["data"], errors);
  return [...errors.list, ...validateSecret(next)];
}
