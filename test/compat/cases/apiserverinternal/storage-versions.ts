/** StorageVersions. */
import { cases, times } from "../../src/cases.ts";
import { condition } from "../resource/objects.ts";

export default cases({ alpha: true }, (c) => {
  const v = c.kind({ apiVersion: "internal.apiserver.k8s.io/v1alpha1", kind: "StorageVersion", metadata: { name: "example.com.widgets" }, spec: {} });
  const server = (apiServerID: string, encodingVersion = "a.io/v1") => ({ apiServerID, encodingVersion, decodableVersions: [encodingVersion], servedVersions: [encodingVersion] });
  const agreed = { storageVersions: times(4, (i) => server(`s${i}`)), commonEncodingVersion: "a.io/v1" };
  v.create("status is dropped", { status: agreed });
  v.each("metadata.name", ["widgets", "A.1"]);
  v.update("labels", { "metadata.labels.a": "b", status: agreed });
  v.status("agreed", { status: agreed, "metadata.labels.a": "b" });
  for (const common of [undefined, "v2"]) v.status(`common version ${common}`, { status: { ...agreed, commonEncodingVersion: common } });
  v.status("disagreed", { status: { storageVersions: [server("a"), server("b", "v2")] } });
  v.status("disagreed, with a common version", { status: { ...agreed, storageVersions: [server("a"), server("a", "v2")] } });
  v.status("versions", { "status.storageVersions": [{}, server("A", "a/b/c"), server("b", "/"), server("c", "A/1"), { ...server("d"), decodableVersions: ["v2", "v3"] }] });
  v.status("conditions", { "status.conditions": [{ ...condition("A"), message: "m" }, condition("A", "a b", ""), {}] });
  v.table("unset");
  v.using({ fromStatus: { status: agreed } }).table("agreed");
});
