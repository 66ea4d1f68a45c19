/** The kinds of the resource.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import { nameAndAgeCells } from "../generic/columns.ts";
import { deviceTaintRuleCells, resourceClaimCells, resourceSliceCells } from "./columns.ts";
import { resourceDefaults } from "./defaults.ts";
import { deviceTaintRuleStrategy } from "./strategy.ts";
import { validateDeviceTaintRuleStatus, validateResourceClaimStatus } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const resourceGroup: ApiGroup = {
  name: "resource.k8s.io",
  kinds: {
    DeviceClass: {
      generationOf: ["spec"],
      columns: "Name/name Age",
      cells: nameAndAgeCells,
    },
    DeviceTaintRule: {
      ...deviceTaintRuleStrategy,
      validateStatus: validateDeviceTaintRuleStatus,
      columns: "Name/name Key Value Effect TimeAdded Age",
      cells: deviceTaintRuleCells,
    },
    ResourceClaim: {
      statusResetsMetadata: true,
      validateStatus: validateResourceClaimStatus,
      columns: "Name/name State Age",
      cells: resourceClaimCells,
    },
    ResourceClaimTemplate: {
      columns: "Name/name Age",
      cells: nameAndAgeCells,
    },
    ResourceSlice: {
      generationOf: ["spec"],
      columns: "Name/name Node Driver Pool Age",
      cells: resourceSliceCells,
    },
  },
  defaults: resourceDefaults,
};
