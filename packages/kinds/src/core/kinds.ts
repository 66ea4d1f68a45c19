/** The kinds of the core API group. */
import { labelName, pathSegmentName, rfc1035LabelName } from "@quorate/schema";
import type {
  ComponentStatus,
  ConfigMap,
  Endpoints,
  Event,
  LimitRange,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  ResourceQuota,
  Secret,
  Service,
  ServiceAccount,
} from "@quorate/schema/api/core/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { validateCoreEvent } from "../events/validation.ts";
import { nameAndAgeCells } from "../generic/columns.ts";
import { componentStatusCells } from "./component-status/columns.ts";
import { CONFIG_PRINTED_FIELDS, configMapCells, secretCells } from "./config/columns.ts";
import { configDefaults } from "./config/defaults.ts";
import { secretStrategy } from "./config/strategy.ts";
import {
  validateConfigMap,
  validateConfigMapUpdate,
  validateSecret,
  validateSecretUpdate,
} from "./config/validation.ts";
import { secretWarnings } from "./config/warnings.ts";
import { EVENT_COLUMNS, eventCells } from "./event/columns.ts";
import { namespaceCells } from "./namespace/columns.ts";
import { namespaceDefaults } from "./namespace/defaults.ts";
import { namespaceStrategy } from "./namespace/strategy.ts";
import {
  validateNamespace,
  validateNamespaceFinalize,
  validateNamespaceStatus,
} from "./namespace/validation.ts";
import { NODE_PRINTED_FIELDS, nodeCells, nodeCellsWithoutArchitecture } from "./node/columns.ts";
import { nodeDefaults } from "./node/defaults.ts";
import { nodeStrategy } from "./node/strategy.ts";
import { validateNode, validateNodeStatus, validateNodeUpdate } from "./node/validation.ts";
import { nodeWarnings } from "./node/warnings.ts";
import {
  validateClaim,
  validateClaimStatus,
  validateClaimUpdate,
} from "./persistent-volume/claim-validation.ts";
import { persistentVolumeCells, persistentVolumeClaimCells } from "./persistent-volume/columns.ts";
import { persistentVolumeDefaults } from "./persistent-volume/defaults.ts";
import { persistentVolumeClaimStrategy, persistentVolumeStrategy } from "./persistent-volume/strategy.ts";
import { validatePersistentVolume, validatePersistentVolumeUpdate } from "./persistent-volume/validation.ts";
import { claimWarnings, persistentVolumeWarnings } from "./persistent-volume/warnings.ts";
import { podDefaults } from "./pod/defaults.ts";
import { podKind, podTemplateKind } from "./pod/kinds.ts";
import { resourceQuotaCells } from "./quota/columns.ts";
import { quotaDefaults } from "./quota/defaults.ts";
import { validateLimitRange } from "./quota/limit-range-validation.ts";
import { limitRangeStrategy } from "./quota/strategy.ts";
import {
  validateResourceQuota,
  validateResourceQuotaStatus,
  validateResourceQuotaUpdate,
} from "./quota/validation.ts";
import { resourceQuotaWarnings } from "./quota/warnings.ts";
import { replicationControllerDefaults } from "./replication-controller/defaults.ts";
import { replicationControllerKind } from "./replication-controller/kind.ts";
import { ENDPOINTS_PRINTED_FIELDS, endpointsCells, serviceCells } from "./service/columns.ts";
import { serviceDefaults } from "./service/defaults.ts";
import { validateEndpoints, validateEndpointsUpdate } from "./service/endpoints-validation.ts";
import { serviceStrategy } from "./service/strategy.ts";
import { validateService, validateServiceStatus, validateServiceUpdate } from "./service/validation.ts";
import { endpointsWarnings, loadBalancerWarnings, serviceWarnings } from "./service/warnings.ts";
import { serviceAccountStrategy } from "./service-account/strategy.ts";
import { serviceAccountWarnings } from "./service-account/warnings.ts";

