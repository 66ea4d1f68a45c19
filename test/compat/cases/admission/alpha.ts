/** What the default plugins do with alpha APIs and gates. */
import { cases } from "../../src/cases.ts";
import { container, node, POD } from "./objects.ts";

export default cases({ alpha: true }, (c) => {
  const allocatable = { cpu: "4", memory: "4Gi" };
  c.given(node("able", { size: "8", able: "yes" }, { allocatable, declaredFeatures: ["DRANodeAllocatableResources", "InPlacePodVerticalScalingMemoryBackedVolumes"] }));
  c.given(node("plain", { size: "2" }, { allocatable }));
  const device = { name: "d", nodeAllocatableResources: { cpu: { overhead: { perPod: "1" } } } };
  const slice = c.kind({ apiVersion: "resource.k8s.io/v1", kind: "ResourceSlice", spec: { driver: "a.b", pool: { name: "p", resourceSliceCount: 1 }, devices: [{ name: "other" }, device] } }).at("spec");
  const term = (one: object) => ({ nodeSelector: { nodeSelectorTerms: [one] } });
  const label = (key: string, operator: string, ...values: string[]) => term({ matchExpressions: [{ key, operator, values }] });
  const named = (operator: string) => term({ matchFields: [{ key: "metadata.name", operator, values: ["plain"] }] });
  const places = [{ nodeName: "able" }, { nodeName: "plain" }, { nodeName: "missing" }, { allNodes: true }, label("able", "Exists")];
  for (const place of [...places, label("able", "DoesNotExist"), label("size", "In", "8"), label("able", "NotIn", "yes"), label("size", "Gt", "2"), label("size", "Lt", "3"), label("able", "Gt", "1"), label("size", "Gt", "x"), named("In"), named("NotIn"), term({})]) slice.create("", place);
  for (const place of places) slice.create(`device on ${JSON.stringify(place)}`, { perDeviceNodeSelection: true, devices: [{ ...device, ...place }] });
  slice.with({ nodeName: "plain", devices: [{ name: "other" }] }).update("device added", { "devices[+]": device });

  for (const nodeName of ["able", "plain"]) {
    const pod = c.kind(POD).at("spec").with({ nodeName, containers: [container("c", { memory: "1Gi" })], volumes: [{ name: "v", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } }] });
    for (const size of ["2Mi", "1048576"]) pod.update(`volume of ${size} on ${nodeName}`, { "volumes[0].emptyDir.sizeLimit": size }, { sub: "resize" });
  }

  c.given({ apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "never" }, value: 5, preemptionPolicy: "Never" });
  const spec = { schedulingPolicy: { basic: {} }, workloadRef: { workloadName: "w", templateName: "t" } };
  for (const [version, kind] of [["v1beta1", "PodGroup"], ["v1alpha3", "CompositePodGroup"]] as const) c.section(kind, () => {
    const group = c.kind({ apiVersion: `scheduling.k8s.io/${version}`, kind, spec }).at("spec");
    group.each("priorityClassName", [undefined, "never", "missing"]);
    group.each("priority", [0, 1]);
    group.each("preemptionPolicy", ["Never", "PreemptLowerPriority"]);
    group.each("/metadata.finalizers", [["a.b/c"], ["scheduling.k8s.io/podgroup-protection"]]);
    group.update("labels", { "/metadata.labels": { a: "b" } });
  });
});
