/** What gates decide besides fields: discovery, bootstrap objects and access. */
import type { Script } from "../../src/cases.ts";

const RBAC = "/apis/rbac.authorization.k8s.io/v1";
const CONTROLLERS = ["job-controller", "resource-claim-controller", "device-taint-eviction-controller", "resourcepoolstatusrequest-controller", "podcertificaterequestcleaner", "podgroup-protection-controller", "kube-apiserver-serving-clustertrustbundle-publisher", "storage-version-garbage-collector", "storage-version-migrator-controller"];
const ROLES = ["monitoring", "aggregate-to-edit", "aggregate-to-view", "node", "kube-scheduler", "cluster-trust-bundle-discovery", ...CONTROLLERS.map((name) => `controller:${name}`)];
const VERSIONS = ["certificates.k8s.io/v1", "certificates.k8s.io/v1beta1", "scheduling.k8s.io/v1beta1", "scheduling.k8s.io/v1alpha3", "lifecycle.k8s.io/v1alpha1", "storagemigration.k8s.io/v1", "storage.k8s.io/v1", "resource.k8s.io/v1", "resource.k8s.io/v1alpha3", "coordination.k8s.io/v1beta1", "internal.apiserver.k8s.io/v1alpha1", "admissionregistration.k8s.io/v1"];

/** Reads what the server offers under its gates. */
export function servedApi(c: Script): void {
  c.request("groups", "GET /apis", undefined, { only: ["groups[*].versions[*].groupVersion"] });
  for (const version of VERSIONS) c.request(`resources of ${version}`, `GET /apis/${version}`);
  for (const role of ROLES) c.request(`role system:${role}`, `GET ${RBAC}/clusterroles/system:${role}`, undefined, { only: ["rules"] });
  c.request("bindings", `GET ${RBAC}/clusterrolebindings?labelSelector=kubernetes.io/bootstrapping`, undefined, { only: ["items[*].metadata.name"] });
  c.request("flow schemas", "GET /apis/flowcontrol.apiserver.k8s.io/v1/flowschemas", undefined, { only: ["items[*].metadata.name"] });
  const ofNode = [["", "serviceaccounts", "", "get"], ["certificates.k8s.io", "clustertrustbundles", "", "list"], ["certificates.k8s.io", "podcertificaterequests", "", "create"], ["storage.k8s.io", "csinodes", "status", "patch"], ["storage.k8s.io", "csinodes", "status", "delete"]];
  for (const [group, resource, subresource, verb] of ofNode) {
    const spec = { user: "system:node:n", groups: ["system:nodes"], resourceAttributes: { group, resource, subresource, verb, name: "n", namespace: "default" } };
    c.request(`a node may ${verb} ${resource}/${subresource}`, "POST /apis/authorization.k8s.io/v1/subjectaccessreviews", { spec }, { only: ["status"] });
  }
  c.request("watch list without its match", "GET /api/v1/namespaces/{ns}/pods?watch=1&sendInitialEvents=true");
  c.request("token with another UID", "POST /api/v1/namespaces/{ns}/serviceaccounts/default/token", { metadata: { uid: "00000000-0000-4000-8000-000000000001" }, spec: {} }, { only: ["kind"] });
  c.request("impersonation", "GET /api/v1/namespaces/{ns}/pods", undefined, { as: "jane" });
}

/** Workloads and pod groups; needs the gate GenericWorkload and their API version. */
export function podGroups(c: Script): void {
  const apiVersion = "scheduling.k8s.io/v1beta1";
  const schedulingPolicy = { basic: {} };
  const gated = { schedulingConstraints: { topology: [{ key: "zone" }] }, resourceClaims: [{ name: "a", resourceClaimName: "a" }], preemptionPolicy: "PreemptLowerPriority" };
  const group = c.kind({ apiVersion, kind: "PodGroup", spec: { schedulingPolicy } });
  const workload = c.kind({ apiVersion, kind: "Workload", spec: { podGroupTemplates: [{ name: "t", schedulingPolicy }] } });
  for (const [field, value] of Object.entries(gated)) {
    group.create(`pod group: ${field}`, { [`spec.${field}`]: value });
    group.update(`pod group: ${field} added`, { [`spec.${field}`]: value });
    workload.create(`workload: ${field}`, { [`spec.podGroupTemplates[0].${field}`]: value });
    workload.update(`workload: ${field} added`, { [`spec.podGroupTemplates[0].${field}`]: value });
  }
  group.create("pod group: parent", { "spec.parentCompositePodGroupName": "p" });
  group.create("pod group: another priority", { "spec.priority": 5 });
  group.create("pod group: priority class", { "spec.priorityClassName": "system-cluster-critical" });
  group.create("pod group: another preemption policy", { "spec.preemptionPolicy": "Never" });
  group.status("pod group: claim statuses", { "status.resourceClaimStatuses": [{ name: "a", resourceClaimName: "a" }] });
  const inner = { name: "i", schedulingPolicy, podGroupTemplates: [{ name: "u", schedulingPolicy, ...gated }] };
  workload.create("workload: composite templates", { "spec.compositePodGroupTemplates": [{ name: "o", schedulingPolicy, preemptionPolicy: "Never", compositePodGroupTemplates: [inner] }] });
}
