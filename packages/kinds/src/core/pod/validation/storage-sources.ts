/** Validation of the volume sources that pods and PersistentVolumes share, and of "exactly one source". */
import { lookupTable } from "@quorate/base";
import { checkDns1123Label, rangeText } from "@quorate/object";
import { type FieldErrors, type FieldName, POINTER } from "@quorate/schema";
import type {
  AzureDiskVolumeSource,
  FCVolumeSource,
  FlexVolumeSource,
  FlockerVolumeSource,
  HostPathVolumeSource,
  ISCSIVolumeSource,
  NFSVolumeSource,
  QuobyteVolumeSource,
  StorageOSVolumeSource,
  Volume,
} from "@quorate/schema/api/core/v1";
import { checkNoBackstep } from "./files.ts";

type SourceCheck<Source, Extra = unknown> = (
  source: Source,
  field: string,
  errors: FieldErrors,
  extra: Extra,
) => void;

/** The check of each source of `Holder`, in kube-apiserver's order. */
export type SourceChecks<Holder, Extra = unknown> = {
  readonly [Key in keyof Holder]?: SourceCheck<NonNullable<Holder[Key]>, Extra>;
};

/** Compat: kube-apiserver's spelling in the error about a second source. */
const AS_SECOND: Readonly<Record<string, string>> = lookupTable({
  cephfs: "cephFS",
  downwardAPI: "downwarAPI",
});

/** Checks the first source of `holder` and rejects the others; returns the name of the first. */
export function validateOneSource<Holder, Extra>(
  holder: Holder,
  checks: SourceChecks<Holder, Extra>,
  field: string,
  errors: FieldErrors,
  extra: Extra,
): keyof Holder | undefined {
  let first: keyof Holder | undefined;
  for (const key in checks) {
    const source = holder[key];
    if (source === undefined || source === null) continue;
    if (first === undefined) {
      first = key;
      // Compat: kube-apiserver's name for this source in errors.
      checks[key]?.(
        source,
        `${field}.${key === "gcePersistentDisk" ? "persistentDisk" : key}`,
        errors,
        extra,
      );
    } else errors.forbidden(`${field}.${AS_SECOND[key] ?? key}`, "may not specify more than 1 volume type");
  }
  if (first === undefined) errors.required(field, "must specify a volume type");
  return first;
}

/** A check that the strings at `keys` are not empty. */
export function requires<Source>(...keys: FieldName<Source>[]): SourceCheck<Source> {
  return (source, field, errors) => {
    for (const key of keys) errors.requiredString(source, key, field);
  };
}

/** A partition or a logical unit number. */
function validateByte(value: number | undefined, field: string, errors: FieldErrors): void {
  if (value !== undefined && (value < 0 || value > 255)) errors.invalid(field, value, rangeText(0, 255));
}

function validatePartition(
  { partition = 0 }: { partition?: number },
  field: string,
  errors: FieldErrors,
): void {
  if (partition < 0 || partition > 255) errors.invalid(`${field}.partition`, partition, rangeText(1, 255));
}

