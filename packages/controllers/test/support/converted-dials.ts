/** A CRD whose versions `v1` and `v2` are converted by a webhook. */
import { serverContext } from "../../src/write-as-server.ts";
import type { ControlPlane } from "./control-plane.ts";

/** Defines `dials.example.com`, stored as `v1`; returns a function that makes `v2` the storage version. */
export async function defineConvertedDials(plane: ControlPlane): Promise<() => Promise<void>> {
  const names = { plural: "dials", singular: "dial", kind: "Dial", listKind: "DialList" };
  const schema = { openAPIV3Schema: { type: "object" } };
  const versionsStoring = (stored: string) =>
    ["v1", "v2"].map((name) => ({ name, served: true, storage: name === stored, schema }));
  const webhook = { clientConfig: { url: "https://a" }, conversionReviewVersions: ["v1"] };
  const spec = {
    group: "example.com",
    scope: "Namespaced",
    names,
    conversion: { strategy: "Webhook", webhook },
  };
  const crds = plane.store("apiextensions.k8s.io", "customresourcedefinitions");
  const change = async (more: object, subresource?: "status") => {
    const context = { ...serverContext(plane.clock, ""), subresource: subresource ?? ("" as const) };
    await crds.update("", "dials.example.com", (crd) => ({ ...crd!, ...more }), context);
    await plane.stores.latest();
  };
  await plane.create("apiextensions.k8s.io", "customresourcedefinitions", {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "dials.example.com" },
    spec: { ...spec, versions: versionsStoring("v1") },
  });
  const conditions = ["Established", "NamesAccepted"].map((type) => ({ type, status: "True" }));
  await change({ status: { acceptedNames: names, conditions, storedVersions: ["v1"] } }, "status");
  return () => change({ spec: { ...spec, versions: versionsStoring("v2") } });
}
