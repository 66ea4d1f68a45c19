/** The plugins that read a pod's node: PodTopologyLabels, PodResizeValidator and NodeDeclaredFeatureValidator. */
import { cases } from "../../src/cases.ts";
import { container, node, POD, SIDECAR } from "./objects.ts";

export default cases({}, (c) => {
  const allocatable = { cpu: "4", memory: "4Gi" };
  c.given(node("able", { "topology.kubernetes.io/zone": "z", "topology.kubernetes.io/region": "", "topology.kubernetes.io/rack": "r", "kubernetes.io/os": "linux" }, { allocatable, declaredFeatures: ["InPlacePodLevelResourcesVerticalScaling", "InPlacePodVerticalScalingInitContainers"] }));
  c.given(node("plain", {}, { allocatable }));
  c.given(node("windows", { "kubernetes.io/os": "windows" }, { allocatable }));
  const pod = c.kind(POD).at("spec");
  pod.each("nodeName", ["able", "plain", "missing"]);
  pod.create("own labels", { nodeName: "able", "/metadata.labels": { a: "b", "topology.kubernetes.io/zone": "own" } });
  for (const target of [{ kind: "Node", name: "able" }, { name: "able" }, { kind: "Node", name: "plain" }]) {
    const bound = c.kind(POD).live();
    bound.post(`binding to ${JSON.stringify(target)}`, "binding", { apiVersion: "v1", kind: "Binding", metadata: { name: "subject" }, target });
    bound.get(`bound to ${JSON.stringify(target)}`);
  }

  const small = { cpu: "1", memory: "1Gi" };
  const sub = "resize";
  for (const nodeName of ["able", "plain", "windows", "missing", undefined]) c.section(nodeName ?? "no node", () => {
    const running = pod.with({ nodeName, containers: [container("c", small)], initContainers: [container("i", small), container("s", small, undefined, SIDECAR)] }).using({ only: ["spec", "metadata.generation"] });
    running.update("no change", {}, { sub });
    running.update("same value", { "initContainers[0].resources.requests.memory": "1073741824" }, { sub });
    running.update("image", { "containers[0].image": "j" });
    for (const requests of [{ cpu: "3", memory: "3Gi" }, { cpu: "3001m", memory: "4Gi" }]) running.update("", { "containers[0].resources.requests": requests }, { sub });
    for (const index of [0, 1]) running.update("", { [`initContainers[${index}].resources.requests.cpu`]: "2" }, { sub });
    const whole = pod.with({ nodeName, resources: { requests: small } }).using({ only: ["spec"] });
    for (const cpu of ["2", "5"]) whole.update("", { "resources.requests.cpu": cpu }, { sub });
    whole.update("same pod-level value", { "resources.requests.memory": "1073741824" }, { sub });
  });
});
