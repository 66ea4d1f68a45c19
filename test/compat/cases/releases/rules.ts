/** Fields, resources and rules that came with one of the releases that are served. */
import { cases } from "../../src/cases.ts";

const containers = [{ name: "c", image: "i" }];
const STRICT = { query: "fieldValidation=Strict" };

export default cases({}, (c) => {
  c.request("version", "GET /version", undefined, { only: ["minor", "emulationMinor", "minCompatibilityMinor"] });
  for (const path of ["admissionregistration.k8s.io/v1", "certificates.k8s.io/v1", "resource.k8s.io/v1"]) c.request(`resources of ${path}`, `GET /apis/${path}`, undefined, { only: ["resources[*].name"] });
  c.request("scheduler's role", "GET /apis/rbac.authorization.k8s.io/v1/clusterroles/system:kube-scheduler", undefined, { only: ["rules"] });

  const template = c.kind({ apiVersion: "v1", kind: "PodTemplate", template: { spec: { containers } } }).at("template.spec");
  const later = { "containers[0].volumeMounts": [{ name: "v", mountPath: "/v", bindMountOptions: ["noexec"] }], volumes: [{ name: "v", emptyDir: {} }] };
  template.create("a field of 1.37", later);
  template.create("a field of 1.37, strictly", later, STRICT);
  template.create("a field of 1.37, as protobuf", later, { protobuf: true });
  template.create("a field of 1.36, strictly", { schedulingGroup: { podGroupName: "g" } }, STRICT);
  template.create("hostnameOverride", { hostnameOverride: "h" });
  template.create("image volume", { volumes: [{ name: "v", image: { reference: "r" } }], "containers[0].volumeMounts": [{ name: "v", mountPath: "/v" }] });
  template.create("image volume without a reference", { volumes: [{ name: "v", image: {} }] });
  template.create("init container that restarts on resize", { initContainers: [{ name: "i", image: "i", resizePolicy: [{ resourceName: "cpu", restartPolicy: "RestartContainer" }] }] });
  const driver = c.kind({ apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", spec: {} });
  driver.apply("a field of 1.35, applied", { "": driver.base, "spec.tokenRequests": [{ audience: "a" }], "spec.serviceAccountTokenInSecrets": true });

  const job = c.kind({ apiVersion: "batch/v1", kind: "Job", spec: { suspend: true, template: { spec: { containers, restartPolicy: "Never" } } } }).at("spec.template.metadata");
  job.update("a suspended Job changes a generated label", { "labels[job-name]": "other" });
  job.update("a suspended Job loses a generated label", { "labels[batch.kubernetes.io/job-name]": undefined });

  const service = c.kind({ apiVersion: "v1", kind: "Service", spec: { ports: [{ port: 80 }] } });
  service.create("name that starts with a digit", { "metadata.name": "1st" });
  service.create("deprecated values", { "spec.externalIPs": ["192.0.2.1"], "spec.trafficDistribution": "PreferClose" });
  const ingress = c.kind({ apiVersion: "networking.k8s.io/v1", kind: "Ingress", spec: {} });
  ingress.create("backend that starts with a digit", { "spec.defaultBackend": { service: { name: "1st", port: { number: 80 } } } });

  const matchConstraints = { resourceRules: [{ apiGroups: ["x"], apiVersions: ["v1"], resources: ["xs"], operations: ["CREATE"] }] };
  const policy = c.kind({ apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicy", spec: { matchConstraints } });
  for (const expression of ["isSemver('1.0.0')", "[1, 1].distinct() == [1]", "[1].includes(1)"]) policy.create(expression, { "spec.validations": [{ expression }] });

  const namespace = `${c.namespace}-baseline`;
  c.given({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels: { "pod-security.kubernetes.io/warn": "baseline" } } });
  const checked = template.with({ "/metadata.namespace": namespace });
  checked.create("Pod Security: sysctl of 1.37", { securityContext: { sysctls: [{ name: "net.ipv4.tcp_notsent_lowat", value: "1" }] } });
  checked.create("Pod Security: procMount in a user namespace", { hostUsers: false, "containers[0].securityContext": { procMount: "Unmasked" } });
});
