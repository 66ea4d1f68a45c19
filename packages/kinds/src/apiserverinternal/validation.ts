/** Validation of StorageVersions, in which API servers report how they encode a resource. */
import { checkDns1035Label, checkDns1123Subdomain } from "@quorate/object";
import { FieldErrors, type NameCheck } from "@quorate/schema";
import type {
  ServerStorageVersion,
  StorageVersion,
  StorageVersionStatus,
} from "@quorate/schema/api/apiserverinternal/v1alpha1";
import type { StatusValidator } from "../generic/validation.ts";

const TOO_MANY_SLASHES =
  "an apiVersion is a DNS-1035 label, which must consist of lower case alphanumeric characters or '-', " +
  "start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or " +
  "'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?') with an optional DNS subdomain " +
  "prefix and '/' (e.g. 'example.com/MyVersion')";

/** `<group>.<resource>`. */
export const storageVersionName: NameCheck = (name) => {
  const dot = name.lastIndexOf(".");
  if (dot < 0) return ["name must be in the form of <group>.<resource>"];
  return [
    ...checkDns1123Subdomain(name.slice(0, dot)).map((text) => `the group segment ${text}`),
    ...checkDns1035Label(name.slice(dot + 1)).map((text) => `the resource segment ${text}`),
  ];
};

/** All that is wrong with `[group/]version`, as one message. */
function checkApiVersion(apiVersion: string): string[] {
  const parts = apiVersion.split("/", 3);
  if (parts.length > 2) return [TOO_MANY_SLASHES];
  const messages = parts.flatMap((part, at) => {
    const isVersion = at === parts.length - 1;
    const check = isVersion ? checkDns1035Label : checkDns1123Subdomain;
    const found = part === "" ? ["must be non-empty"] : check(part);
    return found.map((text) => `${isVersion ? "version" : "group"} part: ${text}`);
  });
  return messages.length > 0 ? [messages.join(",")] : [];
}

/** Validates each server's versions, the common version and the conditions. */
export const validateStorageVersionStatus: StatusValidator<StorageVersion> = ({ status }) => {
  const errors = new FieldErrors();
  const servers = new Set<string>();
  status.storageVersions?.forEach((server, index) => {
    const at = `status.storageVersions[${index}]`;
    const { apiServerID = "" } = server;
    if (servers.has(apiServerID)) errors.duplicate(`${at}.apiServerID`, apiServerID);
    servers.add(apiServerID);
    errors.subdomain(`${at}.apiServerID`, apiServerID);
    validateVersions(server, at, errors);
  });
  validateCommonVersion(status, errors);
  const indexByType = new Map<string, number>();
  status.conditions?.forEach((condition, index) => {
    // Compat: kube-apiserver leaves `conditions` out of the path.
    const at = `status[${index}]`;
    const { type } = condition;
    if (indexByType.has(type)) {
      const other = `it also appears in conditions[${indexByType.get(type)}]`;
      errors.invalid(`${at}.type`, type, `the type of the condition is not unique, ${other}`);
    }
    indexByType.set(type, index);
    errors.qualifiedName(`${at}.type`, type);
    errors.qualifiedName(`${at}.status`, condition.status);
    errors.requiredString(condition, "reason", at);
    errors.requiredString(condition, "message", at);
  });
  return errors.list;
};

function validateVersions(server: ServerStorageVersion, field: string, errors: FieldErrors): void {
  const { encodingVersion = "", decodableVersions, servedVersions } = server;
  const decodable = new Set(decodableVersions);
  errors.string(`${field}.encodingVersion`, encodingVersion, checkApiVersion);
  decodableVersions?.forEach((version, at) => {
    errors.string(`${field}.decodableVersions[${at}]`, version, checkApiVersion);
  });
  if (!decodable.has(encodingVersion)) {
    const detail = `decodableVersions must include encodingVersion ${encodingVersion}`;
    errors.invalid(`${field}.decodableVersions`, decodableVersions ?? null, detail);
  }
  const included = `must be included in decodableVersions : [${decodableVersions?.join(" ") ?? ""}]`;
  servedVersions?.forEach((version, index) => {
    const at = `${field}.servedVersions[${index}]`;
    errors.string(at, version, checkApiVersion);
    if (!decodable.has(version))
      errors.invalid(at, version, `individual served version : ${version} ${included}`);
  });
}

function validateCommonVersion(status: StorageVersionStatus, errors: FieldErrors): void {
  const versions = new Set(status.storageVersions?.map(({ encodingVersion = "" }) => encodingVersion));
  const [common] = versions.size === 1 ? versions : [];
  const { commonEncodingVersion: given } = status;
  if (given === common) return;
  const detail =
    common === undefined
      ? "should be nil if servers do not agree on the same encoding version, " +
        "or if there is no server reporting the supported versions yet"
      : `the ${given === undefined ? "" : "actual "}common encoding version is ${common}`;
  errors.invalid("status.commonEncodingVersion", given ?? null, detail);
}
