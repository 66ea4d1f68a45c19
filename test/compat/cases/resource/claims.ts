/** ResourceClaims and their templates, with the default gates. */
import { cases, long, times } from "../../src/cases.ts";
import { allocated, attributeNames, cel, claim, condition, DRIVER, driverNames, onNode, opaque, poolNames, request, result, tolerations, UUID, V1 } from "./objects.ts";

export default cases({}, (c) => {
  const r = c.kind(claim);
  r.create("valid");
  r.create("empty", { spec: {} });
  r.create("status is dropped", allocated);
  r.create("name", { "metadata.name": "A" });
  const devices = r.at("spec.devices");
  const sub = (name: string, more = {}) => ({ name, deviceClassName: "gpus", ...more });
  devices.create("33 of each", { requests: times(33, () => ({ name: "X" })), constraints: times(33, () => ({})), config: times(33, () => ({})) });
  devices.create("requests", { requests: [request, request, { name: "" }, { name: "both", exactly: {}, firstAvailable: [{}] }, { name: "e", exactly: {} }] });
  devices.create("subrequests", { requests: [{ name: "a", firstAvailable: [sub("s"), sub("s"), {}, sub("t", { deviceClassName: "X" }), sub("u", { allocationMode: "All", count: 1 }), sub("v", { allocationMode: "Some", tolerations, selectors: [{}] })] }, { name: "b", firstAvailable: times(9, (i) => sub(`s${i}`)) }] });
  devices.create("references", { requests: [request, { name: "a", firstAvailable: [sub("s")] }], constraints: [{ requests: ["gpu", "a", "a/s"], matchAttribute: "a.io/x" }], config: [{ requests: ["a/s"], ...opaque({ a: 1 }) }] });
  devices.create("bad references", { constraints: [{ requests: ["gpu", "gpu", "x", "gpu/s", "a/b/c", "X/"], matchAttribute: "a.io/x" }, { requests: times(33, () => "x") }], config: [{ requests: ["x", "x"] }] });
  devices.create("distinct", { constraints: [{ distinctAttribute: "x" }, { distinctAttribute: "a.io/x", matchAttribute: "a.io/x" }] });
  devices.create("attribute names", { constraints: attributeNames.map((matchAttribute) => ({ matchAttribute })) });
  devices.create("drivers", { config: driverNames.map((driver) => opaque({}, driver)) });
  devices.create("parameters", { config: [undefined, null, 1, "a", [], { a: long(10 * 1024 - 8) }, { a: long(10 * 1024 - 7) }].map((parameters) => opaque(parameters)) });
  const exactly = r.at("spec.devices.requests[0].exactly");
  exactly.each("count", [-1, 0, 5]);
  exactly.each("allocationMode", ["All", "Some"]);
  exactly.each("deviceClassName", ["X", long(254)]);
  exactly.create("tolerations", { tolerations });
  exactly.create("selectors", { selectors: [{}, cel("1"), cel("true")] });
  exactly.create("33 selectors", { selectors: times(33, () => ({})) });
  exactly.create("capacity", { capacity: { requests: { m: "1024Mi" } } });
  exactly.create("derived attributes", { derivedAttributes: [{ name: "a.io/x", expression: "1" }] });
  exactly.create("admin access", { adminAccess: true });
  exactly.create("no admin access", { adminAccess: false });
  exactly.update("spec is immutable", { count: 2 });
  r.update("labels", { "metadata.labels.a": "b", ...allocated });
  r.update("generateName", { "metadata.generateName": "A" });
  r.table("pending");
  r.list("fieldSelector=spec.x=y");
  r.delete("returns the object");

  const user = { resource: "pods", name: "p", uid: UUID };
  const status = r.at("status");
  const results = (...changes: object[]) => ({ "allocation.devices.results": changes.map((change) => ({ ...result, ...change })) });
  r.status("allocated", { ...allocated, "status.allocation.nodeSelector": onNode, "metadata.labels.a": "b", "spec.devices.requests": [] });
  status.status("results", results({ request: "x", device: "D" }, { tolerations }, ...driverNames.map((driver) => ({ driver })), ...poolNames.map((pool) => ({ pool }))));
  status.status("share ids", results(...[UUID, "", "x", UUID.toUpperCase(), UUID.replaceAll("-", "")].map((shareID) => ({ shareID }))));
  status.status("binding conditions", results({ bindingConditions: ["a"], bindingFailureConditions: ["b"] }, { bindingConditions: ["a", "a", "a b"] }, { bindingFailureConditions: ["a", "a"] }, { bindingConditions: ["a"], bindingFailureConditions: ["a"] }, { bindingConditions: times(5, () => "a"), bindingFailureConditions: times(5, (i) => `b${i}`) }));
  status.status("admin access", results({}, { adminAccess: true }));
  status.status("too many", { "allocation.devices": { results: times(33, () => ({})), config: times(65, () => ({})) }, reservedFor: times(257, () => ({})) });
  status.status("config", { "allocation.devices.config": [{}, { source: "Other", requests: ["x", "x"], ...opaque(1) }, { source: "FromClass", ...opaque({}) }] });
  status.status("node selector", { "allocation.nodeSelector": { nodeSelectorTerms: [{ matchExpressions: [{ key: "a", operator: "In", values: ["a b"] }] }] } });
  status.status("empty node selector", { "allocation.nodeSelector": {} });
  status.status("reserved without allocation", { reservedFor: [user, user, {}] });
  const held = status.using({ fromStatus: allocated });
  const device = { driver: DRIVER, pool: "p", device: "d" };
  held.status("reserved", { reservedFor: [user] });
  held.status("allocation is immutable", { "allocation.devices.results[0].device": "e" });
  held.status("device status", { devices: [{ ...device, conditions: [condition("Ready")], data: { a: 1 }, networkData: { interfaceName: "eth0", ips: ["10.0.0.1/24", "2001:db8::1/64"] } }] });
  held.status("other devices", { devices: [device, device, {}, { ...device, device: "e" }, { ...device, shareID: "x" }] });
  held.status("device conditions", { devices: [{ ...device, conditions: times(9, () => condition("a b")), data: [] }] });
  held.status("device data", { devices: [{ ...device, data: { a: long(10 * 1024) } }] });
  held.status("network data", { devices: [{ ...device, networkData: { interfaceName: long(257), hardwareAddress: long(129), ips: ["10.0.0.1", "010.0.0.1/8", "2001:DB8::1/64", "::ffff:1.2.3.4/120", "1.2.3.4/8", "1.2.3.4/8"] } }] });
  held.status("17 addresses", { devices: [{ ...device, networkData: { ips: times(17, () => "x") } }] });
  const reported = status.using({ fromStatus: { ...allocated, "status.devices": [device], "status.reservedFor": [user] } });
  reported.status("deallocation drops device statuses", { allocation: undefined, reservedFor: undefined });
  reported.status("device status removed", { devices: undefined });
  reported.table("reserved");

  const rule = (resource: string, verbs: string[], more = {}) => ({ apiGroups: ["resource.k8s.io"], resources: [`resourceclaims/${resource}`], verbs, ...more });
  const rbac = "rbac.authorization.k8s.io";
  for (const [name, rules] of Object.entries({ plain: [], driver: [rule("driver", ["arbitrary-node:update"], { resourceNames: [DRIVER] })], binder: [rule("binding", ["update"])] })) {
    const metadata = { name: `${c.namespace}-${name}` };
    c.given({ apiVersion: `${rbac}/v1`, kind: "ClusterRole", metadata, rules: [rule("status", ["update", "patch"]), ...rules] });
    c.given({ apiVersion: `${rbac}/v1`, kind: "ClusterRoleBinding", metadata, roleRef: { apiGroup: rbac, kind: "ClusterRole", ...metadata }, subjects: [{ kind: "User", name }] });
    r.status(`allocated by ${name}`, allocated, { as: name });
    held.status(`device status by ${name}`, { devices: [device] }, { as: name });
    r.status(`invalid allocation by ${name}`, { ...allocated, "status.allocation.devices.results[0].device": "D" }, { as: name });
  }
  const account = `system:serviceaccount:${c.namespace}:default`;
  const ofNode = { name: `${c.namespace}-node` };
  c.given({ apiVersion: `${rbac}/v1`, kind: "ClusterRole", metadata: ofNode, rules: [rule("status", ["update"]), rule("driver", ["associated-node:update"])] });
  c.given({ apiVersion: `${rbac}/v1`, kind: "ClusterRoleBinding", metadata: ofNode, roleRef: { apiGroup: rbac, kind: "ClusterRole", ...ofNode }, subjects: [account, "person"].map((name) => ({ kind: "User", name })) });
  const onNodes = (nodeSelector: object) => status.using({ fromStatus: { ...allocated, "status.allocation.nodeSelector": nodeSelector } });
  const boundTo = (node: string, as = account) => ({ as, headers: { "impersonate-extra-authentication.kubernetes.io%2fnode-name": node } });
  for (const node of ["n", "m", "N"]) onNodes(onNode).status(`driver on node ${node}`, { devices: [device] }, boundTo(node));
  onNodes(onNode).status("driver on no node", { devices: [device] }, { as: account });
  onNodes(onNode).status("no service account", { devices: [device] }, boundTo("n", "person"));
  const terms = { "two terms": [...onNode.nodeSelectorTerms, ...onNode.nodeSelectorTerms], labels: [{ matchExpressions: [{ key: "a", operator: "Exists" }] }], "another node": [{ matchFields: [{ key: "metadata.name", operator: "NotIn", values: ["n"] }] }] };
  for (const [title, nodeSelectorTerms] of Object.entries(terms)) onNodes({ nodeSelectorTerms }).status(`allocated by ${title}`, { devices: [device] }, boundTo("n"));
  exactly.create("admin access in an invalid claim", { adminAccess: true, count: -1 });

  const deleted = c.given({ ...claim, metadata: { name: "deleted", finalizers: ["a.io/b"] }, status: { allocation: allocated["status.allocation"], reservedFor: [user] } });
  deleted.delete("held by a finalizer");
  deleted.status("reserved while deleted", { "status.reservedFor[+]": { ...user, uid: "other" } });
  deleted.status("released while deleted", { "status.reservedFor": undefined });

  const t = c.kind({ apiVersion: V1, kind: "ResourceClaimTemplate", spec: { spec: claim.spec } });
  t.create("template", { "spec.metadata": { labels: { a: "b" }, annotations: { a: "b" } } });
  t.create("template metadata", { "spec.metadata": { name: "a", generateName: "a", namespace: "a", selfLink: "a", uid: "a", resourceVersion: "1", generation: 1, creationTimestamp: "2020-01-01T00:00:00Z", deletionTimestamp: "2020-01-01T00:00:00Z", deletionGracePeriodSeconds: 0, finalizers: ["a"], ownerReferences: [{}], managedFields: [{}], labels: { "a b": "c d" }, annotations: { "a b": "" } } });
  t.create("template requests", { "spec.spec.devices.requests": [request, request, { name: "a", exactly: { allocationMode: "Some" } }] });
  t.create("template with admin access", { "spec.spec.devices.requests[0].exactly.adminAccess": true });
  t.update("template is immutable", { "spec.spec.devices.requests[0].exactly.count": -1 });
  t.update("template labels", { "metadata.labels.a": "b" });
  t.table("template");

  c.request("namespace allows admin access", "PUT /api/v1/namespaces/{ns}", { apiVersion: "v1", kind: "Namespace", metadata: { name: c.namespace, labels: { "resource.kubernetes.io/admin-access": "true" } } }, { quiet: true });
  exactly.create("admin access allowed", { adminAccess: true });
  status.status("admin access allocated", results({ adminAccess: true }));
});
