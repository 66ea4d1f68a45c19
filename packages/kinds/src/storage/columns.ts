/** Printer columns of StorageClasses, VolumeAttachments and the CSI kinds. */
import {
  fieldOf,
  hasField,
  isTrueIn,
  type KubernetesObject,
  listIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { PrintedList } from "@quorate/schema";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

const DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
const BETA_DEFAULT_CLASS = "storageclass.beta.kubernetes.io/is-default-class";

/** The class that claims without one get: the newest of the default classes, then the first by name. */
function effectiveDefaultClass(classes: readonly KubernetesObject[]): string {
  let best: KubernetesObject | undefined;
  for (const candidate of classes) {
    const { annotations } = candidate.metadata;
    if (annotations?.[DEFAULT_CLASS] !== "true" && annotations?.[BETA_DEFAULT_CLASS] !== "true") continue;
    if (!best || isBefore(candidate, best)) best = candidate;
  }
  return best?.metadata.name ?? "";
}

function isBefore(a: KubernetesObject, b: KubernetesObject): boolean {
  const [aTime, bTime] = [a.metadata.creationTimestamp ?? "", b.metadata.creationTimestamp ?? ""];
  return aTime === bTime ? nameOf(a) < nameOf(b) : aTime > bTime;
}

/** The cells of a StorageClass, in the order of its columns. */
export function storageClassCells(object: KubernetesObject, nowMs: number, defaultClass = ""): unknown[] {
  const name = nameOf(object);
  return [
    defaultClass !== "" && name === defaultClass ? `${name} (default)` : name,
    stringIn(object, "provisioner"),
    hasField(object, "reclaimPolicy") ? stringIn(object, "reclaimPolicy") : "Delete",
    hasField(object, "volumeBindingMode") ? stringIn(object, "volumeBindingMode") : "Immediate",
    isTrueIn(object, "allowVolumeExpansion"),
    ageCell(object, nowMs),
  ];
}

/** The cells of a VolumeAttributesClass, in the order of its columns. */
export const volumeAttributesClassCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object, "driverName"),
  ageCell(object, nowMs),
];

/** The cells of a VolumeAttachment, in the order of its columns. */
export const volumeAttachmentCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object.spec, "attacher"),
  stringIn(objectIn(object.spec, "source"), "persistentVolumeName"),
  stringIn(object.spec, "nodeName"),
  isTrueIn(object.status, "attached"),
  ageCell(object, nowMs),
];

/** The cells of a CSINode, in the order of its columns. */
export const csiNodeCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  listIn(object.spec, "drivers").length,
  ageCell(object, nowMs),
];

/** The cells of a CSIDriver, in the order of its columns. */
export const csiDriverCells: CellPrinter = (object, nowMs) => {
  const { spec } = object;
  const audiences = objectsIn(spec, "tokenRequests").map((request) => stringIn(request, "audience"));
  return [
    nameOf(object),
    fieldOf(spec, "attachRequired") !== false,
    isTrueIn(spec, "podInfoOnMount"),
    isTrueIn(spec, "storageCapacity"),
    hasField(spec, "tokenRequests") ? audiences.join(",") : "<unset>",
    isTrueIn(spec, "requiresRepublish"),
    stringsIn(spec, "volumeLifecycleModes").join(",") || "<none>",
    ageCell(object, nowMs),
  ];
};

/** Only the effective default StorageClass is marked, so a row depends on the whole list. */
export function printStorageClasses(objects: readonly KubernetesObject[], nowMs: number): PrintedList {
  const name = effectiveDefaultClass(objects);
  return { objects, cells: objects.map((object) => storageClassCells(object, nowMs, name)) };
}
