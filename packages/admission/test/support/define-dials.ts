/** A custom resource with two versions. */
import type { JsonObject } from "@quorate/object";
import { SERVER_WRITER } from "../../src/plugins/server-writer.ts";
import type { AdmissionFixture } from "./admission-fixture.ts";

/** Dials are stored as v1. Both versions have `both`, and each has a field of its own. */
export async function defineDials(
  fixture: AdmissionFixture,
  conversion: JsonObject = { strategy: "None" },
): Promise<void> {
  const version = (name: string, own: JsonObject) => {
    const item = { type: "object", properties: { both: { type: "string" }, ...own } };
    const properties = { items: { type: "array", items: item } };
    const schema = { openAPIV3Schema: { type: "object", properties } };
    return { name, served: true, storage: name === "v1", schema };
  };
  const versions = [
    version("v1", { added: { type: "string" } }),
    version("v1beta1", { dropped: { type: "string", default: "d" } }),
  ];
  const names = { plural: "dials", singular: "dial", kind: "Dial", listKind: "DialList" };
  const crd = await fixture.add({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "dials.example.com" },
    spec: { group: "example.com", scope: "Cluster", names, versions, conversion },
  });
  const conditions = ["Established", "NamesAccepted"].map((type) => ({ type, status: "True" }));
  const status = { acceptedNames: names, conditions, storedVersions: ["v1"] };
  const context = { ...SERVER_WRITER, subresource: "status", namespace: "", now: "" } as const;
  const crds = fixture.stores.store("apiextensions.k8s.io", "customresourcedefinitions");
  await crds.update("", "dials.example.com", () => ({ ...crd, status }), context);
}
