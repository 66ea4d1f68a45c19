/** The kinds of the networking.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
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
  addressName,
  validateIngress,
  validateIngressClass,
  validateIngressClassUpdate,
  validateIngressUpdate,
  validateIpAddress,
  validateIpAddressUpdate,
  validateNetworkPolicy,
  validateNetworkPolicyUpdate,
  validateServiceCidr,
  validateServiceCidrUpdate,
} from "./validation.ts";
import { ingressWarnings, networkPolicyWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const networkingGroup: ApiGroup = {
  name: "networking.k8s.io",
  kinds: {
    IPAddress: {
      checkName: addressName,
      validate: validateIpAddress,
      validateUpdate: validateIpAddressUpdate,
      columns: "Name/name ParentRef",
      cells: ipAddressCells,
    },
    Ingress: {
      generationOf: ["spec"],
      validate: validateIngress,
      validateUpdate: validateIngressUpdate,
      validateStatus: validateLoadBalancerStatus,
      warnings: ingressWarnings,
      statusWarnings: loadBalancerWarnings,
      columns: "Name/name Class Hosts Address Ports Age",
      cells: ingressCells,
    },
    IngressClass: {
      generationOf: ["spec"],
      validate: validateIngressClass,
      validateUpdate: validateIngressClassUpdate,
      columns: "Name/name Controller Parameters Age",
      cells: ingressClassCells,
    },
    NetworkPolicy: {
      generationOf: ["spec"],
      validate: validateNetworkPolicy,
      validateUpdate: validateNetworkPolicyUpdate,
      warnings: networkPolicyWarnings,
      columns: "Name/name Pod-Selector Age",
      cells: networkPolicyCells,
    },
    ServiceCIDR: {
      statusResetsMetadata: true,
      validate: validateServiceCidr,
      validateUpdate: validateServiceCidrUpdate,
      columns: "Name/name CIDRs Age",
      cells: serviceCidrCells,
    },
  },
  defaults: networkingDefaults,
};
