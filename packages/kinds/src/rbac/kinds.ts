/** The kinds of the rbac.authorization.k8s.io API group. */

import { pathSegmentName } from "@quorate/schema";
import type { ApiGroup } from "../api-group.ts";
import { roleBindingCells } from "./columns.ts";
import { rbacDefaults } from "./defaults.ts";
import {
  validateClusterRole,
  validateClusterRoleBinding,
  validateRole,
  validateRoleBinding,
  withImmutableRole,
} from "./validation.ts";

const BINDING_COLUMNS = "Name/name Role Age Users* Groups* ServiceAccounts*";

/** The rules, columns and defaults of each kind. */
export const rbacGroup: ApiGroup = {
  name: "rbac.authorization.k8s.io",
  kinds: {
    ClusterRole: {
      checkName: pathSegmentName,
      validate: validateClusterRole,
    },
    ClusterRoleBinding: {
      checkName: pathSegmentName,
      validate: validateClusterRoleBinding,
      validateUpdate: withImmutableRole(validateClusterRoleBinding),
      columns: BINDING_COLUMNS,
      cells: roleBindingCells,
    },
    Role: {
      checkName: pathSegmentName,
      validate: validateRole,
    },
    RoleBinding: {
      checkName: pathSegmentName,
      validate: validateRoleBinding,
      validateUpdate: withImmutableRole(validateRoleBinding),
      columns: BINDING_COLUMNS,
      cells: roleBindingCells,
    },
  },
  defaults: rbacDefaults,
};
