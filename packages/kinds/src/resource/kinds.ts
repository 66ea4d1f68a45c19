/** The kinds of the resource.k8s.io API group. */
import { subdomainName } from "@quorate/schema";
import type {
  DeviceClass,
  DeviceTaintRule,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
} from "@quorate/schema/api/resource/v1";
import type { ResourcePoolStatusRequest } from "@quorate/schema/api/resource/v1alpha3";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { nameAndAgeCells } from "../generic/columns.ts";
import { longName } from "../generic/long-name.ts";
import { deviceTaintRuleCells, poolRequestCells, resourceClaimCells, resourceSliceCells } from "./columns.ts";
import { resourceConversions } from "./conversion.ts";
import { resourceDefaults } from "./defaults.ts";
import {
  dropDeallocatedDevices,
  prepareTaintRuleUpdate,
  sliceWarnings,
  taintRuleWarnings,
} from "./strategy.ts";
import {
  validateClaim,
  validateClaimUpdate,
  validateTemplate,
  validateTemplateUpdate,
} from "./validation/claim.ts";
import { validateClaimStatus } from "./validation/claim-status.ts";
import {
  validateDeviceClass,
  validatePoolRequestStatus,
  validateTaintRule,
  validateTaintRuleStatus,
} from "./validation/class-and-rules.ts";
import { validateSlice } from "./validation/slice.ts";

/** The rules, columns and defaults of each kind. Admin access is checked by `ClaimAccess` of `admission`. */
export const resourceGroup: ApiGroup = {
  name: "resource.k8s.io",
  kinds: {
    DeviceClass: defineKind<DeviceClass>({
      checkNameOf: (_class, { gates }) => (gates.hasChange("DeviceClassLongName") ? longName : subdomainName),
      checksNameOnUpdateBefore: "DeviceClassLongName",
      generationOf: ["spec"],
      validate: (deviceClass, context) => validateDeviceClass(deviceClass, undefined, context),
      validateUpdate: validateDeviceClass,
      columns: "Name/name Age",
      cells: nameAndAgeCells,
    }),
    DeviceTaintRule: defineKind<DeviceTaintRule>({
      generationOf: ["spec"],
      statusResetsMetadata: true,
      prepareUpdate: prepareTaintRuleUpdate,
      validate: (rule, context) => validateTaintRule(rule, undefined, context),
      validateUpdate: validateTaintRule,
      validateStatus: validateTaintRuleStatus,
      warnings: taintRuleWarnings,
      columns: "Name/name Key Value Effect TimeAdded Age",
      cells: deviceTaintRuleCells,
    }),
    ResourceClaim: defineKind<ResourceClaim>({
      checksNameOnUpdate: true,
      statusResetsMetadata: true,
      prepareSubresource: { status: dropDeallocatedDevices },
      validate: validateClaim,
      validateUpdate: validateClaimUpdate,
      validateStatus: validateClaimStatus,
      columns: "Name/name State Age",
      cells: resourceClaimCells,
    }),
    ResourceClaimTemplate: defineKind<ResourceClaimTemplate>({
      checksNameOnUpdate: true,
      validate: validateTemplate,
      validateUpdate: validateTemplateUpdate,
      columns: "Name/name Age",
      cells: nameAndAgeCells,
    }),
    ResourcePoolStatusRequest: defineKind<ResourcePoolStatusRequest>({
      startsWithoutStatus: true,
      statusResetsMetadata: true,
      validateStatus: validatePoolRequestStatus,
      columns: "Name/name Driver Total Available Allocated Unavailable Errors Pools:integer Status Completed",
      cells: poolRequestCells,
    }),
    ResourceSlice: defineKind<ResourceSlice>({
      generationOf: ["spec"],
      validate: (slice, context) => validateSlice(slice, undefined, context),
      validateUpdate: validateSlice,
      warnings: sliceWarnings,
      columns: "Name/name Node Driver Pool Age",
      cells: resourceSliceCells,
    }),
  },
  defaults: resourceDefaults,
  conversions: resourceConversions,
};
