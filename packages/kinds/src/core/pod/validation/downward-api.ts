/** Validation of the downward API: references to a pod's fields and to its containers' resources. */
import { checkQualifiedName, Quantity } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type {
  DownwardAPIVolumeFile,
  ObjectFieldSelector,
  ResourceFieldSelector,
} from "@quorate/schema/api/core/v1";
import { checkFilePath, validateFileAccess } from "./files.ts";

const IDENTITY = ["metadata.name", "metadata.namespace", "metadata.uid"];
const VOLUME_FIELDS = ["metadata.annotations", "metadata.labels", ...IDENTITY];
/** The fields that an environment variable can refer to. */
export const ENV_FIELDS: readonly string[] = [
  ...IDENTITY,
  ...["spec.nodeName", "spec.serviceAccountName"],
  ...["status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs"],
];
const KNOWN_FIELDS: ReadonlySet<string> = new Set([
  ...VOLUME_FIELDS,
  ...ENV_FIELDS,
  ...["spec.restartPolicy", "spec.schedulerName", "status.phase"],
]);

/** A field of `supported`, or one label or annotation as `metadata.labels['key']`. */
export function validateFieldRef(
  { apiVersion, fieldPath }: ObjectFieldSelector,
  supported: readonly string[],
  field: string,
  errors: FieldErrors,
): void {
  const reject = (why: string) =>
    errors.invalid(`${field}.fieldPath`, fieldPath, `error converting fieldPath: ${why}`);
  const path = fieldPath === "spec.host" ? "spec.nodeName" : fieldPath;
  const bracket = path.endsWith("']") ? path.slice(0, -2).indexOf("['") : -1;
  if (!apiVersion) errors.required(`${field}.apiVersion`);
  else if (path === "") errors.required(`${field}.fieldPath`);
  else if (apiVersion !== "v1") reject(`unsupported pod version: ${apiVersion}`);
  else if (bracket > 0) {
    const [map, key] = [path.slice(0, bracket), path.slice(bracket + 2, -2)];
    if (map === "metadata.labels") errors.string(field, key, checkQualifiedName);
    else if (map === "metadata.annotations") errors.string(field, key.toLowerCase(), checkQualifiedName);
    else reject(`field label does not support subscript: ${path}`);
  } else if (!KNOWN_FIELDS.has(path)) reject(`field label not supported: ${path}`);
  else if (!supported.includes(path)) errors.notSupported(`${field}.fieldPath`, path, supported);
}

const RESOURCES = ["limits", "requests"].flatMap((half) =>
  ["cpu", "ephemeral-storage", "memory"].map((name) => `${half}.${name}`),
);
const HUGE_PAGES = /^(?:limits|requests)\.hugepages-/;
const CPU_DIVISORS = ["1m", "1"];
const BYTE_DIVISORS = ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"];

/** A request or limit of a container, which a volume must name. */
export function validateResourceFieldRef(
  { containerName, resource, divisor }: ResourceFieldSelector,
  isInVolume: boolean,
  field: string,
  errors: FieldErrors,
): void {
  const isKnown = RESOURCES.includes(resource) || HUGE_PAGES.test(resource);
  if (isInVolume && !containerName) errors.required(`${field}.containerName`);
  else if (resource === "") errors.required(`${field}.resource`);
  else if (!isKnown) errors.notSupported(`${field}.resource`, resource, RESOURCES);
  if (!isKnown || !divisor) return;
  const kind = HUGE_PAGES.test(resource) ? "hugepages" : resource.slice(resource.indexOf(".") + 1);
  const amount = Quantity.parse(divisor);
  if (amount.sign === 0 || (kind === "cpu" ? CPU_DIVISORS : BYTE_DIVISORS).includes(`${amount}`)) return;
  const values = kind === "cpu" ? CPU_DIVISORS.join(" and ") : BYTE_DIVISORS.join(", ");
  const name = kind === "ephemeral-storage" ? "local ephemeral storage" : kind;
  const why = `only divisor's values ${values} are supported with the ${name} resource`;
  errors.invalid(`${field}.divisor`, resource, why);
}

/** Compat: `field` is the path of the source, not of the item. */
export function validateDownwardFile(file: DownwardAPIVolumeFile, field: string, errors: FieldErrors): void {
  const { fieldRef, resourceFieldRef } = file;
  errors.requiredString(file, "path", field, checkFilePath);
  if (fieldRef) {
    validateFieldRef(fieldRef, VOLUME_FIELDS, `${field}.fieldRef`, errors);
    if (resourceFieldRef) {
      errors.invalid(field, "resource", "fieldRef and resourceFieldRef can not be specified simultaneously");
    }
  } else if (resourceFieldRef) {
    validateResourceFieldRef(resourceFieldRef, true, `${field}.resourceFieldRef`, errors);
  } else errors.required(field, "one of fieldRef and resourceFieldRef is required");
  validateFileAccess(file, field, errors);
}
