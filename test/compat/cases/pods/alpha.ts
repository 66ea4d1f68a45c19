/** Pods with all feature gates on. */
import { cases, long } from "../../src/cases.ts";
import { container, containersWith, POD, sized, TEMPLATE, volumesOf } from "./base.ts";

export default cases({ alpha: true }, (c) => {
  const pod = c.kind(POD).at("spec");
  const template = c.kind(TEMPLATE).at("template.spec");

  pod.create("modes of emptyDir", { volumes: volumesOf([-1, 0o1777, 0o2000].map((mode) => ({ emptyDir: { mode } }))) });
  const owned = { defaultUser: -1, items: [{ key: "k", path: "p", user: 2 ** 31 }] };
  pod.create("owners of files", { volumes: volumesOf([{ secret: { secretName: "s", ...owned } }, { configMap: { name: "c", ...owned } }, { downwardAPI: { defaultUser: -1, items: [{ path: "p", user: -1, fieldRef: { fieldPath: "metadata.name" } }] } }, { projected: { defaultUser: -1, sources: [{ serviceAccountToken: { path: "t", user: -1 } }, { clusterTrustBundle: { name: "b", path: "b", user: -1 } }, { podCertificate: { signerName: "a.b/c", keyType: "ED25519", keyPath: "k", user: -1 } }] } }]) });
  pod.create("bind options", { volumes: [{ name: "d" }, { name: "i", image: { reference: "a" } }], "containers[0].volumeMounts": [{ name: "d", mountPath: "/d", bindMountOptions: ["noexec", "noexec", "ro"] }, { name: "i", mountPath: "/i", bindMountOptions: ["nodev"] }] });
  for (const name of [undefined, "linux", "windows", "plan9"]) pod.create(`stop signals on ${name}`, { os: name && { name }, containers: containersWith("lifecycle", ["SIGTERM", "SIGRTMAX-14", "SIGRTMIN+16", ""].map((stopSignal) => ({ stopSignal }))) });
  pod.create("protocols of probes", { containers: containersWith("livenessProbe", [...[{ protocol: "HTTP3" }, { protocol: "HTTP2", scheme: "HTTPS" }, { protocol: "HTTP2", host: "h" }, { protocol: "HTTP2" }].map((more) => ({ httpGet: { port: 1, ...more } })), { grpc: { port: 1, mode: "mTLS" } }, { grpc: { port: 1, mode: "TLS" } }]) });
  const http = { httpGet: { port: 1 } };
  for (const [name, subject] of Object.entries({ pod, template })) subject.create(`the default protocol in a ${name}`, { containers: [container("a", { livenessProbe: http, readinessProbe: http, startupProbe: http, lifecycle: { postStart: http, preStop: http } })] });
  pod.create("comparing tolerations", { tolerations: ["", "a", "01", "+1", "-0", "-", "9223372036854775807", "9223372036854775808", "-9223372036854775808", "-9223372036854775809"].map((value) => ({ key: "k", operator: "Gt", value })) });
  pod.create("the host network in a user namespace", { hostUsers: false, hostNetwork: true });
  template.each("schedulingGroup", [{}, { podGroupName: "A" }, { podGroupName: "a" }]);
  template.each("evictionResponders", [[{}], [{ name: "a.k8s.io/b", priority: 5 }], [{ name: "a.b/c", priority: 1000 }]]);
  template.create("a group with eviction responders", { schedulingGroup: { podGroupName: "a" }, evictionResponders: [{ name: "a.b/c", priority: 1000 }] });
  for (const query of ["stream=Both", "stream=Stdout&tailLines=1", "stream=All&tailLines=1", "stream=", "tailLines=1"]) {
    if (query === "stream=Both") c.given({ ...POD, metadata: { name: "logs" } });
    c.request(`log?${query}`, `GET /api/v1/namespaces/{ns}/pods/logs/log?${query}`);
  }

  const volumes = pod.with({ volumes: [{ name: "memory", emptyDir: { medium: "Memory", sizeLimit: "1Gi" } }, { name: "disk", emptyDir: { sizeLimit: "1Gi" } }, { name: "host", hostPath: { path: "/" } }] });
  for (const changes of [{ "volumes[0].emptyDir.sizeLimit": "2Gi" }, { "volumes[0].emptyDir.sizeLimit": "0" }, { "volumes[1].emptyDir.sizeLimit": "2Gi" }, { "volumes[1].emptyDir.medium": "Memory" }, { "volumes[2].name": "a" }, { "volumes[2].hostPath.path": "/a" }, { "volumes[+]": { name: "a" } }]) volumes.update("", changes, { sub: "resize" });

  const claimed = pod.with({ resourceClaims: [{ name: "a", resourceClaimName: "a" }, { name: "b", resourceClaimTemplateName: "b" }], volumes: [{ name: "v" }] });
  const FIELD = "/status.nodeAllocatableResourceClaimStatuses";
  claimed.status("node resources of claims", { "/status.resourceClaimStatuses": [{ name: "b", resourceClaimName: "made" }], [FIELD]: [{}, { resourceClaimName: "none" }, { resourceClaimName: "made", mapping: [{ name: "pods", quantity: "-1" }] }, { resourceClaimName: "a", overhead: [{ name: "pods" }, { name: "cpu", perPod: "-1", perContainer: "-1" }] }] });
  claimed.status("volume health", { "/status.volumeHealth": [{ name: "none" }, { name: "v", healthConditions: [{ status: "Degraded", reason: "a b" }, { status: "Inaccessible" }] }] });
  const digests = [{ name: "app", volumeMounts: [undefined, {}, { image: {} }, { image: { imageRef: long(257) } }, { image: { imageRef: "a" } }].map((volumeStatus, index) => ({ name: "v", mountPath: `/${index}`, volumeStatus })) }];
  claimed.status("image digests", { "/status": { containerStatuses: digests, initContainerStatuses: digests, ephemeralContainerStatuses: digests } });
  const covered = claimed.with({ resources: { requests: { cpu: "4", memory: "4Gi" }, limits: { cpu: "8", memory: "8Gi", "hugepages-2Mi": "2Mi" } }, "containers[0].resources": { requests: { cpu: "1" }, limits: { cpu: "5" } } });
  const taking = (name: string, quantity: string) => ({ sub: "resize", fromStatus: { [FIELD.slice(1)]: [{ resourceClaimName: "a", containers: ["app"], mapping: [{ name, quantity }], overhead: [{ name: "cpu", perPod: "500m", perContainer: "500m" }] }] } });
  covered.update("a resize covers the claims", { "resources.requests.cpu": "3" }, taking("cpu", "1"));
  covered.update("a request below the claims", { "resources.requests.cpu": "2" }, taking("cpu", "1"));
  covered.update("a limit below a container with its claims", { "resources.limits.cpu": "6" }, taking("cpu", "1"));
  const pages = (limits: object) => covered.with({ "containers[0].resources.limits.hugepages-2Mi": "2Mi", resources: { limits: { cpu: "8", ...limits }, requests: { cpu: "4" } } });
  pages({ "hugepages-2Mi": "8Mi" }).update("huge pages cover the claims", { "resources.limits.cpu": "9" }, taking("hugepages-2Mi", "4Mi"));
  pages({}).update("huge pages that the pod does not limit", { "containers[0].resources.limits.memory": "1Gi" }, taking("hugepages-1Gi", "1Gi"));
  claimed.status("an older kubelet keeps node resources", { [FIELD]: undefined }, { fromStatus: taking("cpu", "1").fromStatus });
  covered.update("huge pages below the claims", { "containers[0].resources": sized("1", "1Gi") }, taking("hugepages-2Mi", "4Mi"));
});
