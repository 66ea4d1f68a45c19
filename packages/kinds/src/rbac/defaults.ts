/** Defaults of rbac.authorization.k8s.io: the group of roles and subjects. */
import { type Defaulters, fillZero } from "@quorate/schema";

/** The API group of roles, users and groups. */
export const RBAC_GROUP = "rbac.authorization.k8s.io";

/** Defaulters of rbac, by model. */
export const rbacDefaults: Defaulters = {
  "io.k8s.api.rbac.v1.RoleRef": (roleRef) => fillZero(roleRef, "apiGroup", RBAC_GROUP),
  "io.k8s.api.rbac.v1.Subject": (subject) => {
    if (subject.kind === "User" || subject.kind === "Group") fillZero(subject, "apiGroup", RBAC_GROUP);
  },
};
