/** Printer columns of PersistentVolumes and PersistentVolumeClaims. */
import type { PersistentVolume, PersistentVolumeClaim } from "@quorate/schema/api/core/v1";
import { ageCell, type CellPrinter, nameOf } from "../../generic/columns.ts";
import { CLASS_ANNOTATION } from "./strategy.ts";

const MODES: readonly (readonly [string, string])[] = [
  ["ReadWriteOnce", "RWO"],
  ["ReadOnlyMany", "ROX"],
  ["ReadWriteMany", "RWX"],
  ["ReadWriteOncePod", "RWOP"],
];

function modesText(modes: readonly string[] = []): string {
  return MODES.filter(([mode]) => modes.includes(mode))
    .map(([, short]) => short)
    .join(",");
}

function classOf({ metadata, spec }: PersistentVolume | PersistentVolumeClaim): string {
  return metadata.annotations?.[CLASS_ANNOTATION] ?? spec.storageClassName ?? "";
}

function phaseOf({ metadata, status }: PersistentVolume | PersistentVolumeClaim): string {
  return metadata.deletionTimestamp ? "Terminating" : (status?.phase ?? "");
}

/** The cells of a PersistentVolume, in the order of its columns. */
export const persistentVolumeCells: CellPrinter<PersistentVolume> = (volume, nowMs) => {
  const { spec, status } = volume;
  return [
    nameOf(volume),
    spec.capacity?.storage ?? "0",
    modesText(spec.accessModes),
    spec.persistentVolumeReclaimPolicy ?? "",
    phaseOf(volume),
    spec.claimRef ? `${spec.claimRef.namespace ?? ""}/${spec.claimRef.name ?? ""}` : "",
    classOf(volume),
    spec.volumeAttributesClassName ?? "<unset>",
    status?.reason ?? "",
    ageCell(volume, nowMs),
    spec.volumeMode ?? "<unset>",
  ];
};

/** The cells of a PersistentVolumeClaim, in the order of its columns. */
export const persistentVolumeClaimCells: CellPrinter<PersistentVolumeClaim> = (claim, nowMs) => {
  const { spec, status } = claim;
  return [
    nameOf(claim),
    phaseOf(claim),
    spec.volumeName ?? "",
    spec.volumeName ? (status?.capacity?.storage ?? "0") : "",
    spec.volumeName ? modesText(status?.accessModes) : "",
    classOf(claim),
    spec.volumeAttributesClassName ?? "<unset>",
    ageCell(claim, nowMs),
    spec.volumeMode ?? "<unset>",
  ];
};
