/** The kinds of the rbac.authorization.k8s.io API group. */
import { pathSegmentName } from "@quorate/schema";
import type { ClusterRole, Role, RoleBinding } from "@quorate/schema/api/rbac/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import { roleBindingCells } from "./columns.ts";
import { RBAC_GROUP, rbacDefaults } from "./defaults.ts";
import { validateBinding, validateClusterRole, validateRole } from "./validation.ts";

/** Compat: an empty list comes back as null. */
function storeEmptyAsNull(role: Role): void {
  if (role.rules?.length === 0) role.rules = null;
}

const roleStrategy = {
  checkName: pathSegmentName,
  prepareCreate: storeEmptyAsNull,
  prepareUpdate: storeEmptyAsNull,
};

const bindingKind = (isNamespaced: boolean) =>
  defineKind<RoleBinding>({
    checkName: pathSegmentName,
    ...onCreateAndUpdate<RoleBinding>((binding, current) => validateBinding(binding, current, isNamespaced)),
    columns: "Name/name Role Age Users* Groups* ServiceAccounts*",
    cells: roleBindingCells,
  });

/** The rules, columns and defaults of each kind. */
export const rbacGroup: ApiGroup = {
  name: RBAC_GROUP,
  kinds: {
    ClusterRole: defineKind<ClusterRole>({ ...roleStrategy, validate: validateClusterRole }),
    ClusterRoleBinding: bindingKind(false),
    Role: defineKind<Role>({ ...roleStrategy, validate: validateRole }),
    RoleBinding: bindingKind(true),
  },
  defaults: rbacDefaults,
};
