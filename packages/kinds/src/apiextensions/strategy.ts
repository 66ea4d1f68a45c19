/** Strategy of CRDs: status.storedVersions lists every version that was ever the storage version. */

import { definitionWarnings } from "@quorate/crd";
import { type KubernetesObject, objectsIn, stringIn, stringsIn } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

function rememberStoredVersion(definition: KubernetesObject): void {
  const storage = objectsIn(definition.spec, "versions").find((version) => version.storage === true);
  if (!storage) return;
  const name = stringIn(storage, "name");
  const known = stringsIn(definition.status, "storedVersions");
  if (!known.includes(name)) definition.status = { ...definition.status, storedVersions: [...known, name] };
}

export const crdStrategy: KindRules = {
  generationOf: ["spec"],
  prepareCreate: rememberStoredVersion,
  prepareUpdate: rememberStoredVersion,
  warnings: definitionWarnings,
};
