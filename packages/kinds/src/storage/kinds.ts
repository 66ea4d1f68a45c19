/** The kinds of the storage.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import {
  csiDriverCells,
  csiNodeCells,
  printStorageClasses,
  storageClassCells,
  volumeAttachmentCells,
  volumeAttributesClassCells,
} from "./columns.ts";
import { storageDefaults } from "./defaults.ts";
import { csiDriverStrategy } from "./strategy.ts";
import {
  validateCsiDriver,
  validateCsiNode,
  validateStorageCapacity,
  validateStorageCapacityUpdate,
  validateStorageClass,
  validateStorageClassUpdate,
  validateVolumeAttachment,
  validateVolumeAttachmentUpdate,
  validateVolumeAttributesClass,
  validateVolumeAttributesClassUpdate,
} from "./validation.ts";
import { csiDriverWarnings, storageClassWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const storageGroup: ApiGroup = {
  name: "storage.k8s.io",
  kinds: {
    CSIDriver: {
      ...csiDriverStrategy,
      validate: validateCsiDriver,
      warnings: csiDriverWarnings,
      columns:
        "Name/name AttachRequired:boolean PodInfoOnMount:boolean StorageCapacity:boolean TokenRequests " +
        "RequiresRepublish:boolean Modes Age",
      cells: csiDriverCells,
    },
    CSINode: {
      statusResetsMetadata: true,
      validate: validateCsiNode,
      columns: "Name/name Drivers:integer Age",
      cells: csiNodeCells,
    },
    CSIStorageCapacity: {
      validate: validateStorageCapacity,
      validateUpdate: validateStorageCapacityUpdate,
    },
    StorageClass: {
      validate: validateStorageClass,
      validateUpdate: validateStorageClassUpdate,
      warnings: storageClassWarnings,
      columns: "Name/name Provisioner ReclaimPolicy VolumeBindingMode AllowVolumeExpansion Age",
      cells: storageClassCells,
      printList: printStorageClasses,
    },
    VolumeAttachment: {
      statusResetsMetadata: true,
      validate: validateVolumeAttachment,
      validateUpdate: validateVolumeAttachmentUpdate,
      validateStatus: validateVolumeAttachmentUpdate,
      columns: "Name/name Attacher/name PV Node Attached:boolean Age",
      cells: volumeAttachmentCells,
    },
    VolumeAttributesClass: {
      validate: validateVolumeAttributesClass,
      validateUpdate: validateVolumeAttributesClassUpdate,
      columns: "Name/name DriverName Age",
      cells: volumeAttributesClassCells,
    },
  },
  defaults: storageDefaults,
};
