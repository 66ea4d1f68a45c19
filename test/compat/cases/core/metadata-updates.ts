/** What an update checks in the metadata, which differs from kind to kind. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const accessModes = ["ReadWriteOnce"];
  const objects = [
    ...["ConfigMap", "Secret", "ServiceAccount", "Endpoints", "LimitRange", "ResourceQuota", "Node", "Namespace"].map((kind) => ({ apiVersion: "v1", kind })),
    { apiVersion: "v1", kind: "Event", involvedObject: { namespace: c.namespace } },
    { apiVersion: "v1", kind: "Service", spec: { type: "ExternalName", externalName: "a.b" } },
    { apiVersion: "v1", kind: "PersistentVolume", spec: { accessModes, capacity: { storage: "1" }, hostPath: { path: "/a" } } },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", spec: { accessModes, resources: { requests: { storage: "1" } } } },
    { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" },
    { apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", handler: "a" },
    { apiVersion: "networking.k8s.io/v1", kind: "Ingress", spec: { rules: [{}] } },
    { apiVersion: "networking.k8s.io/v1", kind: "IngressClass", spec: { controller: "a/b" } },
    { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" },
    { apiVersion: "networking.k8s.io/v1", kind: "IPAddress", metadata: { name: "192.0.2.1" }, spec: { parentRef: { resource: "things", name: "a" } } },
    { apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", spec: { cidrs: ["192.0.2.0/24"] } },
    { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", provisioner: "a" },
    { apiVersion: "storage.k8s.io/v1", kind: "VolumeAttributesClass", driverName: "a", parameters: { a: "b" } },
    { apiVersion: "storage.k8s.io/v1", kind: "VolumeAttachment", spec: { attacher: "a", nodeName: "a", source: { persistentVolumeName: "a" } } },
    { apiVersion: "storage.k8s.io/v1", kind: "CSIDriver" },
    { apiVersion: "storage.k8s.io/v1", kind: "CSINode" },
    { apiVersion: "storage.k8s.io/v1", kind: "CSIStorageCapacity", storageClassName: "a" },
  ];
  for (const object of objects) {
    const subject = c.kind(object);
    subject.update(`${object.kind} without a resourceVersion`, { "metadata.resourceVersion": undefined });
    subject.update(`${object.kind} with a finalizer without a domain`, { "metadata.finalizers": ["cleanup"] });
    subject.update(`${object.kind} with an invalid generateName`, { "metadata.generateName": "A_" });
  }
});
