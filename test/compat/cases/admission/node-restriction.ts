/** NodeRestriction. RBAC allows the kubelet everything, so that only the plugin decides. */
import { cases } from "../../src/cases.ts";
import { CSRS, pem } from "../certificates/material.ts";
import { CLAIM, node, POD } from "./objects.ts";

const KUBELET = { as: "system:node:own", groups: ["system:nodes"] };

export default cases({}, (c) => {
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "kubelets" } };
  c.given({ ...rbac, kind: "ClusterRole", rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "create", "update", "delete"] }, { apiGroups: [""], resources: ["granted"], verbs: ["request-serviceaccounts-token-audience"] }] });
  c.given({ ...rbac, kind: "ClusterRoleBinding", roleRef: { kind: "ClusterRole", name: "kubelets" }, subjects: [{ kind: "Group", name: "system:nodes" }] });
  const kind = (base: Record<string, unknown>) => c.kind(base).using({ ...KUBELET, only: ["kind"] });

  const own = kind({ apiVersion: "v1", kind: "Node", metadata: { name: "own" } });
  own.each("metadata.name", ["own", "other"]);
  own.create("no node name", {}, { as: "system:node:" });
  own.each("metadata.labels", ["a.b/c", "kubernetes.io/os", "node.kubernetes.io/a", "a.kubelet.kubernetes.io/b", "node-role.kubernetes.io/a", "k8s.io/a", "a.node-restriction.kubernetes.io/b"].map((key) => ({ [key]: "v" })));
  const configSource = { configMap: { name: "a", namespace: "a", kubeletConfigKey: "k" } };
  own.create("config source", { "spec.configSource": configSource });
  for (const changes of [{ "spec.configSource": configSource }, { "spec.taints": [] }, { "metadata.ownerReferences": [{ apiVersion: "v1", kind: "Node", name: "a", uid: "a" }] }, { "metadata.labels": { "k8s.io/a": "b" } }, { "spec.unschedulable": true }]) own.update("", changes);
  own.update("protected label removed", { "metadata.labels": undefined }, { from: { "metadata.labels": { "k8s.io/a": "b" } } });
  c.given(node("own", {}, {})).get("the node", { id: "node", quiet: true });

  const owner = { apiVersion: "v1", kind: "Node", name: "own", uid: "{{node:metadata.uid}}", controller: true };
  const mirror = kind(POD).with({ "metadata.annotations": { "kubernetes.io/config.mirror": "a" }, "metadata.ownerReferences": [owner], "spec.nodeName": "own" });
  mirror.create("mirror pod");
  mirror.create("ordinary pod", { "metadata.annotations": undefined });
  mirror.create("mirror pod of another node", { "spec.nodeName": "other" });
  mirror.each("metadata.ownerReferences", [[], [owner, { ...owner, uid: "a", controller: false }], [{ ...owner, name: "other" }], [{ ...owner, controller: false }], [{ ...owner, blockOwnerDeletion: true }], [{ ...owner, uid: "a" }]]);
  mirror.each("spec.volumes[+]", [{ emptyDir: {} }, { configMap: { name: "a" } }, { persistentVolumeClaim: { claimName: "a" } }, { csi: { driver: "a.b" } }, { ephemeral: { volumeClaimTemplate: { spec: CLAIM.spec } } }, { projected: { sources: [{ clusterTrustBundle: { name: "a", path: "a" } }] } }, { glusterfs: { endpoints: "a", path: "a" } }].map((source) => ({ name: "v", ...source })));
  mirror.create("mirror pod with a resource claim", { "spec.resourceClaims": [{ name: "a", resourceClaimName: "a" }] });

  c.given({ apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", metadata: { name: "a.b" }, spec: { tokenRequests: [{ audience: "driver" }] } });
  const volumes = [{ name: "a", projected: { sources: [{ serviceAccountToken: { path: "t", audience: "projected" } }] } }, { name: "b", csi: { driver: "a.b" } }];
  for (const name of ["own", "other"]) c.section(name, () => {
    const pod = c.given({ ...POD, metadata: { name }, spec: { ...POD.spec, nodeName: name, volumes, resourceClaims: [{ name: "a", resourceClaimTemplateName: "a" }] } });
    pod.get("the pod", { id: name, quiet: true });
    const token = (title: string, audiences: string[], ref = {}) => c.request(`token ${title}`, "POST /api/v1/namespaces/{ns}/serviceaccounts/default/token", { spec: { audiences, boundObjectRef: { apiVersion: "v1", kind: "Pod", name, uid: `{{${name}:metadata.uid}}`, ...ref } } }, { ...KUBELET, only: ["kind"] });
    for (const audiences of [[], ["projected"], ["driver"], ["granted"], ["unknown"], ["projected", "driver"]]) token(`for [${audiences}]`, audiences);
    for (const ref of [{ kind: "Secret" }, { uid: "" }, { uid: "a" }, { name: "missing" }]) token(JSON.stringify(ref), ["projected"], ref);
    const kubelet = pod.using({ ...KUBELET, only: ["kind"] });
    kubelet.update("pod update", { "metadata.labels": { a: "b" } });
    kubelet.update("resize", {}, { sub: "resize" });
    for (const changes of [{ "status.message": "m" }, { "metadata.labels": { a: "b" } }, { "status.resourceClaimStatuses": [{ name: "a" }] }, { "status.extendedResourceClaimStatus": { resourceClaimName: "a", requestMappings: [{ containerName: "c", resourceName: "a.b/c", requestName: "r" }] } }]) kubelet.status("", changes);
    c.request("eviction", `POST /api/v1/namespaces/{ns}/pods/${name}/eviction?dryRun=All`, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } }, KUBELET);
    c.request("deletion", `DELETE /api/v1/namespaces/{ns}/pods/${name}?dryRun=All`, undefined, { ...KUBELET, only: ["kind"] });
    for (const namespace of ["kube-node-lease", "default"]) kind({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name, namespace } }).create(`lease in ${namespace}`);
    kind({ apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name }, spec: { drivers: [] } }).create("CSINode");
    const slice = kind({ apiVersion: "resource.k8s.io/v1", kind: "ResourceSlice", spec: { driver: "a.b", nodeName: name, pool: { name: "p", resourceSliceCount: 1 } } });
    slice.create("slice");
    slice.delete("slice");
  });

  const claim = kind(CLAIM);
  claim.update("claim", { "metadata.labels": { a: "b" } });
  for (const changes of [{ "status.capacity": { storage: "2Gi" }, "status.allocatedResources": { storage: "2Gi" } }, { "status.phase": "Bound" }, { "spec.resources.requests.storage": "2147483648" }]) claim.status("", changes);
  const csr = kind({ apiVersion: "certificates.k8s.io/v1", kind: "CertificateSigningRequest", spec: { request: btoa(pem(CSRS.ed25519, "CERTIFICATE REQUEST")), usages: ["client auth"] } });
  csr.each("spec.signerName", ["example.com/a", "kubernetes.io/kubelet-serving", "kubernetes.io/kube-apiserver-client-kubelet"]);
});
