/** Printer columns of StorageClasses, VolumeAttachments and the CSI kinds. */
import type { PrintedList } from "@quorate/schema";
import type {
  CSIDriver,
  CSINode,
  StorageClass,
  VolumeAttachment,
  VolumeAttributesClass,
} from "@quorate/schema/api/storage/v1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

const DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
const BETA_DEFAULT_CLASS = "storageclass.beta.kubernetes.io/is-default-class";

/** The class that claims without one get: the newest of the default classes, then the first by name. */
function effectiveDefaultClass(classes: readonly StorageClass[]): string {
  let best: StorageClass | undefined;
  for (const candidate of classes) {
    const { annotations } = candidate.metadata;
    if (annotations?.[DEFAULT_CLASS] !== "true" && annotations?.[BETA_DEFAULT_CLASS] !== "true") continue;
    if (!best || isBefore(candidate, best)) best = candidate;
  }
  return best?.metadata.name ?? "";
}

function isBefore(a: StorageClass, b: StorageClass): boolean {
  const [aTime, bTime] = [a.metadata.creationTimestamp ?? "", b.metadata.creationTimestamp ?? ""];
  return aTime === bTime ? nameOf(a) < nameOf(b) : aTime > bTime;
}

/** The cells of a StorageClass, in the order of its columns. */
export function storageClassCells(object: StorageClass, nowMs: number, defaultClass = ""): unknown[] {
  const name = nameOf(object);
  return [
    defaultClass !== "" && name === defaultClass ? `${name} (default)` : name,
    object.provisioner,
    object.reclaimPolicy ?? "Delete",
    object.volumeBindingMode ?? "Immediate",
    object.allowVolumeExpansion ?? false,
    ageCell(object, nowMs),
  ];
}

/** The cells in releases that mark each class with the annotation. */
export const earlierStorageClassCells: CellPrinter<StorageClass> = (object, nowMs) =>
  storageClassCells(object, nowMs, effectiveDefaultClass([object]));

/** Only the effective default StorageClass is marked, so a row depends on the whole list. */
export function printStorageClasses(objects: readonly StorageClass[], nowMs: number): PrintedList {
  const name = effectiveDefaultClass(objects);
  return { objects, cells: objects.map((object) => storageClassCells(object, nowMs, name)) };
}

/** The cells of a VolumeAttributesClass, in the order of its columns. */
export const volumeAttributesClassCells: CellPrinter<VolumeAttributesClass> = (object, nowMs) => [
  nameOf(object),
  object.driverName,
  ageCell(object, nowMs),
];

/** The cells of a VolumeAttachment, in the order of its columns. */
export const volumeAttachmentCells: CellPrinter<VolumeAttachment> = (object, nowMs) => [
  nameOf(object),
  object.spec.attacher,
  object.spec.source.persistentVolumeName ?? "",
  object.spec.nodeName,
  object.status.attached,
  ageCell(object, nowMs),
];

/** The cells of a CSINode, in the order of its columns. */
export const csiNodeCells: CellPrinter<CSINode> = (object, nowMs) => [
  nameOf(object),
  object.spec.drivers?.length ?? 0,
  ageCell(object, nowMs),
];

/** The cells of a CSIDriver, in the order of its columns. */
export const csiDriverCells: CellPrinter<CSIDriver> = (driver, nowMs) => {
  const { spec } = driver;
  return [
    nameOf(driver),
    spec.attachRequired ?? true,
    spec.podInfoOnMount ?? false,
    spec.storageCapacity ?? false,
    spec.tokenRequests?.map(({ audience }) => audience).join(",") ?? "<unset>",
    spec.requiresRepublish ?? false,
    spec.volumeLifecycleModes?.join(",") || "<none>",
    ageCell(driver, nowMs),
  ];
};
