/** The kinds of the networking.k8s.io API group. */

import { checkCanonicalIp } from "@quorate/object";
import type {
  Ingress,
  IngressClass,
  IPAddress,
  NetworkPolicy,
  ServiceCIDR,
} from "@quorate/schema/api/networking/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { validateLoadBalancerStatus } from "../core/service/validation.ts";
import { loadBalancerWarnings } from "../core/service/warnings.ts";
import {
  ingressCells,
  ingressClassCells,
  ipAddressCells,
  networkPolicyCells,
  serviceCidrCells,
} from "./columns.ts";
import { networkingDefaults } from "./defaults.ts";
import {
  validateIpAddress,
  validateIpAddressUpdate,
  validateServiceCidr,
  validateServiceCidrUpdate,
} from "./validation/addresses.ts";
import {
  validateIngress,
  validateIngressClass,
  validateIngressClassUpdate,
  validateIngressUpdate,
} from "./validation/ingress.ts";
import { validateNetworkPolicy, validateNetworkPolicyUpdate } from "./validation/network-policy.ts";
import { ingressWarnings, networkPolicyWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const networkingGroup: ApiGroup = {
  name: "networking.k8s.io",
  kinds: {
    IPAddress: defineKind<IPAddress>({
      checksNameOnUpdate: true,
      checkName: checkCanonicalIp,
      validate: validateIpAddress,
      validateUpdate: validateIpAddressUpdate,
      columns: "Name/name ParentRef",
      cells: ipAddressCells,
    }),
    Ingress: defineKind<Ingress>({
      checksNameOnUpdate: true,
      generationOf: ["spec"],
      validate: validateIngress,
      validateUpdate: validateIngressUpdate,
      validateStatus: validateLoadBalancerStatus,
      warnings: ingressWarnings,
      statusWarnings: loadBalancerWarnings,
      columns: "Name/name Class Hosts Address Ports Age",
      cells: ingressCells,
    }),
    IngressClass: defineKind<IngressClass>({
      checksNameOnUpdate: true,
      generationOf: ["spec"],
      validate: validateIngressClass,
      validateUpdate: validateIngressClassUpdate,
      columns: "Name/name Controller Parameters Age",
      cells: ingressClassCells,
      printedBefore: {
        change: "DetailedCells",
        cells: (object, nowMs) => ingressClassCells(object, nowMs).with(0, object.metadata.name),
      },
    }),
    NetworkPolicy: defineKind<NetworkPolicy>({
      generationOf: ["spec"],
      checksNameOnUpdateBefore: "NetworkPolicyUpdateOnly",
      validate: validateNetworkPolicy,
      validateUpdate: validateNetworkPolicyUpdate,
      warnings: networkPolicyWarnings,
      columns: "Name/name Pod-Selector Age",
      cells: networkPolicyCells,
    }),
    ServiceCIDR: defineKind<ServiceCIDR>({
      statusResetsMetadata: true,
      statusWipingGate: "ServiceCIDRStatusFieldWiping",
      validate: validateServiceCidr,
      validateUpdate: validateServiceCidrUpdate,
      columns: "Name/name CIDRs Age",
      cells: serviceCidrCells,
    }),
  },
  defaults: networkingDefaults,
};
