/** DeleteOptions, finalizers and the deletion of collections. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const map = c.kind({ apiVersion: "v1", kind: "ConfigMap" });
  const policies = ["Foreground", "Background", "Orphan"].map((propagationPolicy) => ({ propagationPolicy }));
  const options = [undefined, {}, ...policies, { propagationPolicy: "Other" }, { propagationPolicy: "" }, { orphanDependents: true }, { orphanDependents: false }, { orphanDependents: true, propagationPolicy: "Orphan" }, { gracePeriodSeconds: 30 }, { gracePeriodSeconds: -1 }, { gracePeriodSeconds: "a" }, { dryRun: ["All"] }, { dryRun: ["Some"] }, { preconditions: { uid: "x" } }, { preconditions: { uid: "" } }, { preconditions: { resourceVersion: "1" } }, { preconditions: { resourceVersion: "{{metadata.resourceVersion}}" } }, { kind: "DeleteOptions", apiVersion: "meta.k8s.io/v1" }, { kind: "DeleteOptions", apiVersion: "apps/v1" }, { kind: "Status", apiVersion: "v1" }, { z: 1 }, "{", "null"];
  for (const body of options) map.delete(JSON.stringify(body) ?? "no body", body);
  for (const query of ["propagationPolicy=Orphan", "orphanDependents=true", "orphanDependents=x", "gracePeriodSeconds=x", "dryRun=All&propagationPolicy=Foreground", "dryRun=", "uid=x", "resourceVersion=1"]) map.delete(query, undefined, { query });
  map.delete("the body wins over the query", {}, { query: "dryRun=All" });
  map.delete("as protobuf", { kind: "DeleteOptions", apiVersion: "v1", propagationPolicy: "Orphan" }, { protobuf: true });
  for (const finalizer of ["a.b/c", "orphan", "foregroundDeletion"]) for (const body of [undefined, ...policies, { orphanDependents: false }]) map.delete(`${finalizer} with ${JSON.stringify(body)}`, body, { from: { "metadata.finalizers": [finalizer] } });

  const held = map.live({ from: { "metadata.finalizers": ["a.b/one", "a.b/two"] } });
  held.update("only a deletion sets the timestamp", { "metadata.deletionTimestamp": "2020-01-02T03:04:05Z", "metadata.deletionGracePeriodSeconds": 1 });
  held.delete("held");
  held.delete("again, with a policy", policies[2]);
  held.create("while it is being deleted");
  held.update("no new finalizers", { "metadata.finalizers[+]": "a.b/new" });
  held.update("the timestamp stays", { "metadata.deletionTimestamp": undefined, "metadata.deletionGracePeriodSeconds": undefined, "data.a": "b" });
  held.update("another grace period", { "metadata.deletionGracePeriodSeconds": 5 });
  held.update("the last finalizer in a dry run", { "metadata.finalizers": [] }, { query: "dryRun=All" });
  held.merge("the last finalizer", { metadata: { finalizers: null }, data: { a: "c" } });
  held.delete("of nothing");

  const spec = { nodeName: "n", automountServiceAccountToken: false, containers: [{ name: "c", image: "i" }] };
  const pod = c.kind({ apiVersion: "v1", kind: "Pod", spec }).using({ only: ["metadata.deletionGracePeriodSeconds", "metadata.deletionTimestamp", "metadata.finalizers", "metadata.generation"] });
  const graceful = pod.live();
  for (const gracePeriodSeconds of [600, 900, undefined, 300, -1, 0]) graceful.delete(`after ${gracePeriodSeconds} s`, { gracePeriodSeconds });
  pod.delete("in the foreground, at once", { gracePeriodSeconds: 0, propagationPolicy: "Foreground" });
  pod.delete("a dry run", { dryRun: ["All"] });

  map.remove();
  for (const name of ["a", "b", "c"]) c.given({ apiVersion: "v1", kind: "Secret", metadata: { name, labels: { name }, finalizers: name === "c" ? ["a.b/c"] : [] } });
  const all = "DELETE /api/v1/namespaces/{ns}/secrets";
  for (const query of ["dryRun=All", "labelSelector=!", "fieldSelector=z=1", "propagationPolicy=Other", "resourceVersionMatch=Exact", "labelSelector=name=z", "labelSelector=name=a", "fieldSelector=metadata.name=b", ""]) c.request(`collection with ${query}`, `${all}?${query}`);
  c.request("what is left", "GET /api/v1/namespaces/{ns}/secrets");
  c.request("across namespaces", "DELETE /api/v1/secrets?dryRun=All");
  c.request("all namespaces", "DELETE /api/v1/namespaces?dryRun=All");
});
