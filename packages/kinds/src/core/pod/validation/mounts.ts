/** Validation of a container's volumeMounts and volumeDevices. */
import type { FieldErrors } from "@quorate/schema";
import type { Container, Volume, VolumeMount } from "@quorate/schema/api/core/v1";
import { checkDescendingPath, hasBackstep } from "./files.ts";

const PROPAGATIONS = ["Bidirectional", "HostToContainer", "None"];
const RECURSIVE_MODES = ["Disabled", "Enabled", "IfPossible"];
const BIND_OPTIONS = ["nodev", "noexec", "nosuid"];

type Volumes = ReadonlyMap<string, Volume>;

/** The names and paths that mounts or devices use. Compat: of a name used twice, the last path counts. */
function usedBy(entries: readonly (readonly [name: string, path: string])[]) {
  const names = new Map(entries);
  return { names, paths: new Set(names.values()) };
}

/** `volumes` are the pod's valid ones. */
export function validateMounts(
  container: Container,
  volumes: Volumes,
  field: string,
  errors: FieldErrors,
): void {
  const { volumeMounts, volumeDevices } = container;
  if (volumeMounts === undefined) return;
  const list = `${field}.volumeMounts`;
  const devices = volumeDevices && usedBy(volumeDevices.map(({ name, devicePath }) => [name, devicePath]));
  const paths = new Set<string>();
  volumeMounts.forEach((mount, index) => {
    const at = `${list}[${index}]`;
    const { name, mountPath: path, subPath, subPathExpr, bindMountOptions } = mount;
    if (name === "") errors.required(`${at}.name`);
    if (!volumes.has(name)) errors.notFound(`${at}.name`, name);
    if (path === "") errors.required(`${at}.mountPath`);
    if (paths.has(path)) errors.invalid(`${at}.mountPath`, path, "must be unique");
    paths.add(path);
    if (devices?.names.has(name))
      errors.invalid(`${at}.name`, name, "must not already exist in volumeDevices");
    if (devices?.paths.has(path)) {
      errors.invalid(`${at}.mountPath`, path, "must not already exist as a path in volumeDevices");
    }
    // Compat: most errors from here on name the list, not the mount.
    if (subPath) errors.string(`${list}.subPath`, subPath, checkDescendingPath);
    if (subPath && subPathExpr) {
      errors.invalid(`${at}.subPathExpr`, subPathExpr, "subPathExpr and subPath are mutually exclusive");
    }
    if (subPathExpr) errors.string(`${list}.subPathExpr`, subPathExpr, checkDescendingPath);
    validatePropagation(mount, container, list, errors);
    validateRecursiveReadOnly(mount, list, errors);
    if (bindMountOptions) validateBindOptions(bindMountOptions, volumes.get(name), at, errors);
  });
}

function validatePropagation(
  mount: VolumeMount,
  container: Container,
  list: string,
  errors: FieldErrors,
): void {
  const mode = mount.mountPropagation;
  if (mode === undefined) return;
  const at = `${list}.mountPropagation`;
  if (!PROPAGATIONS.includes(mode)) errors.notSupported(at, mode, PROPAGATIONS);
  if (mode === "Bidirectional" && !container.securityContext?.privileged) {
    errors.forbidden(at, "Bidirectional mount propagation is available only to privileged containers");
  }
}

function validateRecursiveReadOnly(mount: VolumeMount, list: string, errors: FieldErrors): void {
  const { recursiveReadOnly: mode = "Disabled", mountPropagation = "None" } = mount;
  if (mode === "Disabled") return;
  const at = `${list}.recursiveReadOnly`;
  if (!RECURSIVE_MODES.includes(mode)) {
    errors.notSupported(at, mode, RECURSIVE_MODES);
    return;
  }
  if (!mount.readOnly) errors.forbidden(at, "may only be specified when readOnly is true");
  if (mountPropagation !== "None") {
    errors.forbidden(at, "may only be specified when mountPropagation is None or not specified");
  }
}

function validateBindOptions(
  options: readonly string[],
  volume: Volume | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const at = `${field}.bindMountOptions`;
  const seen = new Set<string>();
  options.forEach((option, index) => {
    if (!BIND_OPTIONS.includes(option)) errors.notSupported(`${at}[${index}]`, option, BIND_OPTIONS);
    if (seen.has(option)) errors.duplicate(`${at}[${index}]`, option);
    seen.add(option);
  });
  if (volume?.image) errors.invalid(at, options, "bindMountOptions may not be used with image volumes");
}

/** Devices are claims of the pod, and share neither name nor path with a mount. */
export function validateDevices(
  container: Container,
  volumes: Volumes,
  field: string,
  errors: FieldErrors,
): void {
  const { volumeMounts, volumeDevices } = container;
  if (volumeDevices === undefined) return;
  const mounts = usedBy(volumeMounts?.map(({ name, mountPath }) => [name, mountPath]) ?? []);
  const [names, paths] = [new Set<string>(), new Set<string>()];
  volumeDevices.forEach(({ name, devicePath: path }, index) => {
    const nameField = `${field}.volumeDevices[${index}].name`;
    const pathField = `${field}.volumeDevices[${index}].devicePath`;
    const volume = volumes.get(name);
    if (name === "") errors.required(nameField);
    else if (names.has(name)) errors.invalid(nameField, name, "must be unique");
    names.add(name);
    if (volume === undefined) errors.notFound(nameField, name);
    else if (!volume.persistentVolumeClaim && !volume.ephemeral) {
      const why = "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode";
      errors.invalid(nameField, name, why);
    }
    if (path === "") errors.required(pathField);
    if (paths.has(path)) errors.invalid(pathField, path, "must be unique");
    if (hasBackstep(path)) errors.invalid(pathField, path, "can not contain backsteps ('..')");
    else paths.add(path);
    if (mounts.names.has(name)) errors.invalid(nameField, name, "must not already exist in volumeMounts");
    if (mounts.paths.has(path))
      errors.invalid(pathField, path, "must not already exist as a path in volumeMounts");
  });
}
