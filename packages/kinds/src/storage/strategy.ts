/** Create and update strategies of CSIDrivers and CSINodes. */
import { semanticEqual } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import type { CSIDriver, CSINode } from "@quorate/schema/api/storage/v1";

/** Compat: a create leaves a CSIDriver's generation as it is sent, so it has none until its spec changes. */
export const csiDriverStrategy: KindRules<CSIDriver> = {
  prepareUpdate({ metadata, spec }, current) {
    if (!semanticEqual(spec, current.spec)) metadata.generation = (current.metadata.generation ?? 0) + 1;
  },
};

function storeEmptyAsNull({ spec }: CSINode): void {
  if (spec.drivers?.length === 0) spec.drivers = null;
  for (const driver of spec.drivers ?? []) if (driver.topologyKeys?.length === 0) driver.topologyKeys = null;
}

/** A status write changes nothing else. Compat: empty lists come back as null. */
export const csiNodeStrategy: KindRules<CSINode> = {
  statusResetsMetadata: true,
  prepareCreate: storeEmptyAsNull,
  prepareUpdate: storeEmptyAsNull,
};
