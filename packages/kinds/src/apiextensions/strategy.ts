/** Strategy of CRDs: status.storedVersions lists every version that was ever the storage version. */

import { crdWarnings } from "@quorate/crd";
import { type KubernetesObject, objectsIn, stringIn, stringsIn } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

function rememberStoredVersion(crd: KubernetesObject): void {
  const storage = objectsIn(crd.spec, "versions").find((version) => version.storage === true);
  if (!storage) return;
  const name = stringIn(storage, "name");
  const known = stringsIn(crd.status, "storedVersions");
  if (!known.includes(name)) crd.status = { ...crd.status, storedVersions: [...known, name] };
}

export const crdStrategy: KindRules = {
  generationOf: ["spec"],
  prepareCreate: rememberStoredVersion,
  prepareUpdate: rememberStoredVersion,
  warnings: crdWarnings,
};
