/** StorageVersionMigrations. */
import { cases, long } from "../../src/cases.ts";
import { condition } from "../resource/objects.ts";

export default cases({}, (c) => {
  const m = c.kind({ apiVersion: "storagemigration.k8s.io/v1", kind: "StorageVersionMigration", spec: { resource: { group: "apps", resource: "deployments" } } });
  m.create("valid", { "status.resourceVersion": "1" });
  m.each("spec.resource", [{}, { resource: "pods" }, { group: "A", resource: `1${long(64)}` }]);
  m.update("immutable", { "spec.resource.resource": "Other" });
  m.update("labels", { "metadata.labels.a": "b", "status.resourceVersion": "1" });
  for (const version of ["12", "0", "012", "x"]) m.status(`resourceVersion ${version}`, { "status.resourceVersion": version, "metadata.labels.a": "b" });
  m.status("resourceVersion is set once", { "status.resourceVersion": "2" }, { fromStatus: { "status.resourceVersion": "1" } });
  m.status("both ends", { "status.conditions": [condition("Succeeded"), condition("Failed"), {}] });
  m.table("unknown");
  for (const type of ["Succeeded", "Failed"]) {
    const ended = m.using({ fromStatus: { "status.conditions": [condition("Running"), condition(type)] } });
    ended.status(`${type} removed`, { "status.conditions": undefined });
    ended.status(`${type} reverted`, { "status.conditions[1].status": "False" });
    ended.table(type);
  }
});
