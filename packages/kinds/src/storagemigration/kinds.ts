/** The kinds of the storagemigration.k8s.io API group. */
import type { StorageVersionMigration } from "@quorate/schema/api/storagemigration/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { storageVersionMigrationCells } from "./columns.ts";
import { storagemigrationConversions } from "./conversion.ts";
import { validateMigration, validateMigrationStatus } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const storagemigrationGroup: ApiGroup = {
  name: "storagemigration.k8s.io",
  kinds: {
    StorageVersionMigration: defineKind<StorageVersionMigration>({
      checksNameOnUpdate: true,
      statusResetsMetadata: true,
      validate: (migration, context) => validateMigration(migration, undefined, context),
      validateUpdate: validateMigration,
      validateStatus: validateMigrationStatus,
      columns: "Name Resource Status",
      cells: storageVersionMigrationCells,
    }),
  },
  conversions: storagemigrationConversions,
};
