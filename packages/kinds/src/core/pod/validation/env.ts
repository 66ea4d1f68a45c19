/** Validation of a container's environment variables. */
import {
  checkConfigKey,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkEnvName,
  maskTrailingDash,
} from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type {
  ConfigMapKeySelector,
  Container,
  EnvVarSource,
  FileKeySelector,
  PodSpec,
  Volume,
} from "@quorate/schema/api/core/v1";
import { forEachContainer, someContainer } from "../containers.ts";
import { ENV_FIELDS, validateFieldRef, validateResourceFieldRef } from "./downward-api.ts";
import { checkNoBackstep } from "./files.ts";
import type { PodOptions } from "./options.ts";

const ONLY_ONE = "may not have more than one field specified at a time";
const SOURCES = ["fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef", "fileKeyRef"] as const;

/** Compat: kube-apiserver checks these names as prefixes, so they may end in a dash. */
const checkSourceName = (name: string) => checkDns1123Subdomain(maskTrailingDash(name));

/** `env` and `envFrom` of the container at `field`. */
export function validateEnv(
  container: Container,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  container.env?.forEach((variable, index) => {
    const at = `${field}.env[${index}]`;
    errors.requiredString(variable, "name", at, checkEnvName);
    if (variable.valueFrom === undefined) return;
    const path = `${at}.valueFrom`;
    validateSources(variable.valueFrom, path, errors);
    const count = errors.countSet(variable.valueFrom, SOURCES);
    if (count === 0) errors.invalid(path, "", `must specify one of: ${sourceNames(options)}`);
    else if (variable.value) errors.invalid(path, "", "may not be specified when `value` is not empty");
    else if (count > 1) errors.invalid(path, "", ONLY_ONE);
  });
  container.envFrom?.forEach((source, index) => {
    const list = `${field}.envFrom`;
    const at = `${list}[${index}]`;
    const { configMapRef, secretRef } = source;
    errors.optionalString(source, "prefix", at, checkEnvName);
    if (configMapRef) errors.requiredString(configMapRef, "name", `${at}.configMapRef`, checkSourceName);
    if (secretRef) errors.requiredString(secretRef, "name", `${at}.secretRef`, checkSourceName);
    if (configMapRef && secretRef) errors.invalid(list, "", ONLY_ONE);
    if (!configMapRef && !secretRef)
      errors.invalid(list, "", "must specify one of: `configMapRef` or `secretRef`");
  });
}

function sourceNames(options: PodOptions): string {
  const hasFiles = options.gates.isEnabled("EnvFiles") || options.oldHas(usesEnvFiles);
  const names = SOURCES.slice(0, hasFiles ? undefined : -1).map((name) => `\`${name}\``);
  return `${names.slice(0, -1).join(", ")} or ${names.at(-1)}`;
}

function validateSources(source: EnvVarSource, field: string, errors: FieldErrors): void {
  const { fieldRef, resourceFieldRef, configMapKeyRef, secretKeyRef, fileKeyRef } = source;
  if (fieldRef) validateFieldRef(fieldRef, ENV_FIELDS, `${field}.fieldRef`, errors);
  if (resourceFieldRef)
    validateResourceFieldRef(resourceFieldRef, false, `${field}.resourceFieldRef`, errors);
  if (configMapKeyRef) validateKeyRef(configMapKeyRef, `${field}.configMapKeyRef`, errors);
  if (secretKeyRef) validateKeyRef(secretKeyRef, `${field}.secretKeyRef`, errors);
  if (fileKeyRef) validateFileKeyRef(fileKeyRef, `${field}.fileKeyRef`, errors);
}

function validateKeyRef(reference: ConfigMapKeySelector, field: string, errors: FieldErrors): void {
  errors.subdomain(`${field}.name`, reference.name ?? "");
  errors.requiredString(reference, "key", field, checkConfigKey);
}

function validateFileKeyRef(reference: FileKeySelector, field: string, errors: FieldErrors): void {
  errors.requiredString(reference, "key", field, checkEnvName);
  errors.requiredString(reference, "volumeName", field, checkDns1123Label);
  errors.requiredString(reference, "path", field, checkNoBackstep);
}

function usesEnvFiles(spec: PodSpec): boolean {
  return someContainer(spec, ({ env }) => env?.some(({ valueFrom }) => valueFrom?.fileKeyRef) === true);
}

/** Files of environment variables are in emptyDir volumes of the pod. */
export function validateEnvFileVolumes(spec: PodSpec, field: string, errors: FieldErrors): void {
  if (!usesEnvFiles(spec)) return;
  const volumes = new Map<string, Volume>(spec.volumes?.map((volume) => [volume.name, volume]));
  forEachContainer(spec, field, (container, at) => {
    container.env?.forEach(({ valueFrom }, index) => {
      const name = valueFrom?.fileKeyRef?.volumeName;
      if (name === undefined) return;
      const path = `${at}.env[${index}].valueFrom.fileKeyRef.volumeName`;
      const volume = volumes.get(name);
      if (volume === undefined) errors.notFound(path, name);
      else if (!volume.emptyDir) errors.invalid(path, name, "referenced volume must be of type emptyDir");
    });
  });
}
