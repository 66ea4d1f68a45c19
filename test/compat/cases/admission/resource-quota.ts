/** The ResourceQuota plugin. No controller runs, so each quota gets its status here. */
import { cases } from "../../src/cases.ts";
import { CLAIM, container, POD, SIDECAR } from "./objects.ts";

export default cases({}, (c) => {
  const quota = (hard: object, more = {}, used: object = Object.fromEntries(Object.keys(hard).map((name) => [name, "0"]))) => c.given({ apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "quota" }, spec: { hard, ...more }, status: { hard, used } });
  const pod = c.kind(POD).at("spec").using({ only: ["kind"] });
  const cpu = (value: string, name = "c", more = {}) => container(name, { cpu: value }, { cpu: value }, more);
  const sized = c.given({ ...POD, metadata: { name: "sized" }, spec: { ...POD.spec, containers: [cpu("1")] } }).using({ only: ["kind"] });
  const compute = quota({ cpu: "2", "limits.cpu": "3", "requests.a.b/gpu": "1", "hugepages-2Mi": "2Mi" });
  pod.each("containers", [[container("d"), container("c", { cpu: "1" })], [cpu("2")], [cpu("2001m")], [container("c", {}, { cpu: "1", "a.b/gpu": "2", "hugepages-2Mi": "4Mi" })]]);
  pod.create("sidecar", { containers: [cpu("1")], initContainers: [cpu("1", "s", SIDECAR), cpu("2", "i")] });
  pod.each("resources", [{ limits: { cpu: "2" } }, { limits: { cpu: "4" } }, { requests: { memory: "1" } }, {}, { limits: {} }]);
  for (const size of ["2", "5", "1"]) {
    sized.update(`resize to ${size}`, { "spec.containers": [cpu(size)] }, { sub: "resize" });
    c.pause();
    compute.get(`after the resize to ${size}`, { only: ["status"] });
  }
  quota({ pods: "1", secrets: "1" }, {}, { secrets: "0" });
  pod.create("unknown usage");
  c.kind({ apiVersion: "v1", kind: "Secret" }).create("unknown usage of another kind");
  quota({ "requests.cpu": "1", "requests.memory": "1" }, {}, { "requests.cpu": "0" });
  pod.create("unknown usage of a resource that is not requested", { resources: { requests: { cpu: "1" } } });
  quota({ services: "5", "services.nodeports": "1" }, {}, { services: "0" });
  const service = c.kind({ apiVersion: "v1", kind: "Service", spec: { ports: [{ name: "a", port: 1 }, { name: "b", port: 2 }] } }).at("spec").using({ only: ["kind"] });
  service.create("unknown usage of node ports");

  const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "k", namespaceSelector: {} }] } };
  const selector = (operator: string, ...values: string[]) => ({ scopeSelector: { matchExpressions: [{ scopeName: "PriorityClass", operator, values }] } });
  for (const scope of [...["Terminating", "NotTerminating", "BestEffort", "NotBestEffort", "CrossNamespacePodAffinity"].map((name) => ({ scopes: [name] })), selector("In", "system-node-critical"), selector("NotIn", "system-node-critical"), selector("DoesNotExist")]) c.section(JSON.stringify(scope), () => {
    quota({ pods: "0" }, scope);
    pod.create("plain");
    pod.create("in all scopes", { activeDeadlineSeconds: 1, containers: [cpu("1")], affinity, priorityClassName: "system-node-critical" });
  });
  quota({ pods: "0" }, { scopes: ["Terminating"] });
  sized.update("moves into the scope", { "spec.activeDeadlineSeconds": 5 });

  quota({ "services.nodeports": "1", "services.loadbalancers": "0", "requests.storage": "2Gi", "gold.storageclass.storage.k8s.io/persistentvolumeclaims": "0", "count/leases.coordination.k8s.io": "0", configmaps: "0" });
  service.each("type", ["ClusterIP", "NodePort", "LoadBalancer"]);
  service.update("becomes a NodePort", { type: "NodePort" });
  c.kind(CLAIM).each("spec.resources.requests.storage", ["2Gi", "2.1Gi"]);
  c.kind(CLAIM).create("class", { "spec.storageClassName": "gold" });
  c.kind({ apiVersion: "coordination.k8s.io/v1", kind: "Lease" }).create("object count");
  c.kind({ apiVersion: "v1", kind: "ConfigMap" }).create("ConfigMap count");

  const claim = c.given({ ...CLAIM, metadata: { name: "growing" } }).using({ only: ["kind"] });
  const storage = quota({ "requests.storage": "4Gi" }, {}, { "requests.storage": "2Gi" });
  for (const size of ["3Gi", "5Gi"]) {
    claim.status(`${size} allocated`, { "status.allocatedResources": { storage: size } });
    c.pause();
    storage.get(`after ${size} allocated`, { only: ["status"] });
  }
});
