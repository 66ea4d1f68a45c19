/** Defaults of CRDs. */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, fillNil, fillZero, isEmptyAt, listAt, objectOrNew } from "@quorate/schema";
import { defaultServicePort } from "../generic/defaults.ts";

function customResourceDefinition(object: JsonObject): void {
  const spec = objectOrNew(object, "spec");
  const names = objectOrNew(spec, "names");
  const kind = typeof names.kind === "string" ? names.kind : "";
  if (kind !== "") {
    fillZero(names, "singular", kind.toLowerCase());
    fillZero(names, "listKind", `${kind}List`);
  }
  fillNil(spec, "conversion", { strategy: "None" });
  const status = objectOrNew(object, "status");
  const stored = listAt(spec, "versions").find((version) => version.storage === true);
  if (isEmptyAt(status, "storedVersions") && stored?.name !== undefined)
    status.storedVersions = [stored.name];
}

/** Defaulters by OpenAPI model name. */
export const apiextensionsDefaults: Defaulters = {
  "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition":
    customResourceDefinition,
  "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference": defaultServicePort,
};
