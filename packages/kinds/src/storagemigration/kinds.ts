/** The kinds of the storagemigration.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import { storageVersionMigrationCells } from "./columns.ts";
import { validateMigrationStatus } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const storagemigrationGroup: ApiGroup = {
  name: "storagemigration.k8s.io",
  kinds: {
    StorageVersionMigration: {
      statusResetsMetadata: true,
      validateStatus: validateMigrationStatus,
      columns: "Name Resource Status",
      cells: storageVersionMigrationCells,
    },
  },
};
