/** Printer columns of RBAC bindings. */
import type { RoleBinding, Subject } from "@quorate/schema/api/rbac/v1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a RoleBinding or ClusterRoleBinding, in the order of its columns. */
export const roleBindingCells: CellPrinter<RoleBinding> = (binding, nowMs) => {
  const { roleRef, subjects = [] } = binding;
  const names = (kind: string, show = ({ name }: Subject) => name) =>
    subjects
      .filter((subject) => subject.kind === kind)
      .map(show)
      .join(", ");
  return [
    nameOf(binding),
    `${roleRef.kind}/${roleRef.name}`,
    ageCell(binding, nowMs),
    names("User"),
    names("Group"),
    names("ServiceAccount", ({ namespace = "", name }) => `${namespace}/${name}`),
  ];
};
