/** Pods with their feature gates off. */
import { cases } from "../../src/cases.ts";
import { container, POD, sized } from "./base.ts";

const OFF = ["ContainerRestartRules", "RestartAllContainersOnContainerExits", "EnvFiles", "PodDeletionCost", "SELinuxMount", "StrictIPCIDRValidation", "PodLevelResourcesFixDefaulting", "PodLevelResourcesFixKubeletQOSClass", "InPlacePodLevelResourcesVerticalScaling", "MatchLabelKeysInPodTopologySpreadSelectorMerge", "ClearingNominatedNodeNameAfterBinding"];

export default cases({ flags: [`--feature-gates=${OFF.map((gate) => `${gate}=false`).join(",")}`] }, (c) => {
  const pod = c.kind(POD).at("spec");
  pod.create("restart policies", { "containers[0].restartPolicy": "Never", initContainers: [container("a", { restartPolicy: "Never" }), container("b", { restartPolicy: "Always", restartPolicyRules: [{}] })] });
  pod.create("a variable from a file", { "containers[0].env": [{ name: "A", valueFrom: { fileKeyRef: {} } }] });
  pod.create("any deletion cost", { "/metadata.annotations[controller.kubernetes.io/pod-deletion-cost]": "cheap" });
  pod.each("securityContext.seLinuxChangePolicy", ["MountOption", "Recursive"]);
  pod.create("ambiguous addresses", { hostAliases: [{ ip: "01.1.1.1" }], "dnsConfig.nameservers": ["::ffff:1.1.1.1"] });
  const keys = (labelSelector?: object) => ({ "/metadata.labels.app": "a", topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "k", whenUnsatisfiable: "DoNotSchedule", labelSelector, matchLabelKeys: ["app"] }] });
  for (const selector of [undefined, {}, { matchLabels: { app: "a" } }, { matchExpressions: [{ key: "app", operator: "Exists" }] }]) pod.create(`label keys beside ${JSON.stringify(selector)}`, keys(selector));
  pod.with(keys({})).update("an update with label keys", { "/metadata.labels.a": "b" });
  const small = pod.with({ "containers[0].resources": sized("1", "1Gi") });
  small.each("resources", [{}, { requests: { cpu: "2" } }, { limits: { cpu: "2" } }]);
  const own = small.with({ resources: sized("2", "2Gi") });
  own.update("pod-level resources are dropped", { resources: undefined });
  own.update("a resize with pod-level resources", { "containers[0].resources": sized("2", "1Gi") }, { sub: "resize" });
  pod.with({ nodeName: "n" }).status("a bound pod is nominated", { "/status.nominatedNodeName": "a" });
  const nominated = c.given({ ...POD, metadata: { name: "nominated" }, status: { nominatedNodeName: "a" } });
  nominated.post("a binding", "binding", { apiVersion: "v1", kind: "Binding", metadata: { name: "nominated" }, target: { name: "n" } });
  nominated.get("the nomination stays");
  for (const restartPolicy of ["Always", "OnFailure", "Never"]) {
    const statuses = (state: (exitCode: number) => object) => ({ "status.containerStatuses": [{ name: "app", state: state(0) }, { name: "none", state: state(1) }], "status.initContainerStatuses": [{ name: "side", state: state(0) }, { name: "init", state: state(0) }, { name: "none", state: state(1) }] });
    const from = { "spec.restartPolicy": restartPolicy, "spec.initContainers": [container("side", { restartPolicy: "Always" }), container("init")] };
    c.kind(POD).status(`restarts under ${restartPolicy}`, statuses(() => ({ running: {} })), { from, fromStatus: statuses((exitCode) => ({ terminated: { exitCode } })) });
  }
});
