/** Workloads, PodGroups and CompositePodGroups. */
import { cases, times } from "../../src/cases.ts";
import { condition } from "../resource/objects.ts";

export default cases({ alpha: true }, (c) => {
  const basic = { schedulingPolicy: { basic: {} } };
  const gang = { schedulingPolicy: { gang: { minCount: 2 } } };
  const group = (name: string, more = {}) => ({ name, ...basic, ...more });
  const composite = (name: string, ...children: object[]) => group(name, { compositePodGroupTemplates: children });
  const leaf = (name: string, more = {}) => group(name, { podGroupTemplates: [group(`${name}-pods`)], ...more });
  const claims = [{ name: "a", resourceClaimName: "a" }];
  const invalid = { schedulingPolicy: { basic: {}, gang: {} }, schedulingConstraints: { topology: [{ key: "a b" }] }, resourceClaims: [{}, { name: "A", resourceClaimName: "A", resourceClaimTemplateName: "B" }, ...claims, ...claims], disruptionMode: {}, preemptionPolicy: "Always" };
  for (const version of ["v1beta1", "v1alpha3"]) {
    const w = c.kind({ apiVersion: `scheduling.k8s.io/${version}`, kind: "Workload", metadata: { name: version }, spec: { podGroupTemplates: [group("a", gang)] } }).at("spec");
    w.create(`${version} workload`, { controllerRef: { apiGroup: "batch", kind: "Job", name: "j" } });
    w.create(`${version} invalid workload`, { controllerRef: { apiGroup: "A", kind: "a/b" }, podGroupTemplates: [{ name: "A", ...invalid, priorityClassName: "A", priority: 1_000_000_001 }] });
    w.update(`${version} minCount`, { "podGroupTemplates[0].schedulingPolicy.gang.minCount": 3 });
  }
  const w = c.kind({ apiVersion: "scheduling.k8s.io/v1beta1", kind: "Workload", spec: { podGroupTemplates: [group("a", gang)] } }).at("spec");
  w.each("podGroupTemplates", [undefined, [{}], [group("a"), group("a")], times(9, (i) => group(`g${i}`)), [group("a", { priority: 1 }), group("b")], [group("a", { priorityClassName: "x" }), group("b")], [group("a", { priority: 1 }), group("b", { priority: 2 })]]);
  w.create("both kinds of templates", { compositePodGroupTemplates: [leaf("a")] });
  const tree = w.with({ podGroupTemplates: undefined, compositePodGroupTemplates: [composite("a", leaf("b"))] });
  tree.each("compositePodGroupTemplates", [
    [composite("a", composite("b", leaf("c")))], [composite("a", composite("b", composite("c", leaf("d"))))], [composite("a", group("b"))], [composite("a", leaf("a")), leaf("b"), leaf("b")],
    [leaf("a", { priority: 1 })], [composite("a", leaf("b", { priorityClassName: "x" }))], [leaf("a", { schedulingPolicy: { gang: { minGroupCount: -1 } }, disruptionMode: { single: {}, all: {} } })],
  ]);
  tree.update("nested template added", { "compositePodGroupTemplates[0].compositePodGroupTemplates[+]": leaf("c") });
  w.update("template renamed", { "podGroupTemplates[0].name": "b" });
  w.update("templates reordered", { podGroupTemplates: [group("b"), group("a")] }, { from: { "spec.podGroupTemplates": [group("a"), group("b")] } });
  w.update("immutable fields", { controllerRef: { kind: "Job", name: "j" }, "podGroupTemplates[0]": group("a", { resourceClaims: claims, disruptionMode: { all: {} }, priorityClassName: "x", priority: 1, preemptionPolicy: "Never", schedulingConstraints: {} }) });
  w.table("workload");

  const workloadRef = { workloadName: "w", templateName: "a" };
  const g = c.kind({ apiVersion: "scheduling.k8s.io/v1beta1", kind: "PodGroup", spec: { ...gang, resourceClaims: claims } });
  g.create("pod group", { status: { conditions: [condition("A")] } });
  g.each("spec", [{}, { ...invalid, preemptionPolicy: undefined, workloadRef: {} }, { ...basic, parentCompositePodGroupName: "P" }, { ...basic, schedulingConstraints: { topology: [{}, {}] } }]);
  g.update("pod group minCount", { "spec.schedulingPolicy.gang.minCount": 1 });
  g.update("pod group is immutable", { "spec.schedulingPolicy": { basic: {} }, "spec.workloadRef": workloadRef, "spec.parentCompositePodGroupName": "p", "spec.resourceClaims": undefined, "spec.disruptionMode": { all: {} }, "spec.schedulingConstraints": {} });
  g.status("pod group status", { status: { conditions: [condition("A")], resourceClaimStatuses: [{ name: "a", resourceClaimName: "x" }] }, "metadata.labels.a": "b" });
  g.status("invalid pod group status", { status: { conditions: [condition("A"), condition("A", "Maybe")], resourceClaimStatuses: [{ name: "b", resourceClaimName: "X" }, { name: "b" }] } });
  g.table("pending", { "spec.workloadRef": workloadRef });
  for (const one of [condition("PodGroupInitiallyScheduled"), condition("PodGroupInitiallyScheduled", "False"), condition("DisruptionTarget")]) g.using({ fromStatus: { "status.conditions": [one] } }).table(`${one.type} ${one.status}`);

  const k = c.kind({ apiVersion: "scheduling.k8s.io/v1alpha3", kind: "CompositePodGroup", spec: { ...basic, workloadRef } });
  k.create("composite");
  k.create("empty composite", { spec: {} });
  k.update("composite is immutable", { "spec.schedulingPolicy": { gang: { minGroupCount: 1 } } });
  k.status("composite status", { "status.conditions": [condition("A")] });
  k.status("invalid composite status", { "status.conditions": [{}] });
  k.table("composite");
});
