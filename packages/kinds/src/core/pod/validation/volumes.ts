/** Validation of a pod's volumes: names, and exactly one source each. */
import { checkDns1123Label, checkDns1123Subdomain, goQuote, type ObjectMeta } from "@quorate/object";
import { type FieldErrors, validateAnnotations } from "@quorate/schema";
import type {
  ConfigMapVolumeSource,
  EphemeralVolumeSource,
  PodSpec,
  Volume,
} from "@quorate/schema/api/core/v1";
import { validateClaimSpec } from "../../persistent-volume/claim-spec-validation.ts";
import { validateDownwardFile } from "./downward-api.ts";
import { checkDescendingPath, validateDefaultAccess } from "./files.ts";
import type { PodOptions } from "./options.ts";
import { validateKeyToPath, validateProjectedVolume } from "./projected-volume.ts";
import { requires, SHARED, type SourceChecks, validateIscsi, validateOneSource } from "./storage-sources.ts";

/** Of images, in containers and volumes. */
export const PULL_POLICIES = ["Always", "IfNotPresent", "Never"];
const ISCSI_NAME_BYTES_MAX = 64;

function validateItems(source: ConfigMapVolumeSource, field: string, errors: FieldErrors): void {
  validateDefaultAccess(source, field, errors);
  source.items?.forEach((item, index) => {
    validateKeyToPath(item, index, field, errors);
  });
}

/** What the metadata of a claim template may not have, with kube-apiserver's name for it. */
const CLAIM_METADATA: readonly (readonly [keyof ObjectMeta, string?])[] = [
  ["name"],
  ["generateName"],
  ["namespace"],
  ["selfLink"],
  ["uid", "uID"],
  ["resourceVersion"],
  ["generation"],
  ["creationTimestamp"],
  ["deletionTimestamp"],
  ["deletionGracePeriodSeconds"],
  ["ownerReferences"],
  ["finalizers"],
  ["managedFields"],
];

function ephemeral({ volumeClaimTemplate }: EphemeralVolumeSource, field: string, errors: FieldErrors): void {
  const at = `${field}.volumeClaimTemplate`;
  if (volumeClaimTemplate === undefined) {
    errors.required(at);
    return;
  }
  const { metadata, spec } = volumeClaimTemplate;
  validateAnnotations(metadata.annotations ?? {}, `${at}.metadata.annotations`, errors.list);
  errors.labels(metadata.labels ?? {}, `${at}.metadata.labels`);
  for (const [key, name = key] of CLAIM_METADATA) {
    if ((metadata[key] ?? null) !== null) errors.forbidden(`${at}.metadata.${name}`, "cannot be set");
  }
  validateClaimSpec(spec, `${at}.spec`, errors);
}

function hasEmptyImageReference({ volumes = [] }: PodSpec): boolean {
  return volumes.some(({ image }) => image && !image.reference);
}

const CHECKS: SourceChecks<Volume, PodOptions> = {
  emptyDir({ sizeLimit, mode }, field, errors) {
    if (sizeLimit?.startsWith("-")) {
      errors.forbidden(`${field}.sizeLimit`, "SizeLimit field must be a valid resource quantity");
    }
    if (mode !== undefined && (mode < 0 || mode > 0o1777)) {
      errors.invalid(`${field}.mode`, mode, "must be a number between 0 and 01777 (octal), both inclusive");
    }
  },
  hostPath: SHARED.hostPath,
  gitRepo(source, field, errors) {
    errors.requiredString(source, "repository", field);
    errors.optionalString(source, "directory", field, checkDescendingPath);
  },
  gcePersistentDisk: SHARED.gcePersistentDisk,
  awsElasticBlockStore: SHARED.awsElasticBlockStore,
  secret(source, field, errors) {
    errors.requiredString(source, "secretName", field);
    validateItems(source, field, errors);
  },
  nfs: SHARED.nfs,
  iscsi: (source, field, errors) => validateIscsi(source, field, errors, false),
  glusterfs: SHARED.glusterfs,
  flocker: SHARED.flocker,
  persistentVolumeClaim: requires("claimName"),
  rbd: SHARED.rbd,
  cinder: SHARED.cinder,
  cephfs: SHARED.cephfs,
  quobyte: SHARED.quobyte,
  downwardAPI(source, field, errors) {
    validateDefaultAccess(source, field, errors);
    for (const file of source.items ?? []) validateDownwardFile(file, field, errors);
  },
  fc: SHARED.fc,
  flexVolume: SHARED.flexVolume,
  configMap(source, field, errors) {
    errors.requiredString(source, "name", field);
    validateItems(source, field, errors);
  },
  azureFile: SHARED.azureFile,
  vsphereVolume: SHARED.vsphereVolume,
  photonPersistentDisk: SHARED.photonPersistentDisk,
  portworxVolume: SHARED.portworxVolume,
  azureDisk: SHARED.azureDisk,
  storageos: SHARED.storageos,
  projected: validateProjectedVolume,
  scaleIO: SHARED.scaleIO,
  csi({ driver, nodePublishSecretRef: secret }, field, errors) {
    errors.driverName(`${field}.driver`, driver);
    // Compat: the error about an invalid name leaves out `nodePublishSecretRef`.
    if (secret?.name) errors.subdomain(`${field}.name`, secret.name);
    else if (secret) errors.required(`${field}.nodePublishSecretRef.name`);
  },
  ephemeral,
  image(source, field, errors, options) {
    const isOptional = () =>
      options.gates.hasChange("ImageReferenceInTemplates")
        ? options.oldHas(hasEmptyImageReference)
        : !field.startsWith("spec.volumes");
    if (!source.reference && !isOptional()) errors.required(`${field}.reference`);
    errors.oneOf(source, "pullPolicy", field, PULL_POLICIES);
  },
};

/** Returns the valid volumes by name. `podName` is "" for a template, whose claims have no names yet. */
export function validateVolumes(
  volumes: readonly Volume[],
  podName: string,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): Map<string, Volume> {
  const valid = new Map<string, Volume>();
  let ownClaims: Set<string> | undefined;
  volumes.forEach((volume, index) => {
    const at = `${field}[${index}]`;
    const { name, iscsi, persistentVolumeClaim } = volume;
    const before = errors.list.length;
    const source = validateOneSource(volume, CHECKS, at, errors, options);
    if (iscsi?.initiatorName !== undefined) {
      const why =
        "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.";
      if (Buffer.byteLength(`${name}:${iscsi.targetPortal}`) > ISCSI_NAME_BYTES_MAX) {
        errors.invalid(`${at}.name`, name, why);
      }
    }
    if (source === "ephemeral" && podName !== "" && name !== "") {
      const claim = `${podName}-${name}`;
      for (const why of checkDns1123Subdomain(claim)) {
        errors.invalid(`${at}.name`, name, `PVC name ${goQuote(claim)}: ${why}`);
      }
    }
    errors.requiredString(volume, "name", at, checkDns1123Label);
    if (valid.has(name)) errors.duplicate(`${at}.name`, name);
    if (errors.list.length === before) valid.set(name, volume);
    const claimName = persistentVolumeClaim?.claimName;
    if (podName === "" || !claimName?.startsWith(`${podName}-`)) return;
    ownClaims ??= new Set(volumes.filter((other) => other.ephemeral).map((other) => other.name));
    if (ownClaims.has(claimName.slice(podName.length + 1))) {
      const why = "must not reference a PVC that gets created for an ephemeral volume";
      errors.invalid(`${at}.persistentVolumeClaim.claimName`, claimName, why);
    }
  });
  return valid;
}
