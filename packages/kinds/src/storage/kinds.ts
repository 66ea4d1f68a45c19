/** The kinds of the storage.k8s.io API group. */

import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  VolumeAttachment,
  VolumeAttributesClass,
} from "@quorate/schema/api/storage/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import {
  csiDriverCells,
  csiNodeCells,
  earlierStorageClassCells,
  printStorageClasses,
  storageClassCells,
  volumeAttachmentCells,
  volumeAttributesClassCells,
} from "./columns.ts";
import { storageDefaults } from "./defaults.ts";
import { csiDriverStrategy, csiNodeStrategy } from "./strategy.ts";
import {
  validateStorageClass,
  validateStorageClassUpdate,
  validateVolumeAttributesClass,
  validateVolumeAttributesClassUpdate,
} from "./validation/classes.ts";
import {
  validateCsiDriver,
  validateCsiDriverUpdate,
  validateCsiNode,
  validateCsiNodeStatus,
  validateCsiNodeUpdate,
  validateStorageCapacity,
  validateStorageCapacityUpdate,
} from "./validation/csi.ts";
import { validateVolumeAttachment, validateVolumeAttachmentUpdate } from "./validation/volume-attachment.ts";
import { csiDriverWarnings, storageCapacityWarnings, storageClassWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const storageGroup: ApiGroup = {
  name: "storage.k8s.io",
  kinds: {
    CSIDriver: defineKind<CSIDriver>({
      ...csiDriverStrategy,
      validate: validateCsiDriver,
      validateUpdate: validateCsiDriverUpdate,
      warnings: csiDriverWarnings,
      columns:
        "Name/name AttachRequired:boolean PodInfoOnMount:boolean StorageCapacity:boolean TokenRequests " +
        "RequiresRepublish:boolean Modes Age",
      cells: csiDriverCells,
    }),
    CSINode: defineKind<CSINode>({
      checksNameOnUpdate: true,
      ...csiNodeStrategy,
      validate: validateCsiNode,
      validateUpdate: validateCsiNodeUpdate,
      validateStatus: validateCsiNodeStatus,
      columns: "Name/name Drivers:integer Age",
      cells: csiNodeCells,
    }),
    CSIStorageCapacity: defineKind<CSIStorageCapacity>({
      checksNameOnUpdate: true,
      validate: validateStorageCapacity,
      validateUpdate: validateStorageCapacityUpdate,
      warnings: storageCapacityWarnings,
    }),
    StorageClass: defineKind<StorageClass>({
      checksNameOnUpdate: true,
      validate: validateStorageClass,
      validateUpdate: validateStorageClassUpdate,
      warnings: storageClassWarnings,
      columns: "Name/name Provisioner ReclaimPolicy VolumeBindingMode AllowVolumeExpansion Age",
      cells: storageClassCells,
      printList: printStorageClasses,
      printedBefore: {
        change: "EffectiveDefaultClass",
        cells: earlierStorageClassCells,
        printList: undefined,
      },
    }),
    VolumeAttachment: defineKind<VolumeAttachment>({
      checksNameOnUpdate: true,
      statusResetsMetadata: true,
      validate: validateVolumeAttachment,
      validateUpdate: validateVolumeAttachmentUpdate,
      validateStatus: validateVolumeAttachmentUpdate,
      columns: "Name/name Attacher/name PV Node Attached:boolean Age",
      cells: volumeAttachmentCells,
    }),
    VolumeAttributesClass: defineKind<VolumeAttributesClass>({
      checksNameOnUpdate: true,
      validate: validateVolumeAttributesClass,
      validateUpdate: validateVolumeAttributesClassUpdate,
      columns: "Name/name DriverName Age",
      cells: volumeAttributesClassCells,
    }),
  },
  defaults: storageDefaults,
};
