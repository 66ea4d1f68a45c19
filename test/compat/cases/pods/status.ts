/** The status of pods. */
import { cases, long } from "../../src/cases.ts";
import { container, POD } from "./base.ts";

const ended = (name: string, exitCode: number, more = {}) => ({ name, state: { terminated: { exitCode, ...more } } });
const running = (name: string, more = {}) => ({ name, state: { running: {} }, ...more });
const ips = (...list: string[]) => list.map((ip) => ({ ip }));

export default cases({}, (c) => {
  const gpu = { limits: { "a.b/gpu": "1", "a.b/none": "0" }, claims: [{ name: "a" }, { name: "b", request: "r" }] };
  const pod = c.kind(POD).with({ "spec.containers[0].resources": gpu, "spec.initContainers": [container("init")], "spec.resourceClaims": [{ name: "a", resourceClaimName: "a" }, { name: "b", resourceClaimTemplateName: "b" }] }).at("status");
  const writes = (list: Record<string, unknown>[], subject = pod) => { for (const changes of list) subject.status("", changes); };

  writes([{ phase: "Running", "/spec.hostname": "a", "/metadata.labels.a": "b", "/metadata.ownerReferences": [{ apiVersion: "v1", kind: "Node", name: "n", uid: "00000000" }] }, { qosClass: undefined }, { qosClass: "Guaranteed" }, { observedGeneration: -1 }, { nominatedNodeName: "A" }, { nominatedNodeName: "a" }, { conditions: [{ type: "a b" }, { type: "Ready", observedGeneration: -1 }, {}] }, { "/metadata.annotations[kubernetes.io/config.mirror]": "a" }, { "/metadata.annotations[pod.beta.kubernetes.io/init-containers]": "a" }]);
  pod.with({ "/spec.nodeName": "n" }).status("a bound pod is nominated", { nominatedNodeName: "a" });
  writes([{ podIP: "10.0.0.1" }, { podIPs: ips("10.0.0.1", "FD00::1") }, { podIP: "10.0.0.2", podIPs: ips("10.0.0.1", "fd00::1") }, { podIPs: ips("10.0.0.1", "10.0.0.2") }, { podIPs: ips("10.0.0.1", "fd00::1", "fd00::2") }, { podIPs: ips("10.0.0.1", "x") }, { podIPs: ips("") }, { podIP: "010.0.0.1" }]);
  writes([{ hostIP: "x" }, { hostIPs: ips("10.0.0.1") }, { hostIP: "FD00::1", hostIPs: ips("FD00::1", "10.0.0.1") }, { hostIP: "x", hostIPs: ips("x", "10.0.0.1") }, { hostIP: "::1", hostIPs: ips("::1", "::2") }]);
  pod.status("addresses that the pod has already", { phase: "Running" }, { fromStatus: { "status.hostIP": "10.0.0.1", "status.hostIPs": ips("10.0.0.1"), "status.ephemeralContainerStatuses": [running("e")] } });
  pod.get("the status subresource", { sub: "status" });
  const users = [running("app", { user: { linux: { uid: 2 ** 32, gid: 2 ** 31, supplementalGroups: [1, -1] } } }), running("b", { user: {} }), running("c", { user: { linux: { uid: 2 ** 32 - 1, gid: 0 } } })];
  for (const name of ["linux", "windows"]) pod.with({ "/spec.os.name": name }).status(`users on ${name}`, { containerStatuses: users, initContainerStatuses: users, ephemeralContainerStatuses: users });

  const mapping = { containerName: "app", resourceName: "a.b/gpu", requestName: "r" };
  const extended = { resourceClaimName: "x", requestMappings: [mapping, { ...mapping, resourceName: "a.b/none", requestName: "zero" }] };
  writes([{ resourceClaimStatuses: [{ name: "a" }, { name: "a", resourceClaimName: "A" }, { name: "c" }] }, { extendedResourceClaimStatus: {} }, { extendedResourceClaimStatus: { resourceClaimName: "X", requestMappings: [mapping, mapping, { ...mapping, containerName: "none" }, { ...mapping, containerName: "init", requestName: "R" }] } }]);
  const allocated = (name: string, ...names: string[]) => [running(name, { allocatedResourcesStatus: names.map((resource) => ({ name: resource })) })];
  pod.status("allocated resources", { extendedResourceClaimStatus: extended, containerStatuses: [...allocated("app", "a.b/gpu", "a.b/other", "claim:a", "claim:a/r", "claim:b", "claim:b/r", "claim:x/r", "claim:x/zero", "claim:x/", "claim:", "claim:y/r"), ...allocated("none", "any", "claim:any")], initContainerStatuses: allocated("init", "claim:x/r"), ephemeralContainerStatuses: [...allocated("e", "a"), running("f")] });
  pod.status("a claim without an extended one", { containerStatuses: allocated("app", "claim:x/r") });
  pod.status("device health", { containerStatuses: [running("app", { allocatedResourcesStatus: [{ name: "a.b/gpu", resources: [{ resourceID: "a" }, { resourceID: "a", health: "Healthy", message: "" }, { resourceID: "b", health: "Unknown", message: long(1025) }] }] })] });
  const known = { "status.observedGeneration": 1, "status.podIP": "10.0.0.1", "status.resourceClaimStatuses": [{ name: "a" }], "status.extendedResourceClaimStatus": extended, "status.conditions": [{ type: "A", observedGeneration: 1 }, { type: "A", observedGeneration: 2 }, { type: "B", observedGeneration: 3 }] };
  pod.status("an older kubelet wipes nothing", { "/status": { podIP: "10.0.0.1", conditions: [{ type: "B", observedGeneration: 4 }, { type: "A" }, { type: "A" }, { type: "A" }] } }, { fromStatus: known });

  const rules = (operator: string, action = "Restart") => ({ restartPolicy: "Never", restartPolicyRules: [{ action, exitCodes: { operator, values: [1] } }] });
  const containers = [container("plain"), container("always", { restartPolicy: "Always" }), container("failure", { restartPolicy: "OnFailure" }), container("in", rules("In")), container("not-in", rules("NotIn"))];
  const names = [...containers.map(({ name }) => name), "unknown"];
  for (const [restartPolicy, exitCode, more] of [["Always", 0, []], ["OnFailure", 0, []], ["OnFailure", 1, []], ["Never", 1, []], ["Never", 0, [container("all", rules("In", "RestartAllContainers"))]]] as const) {
    const statuses = (make: (name: string) => object) => ({ "status.containerStatuses": names.map(make), "status.initContainerStatuses": names.map((name) => make(`i-${name}`)), "status.ephemeralContainerStatuses": [make("e")] });
    const from = { spec: { ...POD.spec, restartPolicy, containers: [...containers, ...more], initContainers: containers.map((one) => ({ ...one, name: `i-${one.name}` })) } };
    c.kind(POD).status(`restarts after exit code ${exitCode} under ${restartPolicy}`, statuses(running), { from, fromStatus: statuses((name) => ended(name, exitCode)) });
  }

  const shown = c.kind(POD).with({ "spec.nodeName": "n", "spec.initContainers": [container("side", { restartPolicy: "Always" }), container("init")], "spec.containers[+]": container("b"), "spec.readinessGates": [{ conditionType: "a.b/c" }] }).live();
  const side = running("side", { started: true, ready: true, restartCount: 1 });
  const rows: Record<string, object> = {
    "waiting for an init container": { initContainerStatuses: [side, { name: "init", state: { waiting: { reason: "CrashLoopBackOff" } }, restartCount: 2 }] },
    "a running init container": { initContainerStatuses: [side, running("init")] },
    "a killed init container": { initContainerStatuses: [side, ended("init", 137, { signal: 9 })] },
    running: { phase: "Running", podIP: "10.0.0.1", conditions: [{ type: "a.b/c", status: "True" }], initContainerStatuses: [side, ended("init", 0)], containerStatuses: [running("app", { ready: true }), { name: "b", state: { waiting: { reason: "ErrImagePull" } }, restartCount: 3 }] },
    "partly completed": { phase: "Running", containerStatuses: [ended("app", 0, { reason: "Completed" }), running("b", { ready: true })] },
    failed: { phase: "Failed", containerStatuses: [ended("app", 0, { reason: "Completed" }), ended("b", 2)] },
  };
  for (const [title, status] of Object.entries(rows)) {
    shown.status(`a status: ${title}`, { status }, { quiet: true });
    shown.table(`the row: ${title}`);
  }
  shown.status("a status to select", { status: { phase: "Running", podIP: "10.0.0.1" } });
  for (const fieldSelector of ["spec.nodeName=n", "spec.host=n", "status.phase=Running", "status.podIP=10.0.0.1", "status.podIPs=10.0.0.1", "spec.hostNetwork=false,spec.nodeName=n", "status.hostIP=a"]) shown.list(`fieldSelector=${encodeURIComponent(fieldSelector)}`);
});
