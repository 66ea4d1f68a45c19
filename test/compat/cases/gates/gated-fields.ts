/** Every gated field once, with a valid value. The other files run these under different gates. */
import type { Script } from "../../src/cases.ts";

const labels = { app: "a" };
const container = { name: "c", image: "i" };
const http = { httpGet: { port: 80, protocol: "HTTP2" } };
const grpc = { grpc: { port: 80, mode: "TLS" } };
const items = [{ key: "k", path: "p", user: 1000 }];
const files = [{ path: "p", fieldRef: { fieldPath: "metadata.name" }, user: 1000 }];
const scratch = { name: "v", emptyDir: {} };
const rules = [{ action: "Restart", exitCodes: { operator: "In", values: [1] } }];
const projected = (...sources: object[]) => ({ "volumes[+]": { name: "v", projected: { sources } } });
const volumeClaim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const foreignSource = { kind: "PersistentVolumeClaim", name: "other", namespace: "elsewhere" };

const POD_SPEC: Record<string, Record<string, unknown>> = {
  "stop signal alone": { os: { name: "linux" }, "containers[0].lifecycle": { stopSignal: "SIGTERM" } },
  "stop signal beside a hook": { os: { name: "linux" }, initContainers: [{ name: "s", image: "i", restartPolicy: "Always", lifecycle: { stopSignal: "SIGTERM", preStop: { sleep: { seconds: 1 } } } }] },
  "emptyDir mode": { volumes: [{ name: "v", emptyDir: { mode: 448 } }] },
  "bind mount options": { volumes: [scratch], "containers[0].volumeMounts": [{ name: "v", mountPath: "/v", bindMountOptions: ["noexec"] }], initContainers: [{ name: "s", image: "i", volumeMounts: [{ name: "v", mountPath: "/v", bindMountOptions: ["nosuid"] }] }] },
  "owners of volume files": { volumes: [{ name: "s", secret: { secretName: "s", defaultUser: 1, items } }, { name: "c", configMap: { name: "c", defaultUser: 1, items } }, { name: "d", downwardAPI: { defaultUser: 1, items: files } }, { name: "p", projected: { defaultUser: 1, sources: [{ secret: { name: "s" } }] } }] },
  "owners of projected files": projected({ secret: { name: "s", items } }, { configMap: { name: "c", items: [{ ...items[0], path: "q" }] } }, { downwardAPI: { items: [{ ...files[0], path: "r" }] } }, { serviceAccountToken: { path: "t", user: 1 } }),
  "trust bundle projection": projected({ clusterTrustBundle: { name: "b", path: "b", user: 1 } }),
  "pod certificate projection": projected({ podCertificate: { signerName: "example.com/s", keyType: "ED25519", credentialBundlePath: "b", user: 1 } }),
  "HTTP protocol": { "containers[0].livenessProbe": http, "containers[0].readinessProbe": http, "containers[0].startupProbe": http, "containers[0].lifecycle": { postStart: http, preStop: http } },
  "gRPC mode": { "containers[0].livenessProbe": grpc, "containers[0].readinessProbe": grpc, "containers[0].startupProbe": grpc },
  "scheduling group": { schedulingGroup: { podGroupName: "g" } },
  "eviction responders": { evictionResponders: [{ name: "example.com/r", priority: 1 }] },
  "variable from a file": { volumes: [scratch], "containers[0].env": [{ name: "A", valueFrom: { fileKeyRef: { volumeName: "v", path: "p", key: "A" } } }] },
  "restart rules": { "containers[0].restartPolicy": "Never", "containers[0].restartPolicyRules": rules, initContainers: [{ name: "s", image: "i", restartPolicy: "Always" }, { name: "t", image: "i", restartPolicy: "Never", restartPolicyRules: rules }] },
  "pod-level resources": { resources: { limits: { cpu: "1", memory: "1Gi" } } },
  "label keys of a spread constraint": { topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule", labelSelector: {}, matchLabelKeys: ["app"] }] },
  "claim template from another namespace": { volumes: [{ name: "v", ephemeral: { volumeClaimTemplate: { spec: { ...volumeClaim, dataSourceRef: foreignSource } } } }] },
  "comparing toleration": { tolerations: [{ key: "k", operator: "Gt", value: "5" }] },
  "user namespace on the host network": { hostUsers: false, hostNetwork: true },
  "restart of all containers": { "containers[0].restartPolicy": "Never", "containers[0].restartPolicyRules": [{ ...rules[0], action: "RestartAllContainers" }] },
  "SELinux mount option": { securityContext: { seLinuxChangePolicy: "MountOption" } },
};

function pods(c: Script): void {
  const spec = { containers: [container], automountServiceAccountToken: false };
  const template = { metadata: { labels }, spec };
  const pod = c.kind({ apiVersion: "v1", kind: "Pod", metadata: { labels }, spec });
  const deployment = c.kind({ apiVersion: "apps/v1", kind: "Deployment", spec: { selector: { matchLabels: labels }, template } });
  for (const [title, changes] of Object.entries(POD_SPEC)) {
    pod.at("spec").create(`pod: ${title}`, changes);
    deployment.at("spec.template.spec").update(`deployment: ${title}`, changes);
  }
  pod.update("pod: a gated field is added", { "spec.schedulingGroup": { podGroupName: "g" } });
  pod.create("pod: deletion cost", { "metadata.annotations[controller.kubernetes.io/pod-deletion-cost]": "x" });
  pod.update("pod: ephemeral container", { "spec.ephemeralContainers": [{ name: "e", image: "i", volumeMounts: [{ name: "v", mountPath: "/v", bindMountOptions: ["noexec"] }] }] }, { sub: "ephemeralcontainers", from: { "spec.volumes": [scratch] } });
  const running = { name: "c", image: "i", imageID: "", ready: false, restartCount: 0 };
  const health = [{ name: "example.com/gpu", resources: [{ resourceID: "a", health: "Healthy", message: "fine" }] }];
  const withDevice = { "spec.containers[0].resources.limits[example.com/gpu]": "1" };
  pod.status("pod: device health", { "status.containerStatuses": [{ ...running, allocatedResourcesStatus: health }] }, { from: withDevice });
  pod.status("pod: stop signal in the status", { "status.containerStatuses": [{ ...running, stopSignal: "SIGTERM" }] });
  pod.status("pod: image digest", { "status.containerStatuses": [{ ...running, volumeMounts: [{ name: "v", mountPath: "/v", volumeStatus: { image: { imageRef: "i@sha256:0" } } }] }] });
  pod.status("pod: allocated resources", { "status.allocatedResources": { cpu: "1" }, "status.resources": { limits: { cpu: "1" } } });
  pod.status("pod: volume health", { "status.volumeHealth": [{ name: "v" }] }, { from: { "spec.volumes": [scratch] } });
  pod.status("pod: node-allocatable claims", { "status.nodeAllocatableResourceClaimStatuses": [{ resourceClaimName: "a" }] });
  pod.get("pod: one log stream", { sub: "log", query: "stream=Stderr&tailLines=1" });
  const bound = pod.live();
  bound.status("pod: nominated", { "status.nominatedNodeName": "n" });
  bound.post("pod: binding", "binding", { apiVersion: "v1", kind: "Binding", metadata: { name: "subject", labels: { "topology.kubernetes.io/zone": "z" } }, target: { name: "n" } });
  bound.get("pod: after the binding");

  const gated = { "schedulingGroup": { podGroupName: "g" }, "volumes": [{ name: "v", emptyDir: { mode: 448 } }] };
  const job = { template: { ...template, spec: { ...spec, restartPolicy: "Never" } } };
  const selected = { selector: { matchLabels: labels }, template };
  const owners = [
    ["v1", "PodTemplate", { template }, "template.spec"],
    ["v1", "ReplicationController", { spec: { template } }, "spec.template.spec"],
    ["apps/v1", "ReplicaSet", { spec: selected }, "spec.template.spec"],
    ["apps/v1", "DaemonSet", { spec: selected }, "spec.template.spec"],
    ["apps/v1", "StatefulSet", { spec: selected }, "spec.template.spec"],
    ["batch/v1", "Job", { spec: job }, "spec.template.spec"],
    ["batch/v1", "CronJob", { spec: { schedule: "@daily", jobTemplate: { spec: job } } }, "spec.jobTemplate.spec.template.spec"],
  ] as const;
  for (const [apiVersion, kind, parts, path] of owners) {
    const owner = c.kind({ apiVersion, kind, ...parts });
    owner.at(path).create(`${kind}: created`, gated);
    owner.at(path).update(`${kind}: updated`, { schedulingGroup: gated.schedulingGroup });
    if (kind === "ReplicaSet") owner.status("ReplicaSet: terminating replicas", { "status.terminatingReplicas": 1 });
    if (kind === "Job") owner.create("Job: scheduling", { "spec.scheduling": { schedulingPolicy: { basic: {} } } });
    if (kind === "CronJob") owner.update("CronJob: scheduling", { "spec.jobTemplate.spec.scheduling": { schedulingPolicy: { basic: {} } } });
    if (kind !== "StatefulSet") continue;
    owner.update("StatefulSet: maxUnavailable", { "spec.updateStrategy.rollingUpdate.maxUnavailable": 2 });
    owner.create("StatefulSet: Recreate", { "spec.updateStrategy": { type: "Recreate" } });
    owner.create("StatefulSet: claim template from another namespace", { "spec.volumeClaimTemplates": [{ metadata: { name: "v" }, spec: { ...volumeClaim, dataSourceRef: foreignSource } }] });
  }
  deployment.status("deployment: terminating replicas", { "status.terminatingReplicas": 1 });
  deployment.apply("deployment: applied", { "spec.template.spec.schedulingGroup": gated.schedulingGroup });
}

function devices(c: Script): void {
  const apiVersion = "resource.k8s.io/v1";
  const exact = { deviceClassName: "a" };
  const requests = [{ name: "r", exactly: exact }, { name: "f", firstAvailable: [{ name: "s", ...exact }] }];
  const claim = c.kind({ apiVersion, kind: "ResourceClaim", spec: { devices: { requests } } });
  const template = c.kind({ apiVersion, kind: "ResourceClaimTemplate", spec: { spec: { devices: { requests } } } });
  const ofRequest = { tolerations: [{ operator: "Exists" }], capacity: { requests: { memory: "1Gi" } }, derivedAttributes: [{ name: "example.com/a", expression: "1" }] };
  for (const [field, value] of Object.entries(ofRequest)) {
    const changes = { [`requests[0].exactly.${field}`]: value, [`requests[1].firstAvailable[0].${field}`]: value, constraints: [{ matchAttribute: "example.com/a" }] };
    claim.at("spec.devices").create(`claim: ${field}`, changes);
    claim.at("spec.devices").update(`claim: ${field} added`, changes);
    template.at("spec.spec.devices").create(`claim template: ${field}`, changes);
  }
  claim.create("claim: distinct attribute", { "spec.devices.constraints": [{ distinctAttribute: "example.com/a" }] });
  const device = { driver: "example.com", pool: "p", device: "d" };
  const shareID = "00000000-0000-4000-8000-000000000001";
  const ofResult = [{ tolerations: [{ operator: "Exists" }] }, { shareID, consumedCapacity: { memory: "1Gi" } }, { bindingConditions: ["A"], bindingFailureConditions: ["B"] }, { skipNodeOperations: ["*"] }];
  for (const more of ofResult) {
    claim.status(`claim: result with ${Object.keys(more)}`, { "status.allocation": { allocationTimestamp: "2020-01-01T00:00:00Z", devices: { results: [{ request: "r", ...device, ...more }] } } });
  }
  claim.status("claim: status of a share", { "status.allocation.devices.results": [{ request: "r", ...device, shareID }], "status.devices": [{ ...device, shareID }] });

  const slice = c.kind({ apiVersion, kind: "ResourceSlice", spec: { driver: "example.com", nodeName: "n", pool: { name: "p", resourceSliceCount: 1 }, devices: [{ name: "d" }] } }).at("spec");
  const counters = { a: { value: "1" } };
  const ofSlice: Record<string, Record<string, unknown>> = {
    "taints": { "devices[0].taints": [{ key: "k", effect: "NoSchedule", timeAdded: "2020-01-01T00:00:00Z" }] },
    "lists": { "devices[0].attributes": { a: { ints: [1] }, b: { bools: [true] }, c: { strings: ["s"] }, d: { versions: ["1.0.0"] } } },
    "shares": { "devices[0].allowMultipleAllocations": true, "devices[0].capacity": { memory: { value: "2Gi", requestPolicy: { default: "1Gi" } } } },
    "shared counters": { devices: undefined, sharedCounters: [{ name: "s", counters }] },
    "consumed counters": { "devices[0].consumesCounters": [{ counterSet: "s", counters, compatibilityGroups: ["g"] }] },
    "nodes by device": { nodeName: undefined, perDeviceNodeSelection: true, "devices[0].nodeName": "n" },
    "binding conditions": { "devices[0].bindsToNode": true, "devices[0].bindingConditions": ["A"], "devices[0].bindingFailureConditions": ["B"] },
    "node-allocatable resources": { "devices[0].nodeAllocatableResources": { cpu: { overhead: { perPod: "1" } } } },
    "partition type": { partitionTypeAttribute: "example.com/type" },
    "skipped operations": { skipNodeOperations: ["*"] },
  };
  for (const [title, changes] of Object.entries(ofSlice)) {
    slice.create(`slice: ${title}`, changes);
    slice.update(`slice: ${title} added`, changes);
  }
}

function others(c: Script): void {
  const lease = c.kind({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", spec: {} }).at("spec");
  lease.create("lease: strategy", { strategy: "OldestEmulationVersion", preferredHolder: "a" });
  lease.update("lease: strategy added", { strategy: "OldestEmulationVersion", preferredHolder: "a" });
  const claim = c.kind({ apiVersion: "v1", kind: "PersistentVolumeClaim", spec: volumeClaim });
  claim.create("volume claim: source in another namespace", { "spec.dataSourceRef": foreignSource });
  claim.create("volume claim: source in an empty namespace", { "spec.dataSourceRef": { ...foreignSource, namespace: "" } });
  claim.status("volume claim: health", { "status.healthStatus": {} });
  const node = c.kind({ apiVersion: "v1", kind: "Node" });
  node.create("node: preemption policy", { "spec.podPreemptionPolicy": {}, "status.nodeInfo.runningInUserNamespace": true });
  node.update("node: preemption policy added", { "spec.podPreemptionPolicy": {} });
  node.status("node: user namespace", { "status.nodeInfo.runningInUserNamespace": true });
  const csiNode = c.kind({ apiVersion: "storage.k8s.io/v1", kind: "CSINode", spec: { drivers: [{ name: "example.com", nodeID: "n" }] } });
  const storageHealth = { "status.storageHealth": [{ name: "example.com" }] };
  csiNode.status("CSI node: health", storageHealth);
  csiNode.status("CSI node: health from its kubelet", storageHealth, { as: "system:node:subject", groups: ["system:nodes"] });
  const driver = c.kind({ apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", spec: {} });
  driver.create("CSI driver: prevents scheduling", { "spec.preventPodSchedulingIfMissing": true });
  driver.update("CSI driver: prevents scheduling later", { "spec.preventPodSchedulingIfMissing": true });
  const metrics = [{ type: "External", external: { metric: { name: "m" }, target: { type: "Value", value: "1" } } }];
  const scaler = c.kind({ apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" }, maxReplicas: 2, metrics } });
  scaler.create("autoscaler: to zero", { "spec.minReplicas": 0 });
  scaler.update("autoscaler: generation", { "spec.maxReplicas": 3 });
  c.kind({ apiVersion: "v1", kind: "Service", spec: { ports: [{ port: 80 }] } }).create("service: leading zeros", { "spec.externalIPs": ["1.2.3.04"] });
  c.kind({ apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", spec: { cidrs: ["10.200.0.0/24"] } }).create("service CIDR: status", { "status.conditions": [{ type: "Ready", status: "True", reason: "R", message: "", lastTransitionTime: "2020-01-01T00:00:00Z" }] });
  c.kind({ apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" }).create("webhooks: reserved name", { "metadata.name": "a.static.k8s.io" });
}

/** Writes each gated field of the kinds that are served by default. */
export function gatedFields(c: Script): void {
  pods(c);
  devices(c);
  others(c);
}