/** The rules, columns and defaults of each kind. */
export const coreGroup: ApiGroup = {
  name: "",
  kinds: {
    ComponentStatus: defineKind<ComponentStatus>({
      columns: "Name/name Status Message Error",
      cells: componentStatusCells,
    }),
    ConfigMap: defineKind<ConfigMap>({
      checksNameOnUpdate: true,
      validate: validateConfigMap,
      validateUpdate: validateConfigMapUpdate,
      columns: "Name/name Data Age",
      cells: configMapCells,
      printedFields: CONFIG_PRINTED_FIELDS,
    }),
    Endpoints: defineKind<Endpoints>({
      checksNameOnUpdate: true,
      validate: validateEndpoints,
      validateUpdate: validateEndpointsUpdate,
      warnings: endpointsWarnings,
      columns: "Name/name Endpoints Age",
      cells: endpointsCells,
      printedFields: ENDPOINTS_PRINTED_FIELDS,
    }),
    Event: defineKind<Event>({
      checkName: pathSegmentName,
      allowsAnyFinalizer: true,
      defaultPropagation: "Unsupported",
      validate: validateCoreEvent,
      columns: EVENT_COLUMNS,
      cells: eventCells,
    }),
    LimitRange: defineKind<LimitRange>({
      checksNameOnUpdate: true,
      ...limitRangeStrategy,
      validate: validateLimitRange,
    }),
    Namespace: defineKind<Namespace>({
      checksNameOnUpdate: true,
      ...namespaceStrategy,
      validate: validateNamespace,
      validateStatus: validateNamespaceStatus,
      validateSubresource: validateNamespaceFinalize,
      columns: "Name/name Status Age",
      cells: namespaceCells,
    }),
    Node: defineKind<Node>({
      checksNameOnUpdate: true,
      ...nodeStrategy,
      validate: validateNode,
      validateUpdate: validateNodeUpdate,
      validateStatus: validateNodeStatus,
      warnings: nodeWarnings,
      columns:
        "Name/name Status Roles Age Version Internal-IP* External-IP* OS-Image* Kernel-Version* Container-Runtime*",
      cells: nodeCells,
      printedFields: NODE_PRINTED_FIELDS,
      printedBefore: { change: "DetailedCells", cells: nodeCellsWithoutArchitecture },
    }),
    PersistentVolume: defineKind<PersistentVolume>({
      checksNameOnUpdate: true,
      ...persistentVolumeStrategy,
      validate: validatePersistentVolume,
      validateUpdate: validatePersistentVolumeUpdate,
      warnings: persistentVolumeWarnings,
      columns:
        "Name/name Capacity Access_Modes Reclaim_Policy Status Claim StorageClass VolumeAttributesClass Reason Age " +
        "VolumeMode*",
      cells: persistentVolumeCells,
    }),
    PersistentVolumeClaim: defineKind<PersistentVolumeClaim>({
      checksNameOnUpdate: true,
      ...persistentVolumeClaimStrategy,
      validate: validateClaim,
      validateUpdate: validateClaimUpdate,
      validateStatus: validateClaimStatus,
      warnings: claimWarnings,
      columns:
        "Name/name Status Volume Capacity Access_Modes StorageClass VolumeAttributesClass Age VolumeMode*",
      cells: persistentVolumeClaimCells,
    }),
    Pod: podKind,
    PodTemplate: podTemplateKind,
    ReplicationController: replicationControllerKind,
    ResourceQuota: defineKind<ResourceQuota>({
      validate: validateResourceQuota,
      validateUpdate: validateResourceQuotaUpdate,
      validateStatus: validateResourceQuotaStatus,
      warnings: resourceQuotaWarnings,
      columns: "Name/name Request Limit Age",
      cells: resourceQuotaCells,
    }),
    Secret: defineKind<Secret>({
      checksNameOnUpdate: true,
      ...secretStrategy,
      validate: validateSecret,
      validateUpdate: validateSecretUpdate,
      warnings: secretWarnings,
      columns: "Name/name Type Data Age",
      cells: secretCells,
      printedFields: CONFIG_PRINTED_FIELDS,
    }),
    Service: defineKind<Service>({
      ...serviceStrategy,
      checkNameOf: (_, { gates }) =>
        gates.isEnabled("RelaxedServiceNameValidation") ? labelName : rfc1035LabelName,
      validate: validateService,
      validateUpdate: validateServiceUpdate,
      validateStatus: validateServiceStatus,
      warnings: serviceWarnings,
      statusWarnings: loadBalancerWarnings,
      columns: "Name/name Type Cluster-IP External-IP Port(s) Age Selector*",
      cells: serviceCells,
    }),
    ServiceAccount: defineKind<ServiceAccount>({
      checksNameOnUpdate: true,
      ...serviceAccountStrategy,
      warnings: serviceAccountWarnings,
      columns: "Name/name Age",
      cells: nameAndAgeCells,
      printedBefore: {
        change: "SecretsColumnRemoved",
        columns: "Name/name Secrets Age",
        cells: (account, nowMs) =>
          nameAndAgeCells(account, nowMs).toSpliced(1, 0, account.secrets?.length ?? 0),
      },
    }),
  },
  defaults: {
    ...podDefaults,
    ...replicationControllerDefaults,
    ...serviceDefaults,
    ...configDefaults,
    ...persistentVolumeDefaults,
    ...namespaceDefaults,
    ...nodeDefaults,
    ...quotaDefaults,
  },
};
