/** The built-in API groups that have hand-written rules, each in the folder of its name. */

import { admissionregistrationGroup } from "./admissionregistration/kinds.ts";
import type { ApiGroup, KindEntry } from "./api-group.ts";
import { apiextensionsGroup } from "./apiextensions/kinds.ts";
import { apiregistrationGroup } from "./apiregistration/kinds.ts";
import { apiserverinternalGroup } from "./apiserverinternal/kinds.ts";
import { appsGroup } from "./apps/kinds.ts";
import { authenticationGroup } from "./authentication/kinds.ts";
import { autoscalingGroup } from "./autoscaling/kinds.ts";
import { batchGroup } from "./batch/kinds.ts";
import { certificatesGroup } from "./certificates/kinds.ts";
import { coordinationGroup } from "./coordination/kinds.ts";
import { coreGroup } from "./core/kinds.ts";
import { discoveryGroup } from "./discovery/kinds.ts";
import { eventsGroup } from "./events/kinds.ts";
import { flowcontrolGroup } from "./flowcontrol/kinds.ts";
import { lifecycleGroup } from "./lifecycle/kinds.ts";
import { networkingGroup } from "./networking/kinds.ts";
import { nodeGroup } from "./node/kinds.ts";
import { policyGroup } from "./policy/kinds.ts";
import { rbacGroup } from "./rbac/kinds.ts";
import { resourceGroup } from "./resource/kinds.ts";
import { schedulingGroup } from "./scheduling/kinds.ts";
import { storageGroup } from "./storage/kinds.ts";
import { storagemigrationGroup } from "./storagemigration/kinds.ts";

/** Groups that are not listed have only what the generated tables give them. */
export const API_GROUPS: readonly ApiGroup[] = [
  admissionregistrationGroup,
  apiextensionsGroup,
  apiregistrationGroup,
  apiserverinternalGroup,
  appsGroup,
  authenticationGroup,
  autoscalingGroup,
  batchGroup,
  certificatesGroup,
  coordinationGroup,
  coreGroup,
  discoveryGroup,
  eventsGroup,
  flowcontrolGroup,
  lifecycleGroup,
  networkingGroup,
  nodeGroup,
  policyGroup,
  rbacGroup,
  resourceGroup,
  schedulingGroup,
  storageGroup,
  storagemigrationGroup,
];

const groupsByName = new Map(API_GROUPS.map((group) => [group.name, group]));

/** The entry of a built-in kind; an empty one if its group does not list it. */
export function kindEntryOf({ group, kind }: { readonly group: string; readonly kind: string }): KindEntry {
  const kinds = groupsByName.get(group)?.kinds;
  return kinds !== undefined && Object.hasOwn(kinds, kind) ? kinds[kind]! : {};
}
