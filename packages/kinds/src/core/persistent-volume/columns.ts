/** Printer columns of PersistentVolumes and PersistentVolumeClaims. */
import { fieldOf, hasField, type KubernetesObject, objectIn, stringIn, stringsIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";

const MODES: readonly (readonly [string, string])[] = [
  ["ReadWriteOnce", "RWO"],
  ["ReadOnlyMany", "ROX"],
  ["ReadWriteMany", "RWX"],
  ["ReadWriteOncePod", "RWOP"],
];
const BETA_CLASS = "volume.beta.kubernetes.io/storage-class";

function modesText(modes: readonly string[]): string {
  return MODES.filter(([mode]) => modes.includes(mode))
    .map(([, short]) => short)
    .join(",");
}

/** The legacy annotation takes precedence over the field. */
function classOf(object: KubernetesObject): string {
  return object.metadata.annotations?.[BETA_CLASS] ?? stringIn(object.spec, "storageClassName");
}

function orUnset(value: unknown, key: string): string {
  return hasField(value, key) ? stringIn(value, key) : "<unset>";
}

function phaseOf(object: KubernetesObject): string {
  return object.metadata.deletionTimestamp ? "Terminating" : stringIn(object.status, "phase");
}

/** The cells of a PersistentVolume, in the order of its columns. */
export const persistentVolumeCells: CellPrinter = (object, nowMs) => {
  const spec = object.spec ?? {};
  const claim = objectIn(spec, "claimRef");
  return [
    nameOf(object),
    String(fieldOf(objectIn(spec, "capacity"), "storage") ?? "0"),
    modesText(stringsIn(spec, "accessModes")),
    stringIn(spec, "persistentVolumeReclaimPolicy"),
    phaseOf(object),
    hasField(spec, "claimRef") ? `${stringIn(claim, "namespace")}/${stringIn(claim, "name")}` : "",
    classOf(object),
    orUnset(spec, "volumeAttributesClassName"),
    stringIn(object.status, "reason"),
    ageCell(object, nowMs),
    orUnset(spec, "volumeMode"),
  ];
};

/** The cells of a PersistentVolumeClaim, in the order of its columns. */
export const persistentVolumeClaimCells: CellPrinter = (object, nowMs) => {
  const spec = object.spec ?? {};
  const volume = stringIn(spec, "volumeName");
  const isBound = volume !== "";
  return [
    nameOf(object),
    phaseOf(object),
    volume,
    isBound ? String(fieldOf(objectIn(object.status, "capacity"), "storage") ?? "0") : "",
    isBound ? modesText(stringsIn(object.status, "accessModes")) : "",
    classOf(object),
    orUnset(spec, "volumeAttributesClassName"),
    ageCell(object, nowMs),
    orUnset(spec, "volumeMode"),
  ];
};
