/** Printer columns of StorageVersionMigrations. */

import { objectIn, objectsIn, stringIn } from "@quorate/object";
import { type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a StorageVersionMigration, in the order of its columns. */
export const storageVersionMigrationCells: CellPrinter = (object) => {
  const resource = objectIn(object.spec, "resource");
  const group = stringIn(resource, "group");
  const name = stringIn(resource, "resource");
  let status = "Unknown";
  for (const condition of objectsIn(object.status, "conditions")) {
    const type = stringIn(condition, "type");
    const counts = type === "Running" || type === "Failed" || type === "Succeeded";
    if (counts && condition.status === "True") status = type;
  }
  return [nameOf(object), group === "" ? name : `${name}.${group}`, status];
};
