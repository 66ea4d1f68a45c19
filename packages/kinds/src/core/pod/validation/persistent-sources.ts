/** Validation of the source of a PersistentVolume. */
import { checkDns1123Label, checkDns1123Subdomain } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { PersistentVolumeSpec, SecretReference } from "@quorate/schema/api/core/v1";
import { checkNoBackstep } from "./files.ts";
import { SHARED, type SourceChecks, validateIscsi, validateOneSource } from "./storage-sources.ts";

const CSI_SECRETS = [
  "controllerPublishSecretRef",
  "controllerExpandSecretRef",
  "nodePublishSecretRef",
  "nodeExpandSecretRef",
] as const;

function requireNamespace(secret: SecretReference | undefined, field: string, errors: FieldErrors): void {
  if (secret) errors.requiredString(secret, "namespace", `${field}.secretRef`);
}

const CHECKS: SourceChecks<PersistentVolumeSpec> = {
  hostPath: SHARED.hostPath,
  gcePersistentDisk: SHARED.gcePersistentDisk,
  awsElasticBlockStore: SHARED.awsElasticBlockStore,
  glusterfs(source, field, errors) {
    SHARED.glusterfs(source, field, errors, undefined);
    errors.pointerString(source, "endpointsNamespace", field, (name) =>
      name === ""
        ? ["if the endpointnamespace is set, it must be a valid namespace name"]
        : checkDns1123Label(name),
    );
  },
  flocker: SHARED.flocker,
  nfs: SHARED.nfs,
  rbd: SHARED.rbd,
  quobyte: SHARED.quobyte,
  cephfs: SHARED.cephfs,
  iscsi: (source, field, errors) => validateIscsi(source, field, errors, true),
  cinder(source, field, errors) {
    SHARED.cinder(source, field, errors);
    requireNamespace(source.secretRef, field, errors);
  },
  fc: SHARED.fc,
  flexVolume: SHARED.flexVolume,
  azureFile(source, field, errors) {
    SHARED.azureFile(source, field, errors, undefined);
    if (source.secretNamespace === "") errors.required(`${field}.secretNamespace`);
  },
  vsphereVolume: SHARED.vsphereVolume,
  photonPersistentDisk: SHARED.photonPersistentDisk,
  portworxVolume: SHARED.portworxVolume,
  azureDisk: SHARED.azureDisk,
  scaleIO: SHARED.scaleIO,
  local: (source, field, errors) => errors.requiredString(source, "path", field, checkNoBackstep),
  storageos(source, field, errors) {
    SHARED.storageos(source, field, errors);
    requireNamespace(source.secretRef, field, errors);
  },
  csi(source, field, errors) {
    errors.driverName(`${field}.driver`, source.driver);
    errors.requiredString(source, "volumeHandle", field);
    for (const key of CSI_SECRETS) {
      const secret = source[key];
      if (secret === undefined) continue;
      errors.requiredString(secret, "name", `${field}.${key}`, checkDns1123Subdomain);
      errors.requiredString(secret, "namespace", `${field}.${key}`, checkDns1123Label);
    }
  },
};

/** The names of the sources of a PersistentVolume, which may not change. */
export const PERSISTENT_SOURCE_KEYS = Object.keys(CHECKS) as readonly (keyof PersistentVolumeSpec)[];
const BEFORE_FLEX = PERSISTENT_SOURCE_KEYS.slice(0, PERSISTENT_SOURCE_KEYS.indexOf("flexVolume"));

/** The spec has exactly one source, and that is valid. */
export function validatePersistentSource(
  spec: PersistentVolumeSpec,
  field: string,
  errors: FieldErrors,
): void {
  const { flexVolume, ...others } = spec;
  // Compat: kube-apiserver accepts a flexVolume beside a source that it checks earlier.
  const isBeside = flexVolume !== undefined && BEFORE_FLEX.some((key) => spec[key] !== undefined);
  validateOneSource<PersistentVolumeSpec, unknown>(
    isBeside ? others : spec,
    CHECKS,
    field,
    errors,
    undefined,
  );
  if (isBeside) SHARED.flexVolume(flexVolume, `${field}.flexVolume`, errors);
}
