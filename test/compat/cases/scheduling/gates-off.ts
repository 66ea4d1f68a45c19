/** Workloads and PodGroups without the gates of their optional fields. */
import { cases } from "../../src/cases.ts";
import { GATES_OFF } from "../resource/objects.ts";

export default cases(GATES_OFF, (c) => {
  const apiVersion = "scheduling.k8s.io/v1beta1";
  const basic = { schedulingPolicy: { basic: {} } };
  const gated = { ...basic, schedulingConstraints: { topology: [{ key: "zone" }] }, resourceClaims: [{ name: "a", resourceClaimName: "a" }], preemptionPolicy: "Never" };
  const templates = { podGroupTemplates: [{ name: "a", ...gated }], compositePodGroupTemplates: [{ name: "b", ...basic, preemptionPolicy: "Never", compositePodGroupTemplates: [{ name: "c" }] }] };
  const w = c.kind({ apiVersion, kind: "Workload", spec: { podGroupTemplates: [{ name: "a", ...basic }] } });
  w.create("workload", { spec: templates });
  w.update("workload", { spec: templates });
  const g = c.kind({ apiVersion, kind: "PodGroup", spec: basic });
  g.create("pod group", { spec: { ...gated, parentCompositePodGroupName: "p" } });
  g.update("pod group", { "spec.resourceClaims": gated.resourceClaims, "spec.preemptionPolicy": "Never", "spec.parentCompositePodGroupName": "p" });
  g.status("pod group", { "status.resourceClaimStatuses": [{ name: "a" }] });
  for (const subject of [w, g]) subject.update("without a resourceVersion", { "metadata.resourceVersion": undefined, "metadata.labels.a": subject.base.kind });
});
