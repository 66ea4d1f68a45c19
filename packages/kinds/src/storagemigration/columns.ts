/** Printer columns of StorageVersionMigrations. */
import type { StorageVersionMigration } from "@quorate/schema/api/storagemigration/v1";
import { type CellPrinter, nameOf } from "../generic/columns.ts";

const STATES = ["Running", "Failed", "Succeeded"];

/** The cells of a StorageVersionMigration, in the order of its columns. */
export const storageVersionMigrationCells: CellPrinter<StorageVersionMigration> = (migration) => {
  const { group, resource } = migration.spec.resource;
  const state = migration.status.conditions?.findLast(
    ({ type, status }) => status === "True" && STATES.includes(type),
  );
  return [nameOf(migration), group === "" ? resource : `${resource}.${group}`, state?.type ?? "Unknown"];
};
