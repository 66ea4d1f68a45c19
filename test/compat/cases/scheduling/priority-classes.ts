/** PriorityClasses. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const p = c.kind({ apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", value: 1 });
  p.each("value", [undefined, -1, 1_000_000_000, 1_000_000_001]);
  p.each("preemptionPolicy", ["Never", "", "Always"]);
  p.each("metadata.name", ["system-mine", "system-node-critical", "A"]);
  p.create("system class as the default", { "metadata.name": "system-node-critical", value: 2_000_001_000, globalDefault: true });
  p.create("system class", { "metadata.name": "system-cluster-critical", value: 2_000_000_000 });
  p.update("immutable", { value: 2, preemptionPolicy: "Never" });
  p.update("description", { description: "text" });
  p.table("class");
  p.delete("class");
  for (const name of ["node", "cluster"]) c.request(`delete system-${name}-critical`, `DELETE /apis/scheduling.k8s.io/v1/priorityclasses/system-${name}-critical?dryRun=All`);
});
