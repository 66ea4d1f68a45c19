/** Fields and rules that came with Kubernetes 1.38, under its default gates. */
import { cases } from "../../src/cases.ts";

const containers = [{ name: "c", image: "i" }];
const STRICT = { query: "fieldValidation=Strict" };
const [WORKLOAD, TEMPLATE] = ["scheduling.k8s.io/workload-name", "scheduling.k8s.io/group-template-name"];
const template = { metadata: { labels: { a: "b" } }, spec: { containers } };
const job = { template: { spec: { containers, restartPolicy: "Never" } } };

export default cases({}, (c) => {
  const pod = c.kind({ apiVersion: "v1", kind: "Pod", spec: { containers } }).at("spec");
  for (const changes of [{ podNetwork: "Default" }, { podNetwork: "Isolated" }, { "containers[0].hostCgroupNamespace": true }, { "containers[0].securityContext": { cgroupOptions: { mountMode: "ReadWrite" } } },
    { securityContext: { seccompProfile: { type: "RuntimeDefault", oci: { ref: `example.com/p@sha256:${"0".repeat(64)}` } } } }, { securityContext: { seccompProfile: { type: "OCI" } } }]) {
    pod.create("", changes);
    pod.create(`strictly: ${JSON.stringify(changes)}`, changes, STRICT);
  }
  const init = { resources: { limits: { cpu: "1" } }, initContainers: [{ name: "i", image: "i", resources: { requests: { cpu: "1" }, limits: { cpu: "2" } } }] };
  pod.create("an init container's limit above the pod's", init);
  const memory = { volumes: [{ name: "v", emptyDir: { medium: "Memory" } }] };
  pod.update("a size limit is added", { "volumes[0].emptyDir.sizeLimit": "1Mi" }, { sub: "resize", from: memory });
  const binding = (metadata: object) => ({ apiVersion: "v1", kind: "Binding", metadata: { name: "subject", ...metadata }, target: { name: "n" } });
  pod.post("a binding with a bad label", "binding", binding({ labels: { "a b": "c" } }));

  for (const [apiVersion, kind, spec] of [["apps/v1", "Deployment", { selector: { matchLabels: { a: "b" } }, template }], ["apps/v1", "ReplicaSet", { selector: { matchLabels: { a: "b" } }, template }], ["batch/v1", "Job", job]] as const) {
    const x = c.kind({ apiVersion, kind, spec }).at("metadata");
    x.each("annotations", [{ [WORKLOAD]: "w" }, { [WORKLOAD]: "w", [TEMPLATE]: "" }, { [WORKLOAD]: "w", [TEMPLATE]: "t" }]);
    x.update(`${kind}: a workload is named later`, { annotations: { [WORKLOAD]: "w", [TEMPLATE]: "t" } });
    x.status(`${kind}: a workload is named with the status`, { annotations: { [WORKLOAD]: "w" } });
    x.create(`${kind}: scheduling`, { "/spec.scheduling": { schedulingPolicy: { basic: {} } } });
  }
  const cron = c.kind({ apiVersion: "batch/v1", kind: "CronJob", spec: { schedule: "@daily", jobTemplate: { spec: job } } }).at("spec.jobTemplate");
  cron.create("half a delegation", { metadata: { annotations: { [TEMPLATE]: "t" } } });
  cron.create("a named failure rule", { "spec.podFailurePolicy": { rules: [{ name: "r", action: "Ignore", onPodConditions: [{ type: "A", status: "True" }] }] } });

  const rule = c.kind({ apiVersion: "resource.k8s.io/v1", kind: "DeviceTaintRule", spec: { taint: { key: "k", effect: "None" } } }).at("spec");
  rule.each("deviceSelector", [{}, { all: true }, { all: false }, { all: true, driver: "d", pool: "p" }]);
  const slice = c.kind({ apiVersion: "resource.k8s.io/v1", kind: "ResourceSlice", spec: { driver: "d", nodeName: "n", pool: { name: "p", resourceSliceCount: 1 }, devices: [{ name: "d" }] } }).at("spec.devices[0]");
  slice.each("attributes", [{ "a/b/c": { int: 1 } }, { a: { version: `1.0.${"1".repeat(19)}` } }, { a: { version: `1.0.0-${"1".repeat(18)}+${"1".repeat(19)}` } }]);
  const claim = c.kind({ apiVersion: "resource.k8s.io/v1", kind: "ResourceClaim", spec: { devices: { requests: [{ name: "r", exactly: { deviceClassName: "c" } }] } } }).at("spec.devices.requests[0].exactly");
  claim.each("capacity.requests", [{ "a b": "1" }, Object.fromEntries(Array.from({ length: 33 }, (_, index) => [`c${index}`, "1"]))]);

  const matchConstraints = { resourceRules: [{ apiGroups: ["x"], apiVersions: ["v1"], resources: ["xs"], operations: ["CREATE"] }] };
  c.kind({ apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicy", spec: { matchConstraints } }).create("isMask", { "spec.validations": [{ expression: "cidr('10.0.0.0/8').isMask()" }] });
  c.request("a shard", `GET /api/v1/namespaces/{ns}/serviceaccounts?shardSelector=${encodeURIComponent("shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')")}`, undefined, { only: ["metadata.shardInfo"] });
});
