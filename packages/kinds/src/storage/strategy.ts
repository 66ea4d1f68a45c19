/** Create and update strategy of CSIDrivers. */
import type { KindRules } from "@quorate/schema";

/** Compat: a CSIDriver has no generation until its spec changes. */
export const csiDriverStrategy: KindRules = {
  generationOf: ["spec"],
  prepareCreate(driver) {
    delete driver.metadata.generation;
  },
};