const HOST_PATH_TYPES = [
  ...["", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate"],
  ...["File", "FileOrCreate", "Socket"],
];

function hostPath(source: HostPathVolumeSource, field: string, errors: FieldErrors): void {
  errors.requiredString(source, "path", field, checkNoBackstep);
  if (source.path !== "") errors.oneOf(source, "type", field, HOST_PATH_TYPES, POINTER);
}

function nfs(source: NFSVolumeSource, field: string, errors: FieldErrors): void {
  errors.requiredString(source, "server", field);
  errors.requiredString(source, "path", field);
  if (!source.path.startsWith("/")) errors.invalid(`${field}.path`, source.path, "must be an absolute path");
}

function flocker(
  { datasetName, datasetUUID }: FlockerVolumeSource,
  field: string,
  errors: FieldErrors,
): void {
  if (!datasetName && !datasetUUID) errors.required(field, "one of datasetName and datasetUUID is required");
  if (datasetName && datasetUUID) {
    errors.invalid(field, "resource", "datasetName and datasetUUID can not be specified simultaneously");
  }
  if (datasetName?.includes("/")) errors.invalid(`${field}.datasetName`, datasetName, "must not contain '/'");
}

const HOST_AND_PORT = /^(?:\[[^[\]]*\]|[^:[\]]*):[^:[\]]*$/;
const TENANT_BYTES_MAX = 64;

function quobyte(source: QuobyteVolumeSource, field: string, errors: FieldErrors): void {
  const { registry, tenant = "" } = source;
  const form = "must be a host:port pair or multiple pairs separated by commas";
  if (registry === "") errors.required(`${field}.registry`, form);
  else if (Buffer.byteLength(tenant) > TENANT_BYTES_MAX) {
    errors.required(`${field}.tenant`, "must be a UUID and may not exceed a length of 64 characters");
  } else if (!registry.split(",").every((pair) => HOST_AND_PORT.test(pair))) {
    errors.invalid(`${field}.registry`, registry, form);
  }
  errors.requiredString(source, "volume", field);
}

function fc({ targetWWNs, wwids, lun }: FCVolumeSource, field: string, errors: FieldErrors): void {
  const at = `${field}.targetWWNs`;
  if (!targetWWNs?.length) {
    if (!wwids?.length) errors.required(at, "must specify either targetWWNs or wwids, but not both");
    return;
  }
  if (wwids?.length)
    errors.invalid(at, targetWWNs, "targetWWNs and wwids can not be specified simultaneously");
  if (lun === undefined) errors.required(`${field}.lun`, "lun is required if targetWWNs is specified");
  validateByte(lun, `${field}.lun`, errors);
}

const RESERVED_OPTION = /^(?:[^/]*\.)?(?:kubernetes|k8s)\.io(?:\/|$)/i;

function flexVolume(source: FlexVolumeSource, field: string, errors: FieldErrors): void {
  errors.requiredString(source, "driver", field);
  for (const key in source.options) {
    if (!RESERVED_OPTION.test(key)) continue;
    errors.invalid(`${field}.options[${key}]`, key, "kubernetes.io and k8s.io namespaces are reserved");
  }
}

const MANAGED_DISK =
  "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}";
const BLOB_DISK = "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd";

function azureDisk(source: AzureDiskVolumeSource, field: string, errors: FieldErrors): void {
  errors.requiredString(source, "diskName", field);
  errors.requiredString(source, "diskURI", field);
  errors.oneOf(source, "cachingMode", field, ["None", "ReadOnly", "ReadWrite"], POINTER);
  errors.oneOf(source, "kind", field, ["Dedicated", "Managed", "Shared"], POINTER);
  const [prefix, form] =
    source.kind === "Managed" ? ["/subscriptions/", MANAGED_DISK] : ["https://", BLOB_DISK];
  if (source.kind !== undefined && !source.diskURI.startsWith(prefix)) {
    errors.notSupported(`${field}.diskURI`, source.diskURI, [form]);
  }
}

const ISCSI_NAMES: Readonly<Record<string, RegExp>> = lookupTable({
  iqn: /^iqn\.\d{4}-\d{2}\.[a-zA-Z0-9.-]+:[^,;*&$|\t\n\f\r ]+$/,
  eui: /^eui.[a-zA-Z0-9]{16}$/,
  naa: /^naa.[a-zA-Z0-9]{32}$/,
});

/** Only a PersistentVolume's secret needs a name, and only a pod's message lists the prefixes. */
export function validateIscsi(
  source: ISCSIVolumeSource,
  field: string,
  errors: FieldErrors,
  isPersistent: boolean,
): void {
  const checkName = (name: string) => {
    const form = ISCSI_NAMES[name.slice(0, 3)];
    if (form?.test(name)) return [];
    return [`must be valid format${form || isPersistent ? "" : " starting with iqn, eui, or naa"}`];
  };
  const { secretRef, initiatorName } = source;
  errors.requiredString(source, "targetPortal", field);
  errors.requiredString(source, "iqn", field, checkName);
  validateByte(source.lun, `${field}.lun`, errors);
  if (!secretRef && (source.chapAuthDiscovery || source.chapAuthSession))
    errors.required(`${field}.secretRef`);
  if (secretRef && isPersistent) errors.requiredString(secretRef, "name", `${field}.secretRef`);
  if (initiatorName !== undefined) errors.string(`${field}.initiatorname`, initiatorName, checkName);
}

function storageos(source: StorageOSVolumeSource, field: string, errors: FieldErrors): void {
  errors.requiredString(source, "volumeName", field, checkDns1123Label);
  errors.optionalString(source, "volumeNamespace", field, checkDns1123Label);
  if (source.secretRef) errors.requiredString(source.secretRef, "name", `${field}.secretRef`);
}

/** Checks that hold for a source of this name in a pod and in a PersistentVolume. */
export const SHARED = {
  hostPath,
  nfs,
  flocker,
  quobyte,
  fc,
  flexVolume,
  azureDisk,
  storageos,
  gcePersistentDisk(source, field, errors) {
    errors.requiredString(source, "pdName", field);
    validatePartition(source, field, errors);
  },
  awsElasticBlockStore(source, field, errors) {
    errors.requiredString(source, "volumeID", field);
    validatePartition(source, field, errors);
  },
  rbd(source, field, errors) {
    if (!source.monitors?.length) errors.required(`${field}.monitors`);
    errors.requiredString(source, "image", field);
  },
  cephfs(source, field, errors) {
    if (!source.monitors?.length) errors.required(`${field}.monitors`);
  },
  cinder(source, field, errors) {
    errors.requiredString(source, "volumeID", field);
    if (source.secretRef) errors.requiredString(source.secretRef, "name", `${field}.secretRef`);
  },
  glusterfs: requires<Source<"glusterfs">>("endpoints", "path"),
  azureFile: requires<Source<"azureFile">>("secretName", "shareName"),
  vsphereVolume: requires<Source<"vsphereVolume">>("volumePath"),
  photonPersistentDisk: requires<Source<"photonPersistentDisk">>("pdID"),
  portworxVolume: requires<Source<"portworxVolume">>("volumeID"),
  scaleIO: requires<Source<"scaleIO">>("gateway", "system", "volumeName"),
} satisfies SourceChecks<Volume>;

type Source<Key extends keyof Volume> = NonNullable<Volume[Key]>;
