/** Printer columns of RBAC roles and bindings. */

import { objectIn, objectsIn, stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a RoleBinding, in the order of its columns. */
export const roleBindingCells: CellPrinter = (object, nowMs) => {
  const role = objectIn(object, "roleRef");
  const subjects = objectsIn(object, "subjects");
  const namesOf = (kind: string) => subjects.filter((subject) => subject.kind === kind);
  return [
    nameOf(object),
    `${stringIn(role, "kind")}/${stringIn(role, "name")}`,
    ageCell(object, nowMs),
    namesOf("User")
      .map((subject) => stringIn(subject, "name"))
      .join(", "),
    namesOf("Group")
      .map((subject) => stringIn(subject, "name"))
      .join(", "),
    namesOf("ServiceAccount")
      .map((subject) => `${stringIn(subject, "namespace")}/${stringIn(subject, "name")}`)
      .join(", "),
  ];
};
